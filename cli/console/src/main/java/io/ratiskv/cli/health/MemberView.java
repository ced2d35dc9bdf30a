package io.ratiskv.cli.health;

import static java.util.Objects.requireNonNull;

import io.ratiskv.client.AsyncAdmin;
import io.ratiskv.client.ErrorDetail;
import io.ratiskv.client.ErrorDetail.Kind;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.KvException;
import io.ratiskv.client.Member;
import io.ratiskv.client.MemberDifference;
import io.ratiskv.client.MemberRole;
import io.ratiskv.client.MemberStatus;
import io.ratiskv.client.PermissionDeniedException;
import io.ratiskv.client.UnavailableException;
import io.ratiskv.client.UnavailableException.Tried;
import io.ratiskv.protocol.platform.Futures;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * The result of querying one member: its status, or the reason why there is none.
 *
 * @param id its name, or {@code ?} if unknown; {@code NAME@ENDPOINT} for a replacement that has not been admitted
 * @param problem empty if it responded
 * @param isLate whether the request timed out, so that it is unknown whether the member is running
 * @param isDenied whether it is running but denied this user's request
 */
public record MemberView(
        String endpoint,
        String id,
        Optional<MemberStatus> status,
        String problem,
        boolean isLate,
        boolean isDenied,
        ErrorDetail detail) {
    private static final Duration FOR_EVER = Duration.ofDays(1);

    /** The role shown for a member that does not respond. */
    public static final String UNREACHABLE = "unreachable";

    /** Returns the role in lower case, or {@link #UNREACHABLE}. */
    public String roleName() {
        return status.map(known -> known.role().name().toLowerCase(Locale.ROOT)).orElse(UNREACHABLE);
    }

    /** Returns {@code yes}, {@code late} if the request timed out, or {@code no} if nothing listens at the address. */
    public String answer() {
        return status.isPresent() ? "yes" : isLate ? "late" : "no";
    }

    /** Returns whether the member is running, but has not accepted the user, or the user's token or certificate. */
    public boolean refusesLogin() {
        return isDenied || isOfLogin(detail);
    }

    /** Returns the reasons for which members refuse the login, each once. */
    public static List<String> refusals(List<MemberView> views) {
        return views.stream()
                .filter(MemberView::refusesLogin)
                .map(view -> "the login failed: " + view.problem())
                .distinct()
                .toList();
    }

    /** Returns what to do about a refused login. */
    public static String loginAdvice(ErrorDetail detail) {
        return isOfLogin(detail)
                ? "renew your token or certificate; if other members accept it, compare their security settings"
                : "check your user's name and password, or ask an administrator to add or enable it";
    }

    static boolean isOfLogin(ErrorDetail detail) {
        return detail.kind() == Kind.LOGIN_TOKEN || detail.kind() == Kind.CLIENT_CERTIFICATE;
    }

    /** Concurrently queries these endpoints and all members they know. Returns one view per member, sorted by name. */
    public static List<MemberView> ask(KvClient db, List<String> endpoints) {
        return ask(db, endpoints, FOR_EVER);
    }

    /**
     * Like {@link #ask(KvClient, List)}, with a timeout.
     *
     * @param timeout how long to wait for a member if the client's deadline is longer
     */
    public static List<MemberView> ask(KvClient db, List<String> endpoints, Duration timeout) {
        Map<String, MemberView> views = new LinkedHashMap<>();
        Map<String, String> names = new LinkedHashMap<>();
        Set<String> unasked = new LinkedHashSet<>(endpoints);
        while (!unasked.isEmpty()) {
            askAll(db.async().admin(), unasked, timeout, views);
            unasked = new LinkedHashSet<>();
            for (MemberView view : List.copyOf(views.values())) {
                for (Member member : view.status().map(MemberStatus::members).orElse(List.of())) {
                    names.put(member.clientAddress(), member.id());
                    if (!member.clientAddress().isEmpty() && !views.containsKey(member.clientAddress())) {
                        unasked.add(member.clientAddress());
                    }
                }
            }
        }
        List<MemberView> named = new ArrayList<>();
        Set<String> seen = new LinkedHashSet<>();
        for (MemberView view : views.values()) {
            String id = view.status().map(MemberStatus::memberId).orElse(names.getOrDefault(view.endpoint(), "?"));
            if (isNamesake(view, names, views)) {
                id += "@" + view.endpoint();
            }
            if (view.status().isEmpty() || seen.add(identity(view.status().get()))) {
                named.add(new MemberView(
                        view.endpoint(),
                        id,
                        view.status(),
                        view.problem(),
                        view.isLate(),
                        view.isDenied(),
                        view.detail()));
            }
        }
        named.sort(java.util.Comparator.comparing(MemberView::id).thenComparing(MemberView::endpoint));
        return named;
    }

    /** Whether the process has joined no cluster, and is not the one at the address of the member of its name. */
    private static boolean isNamesake(MemberView view, Map<String, String> names, Map<String, MemberView> views) {
        return names.containsValue(view.id())
                && view.status().filter(status -> status.members().isEmpty()).isPresent()
                && views.values().stream()
                        .filter(other -> view.id().equals(names.get(other.endpoint())))
                        .noneMatch(other -> other.status()
                                .map(MemberView::identity)
                                .equals(view.status().map(MemberView::identity)));
    }

    /** One member may have two addresses. Its replacement, or a member of another history, may have its name. */
    private static String identity(MemberStatus status) {
        Optional<Member> self = status.members().stream()
                .filter(member -> member.id().equals(status.memberId()))
                .findFirst();
        return status.memberId() + "/" + status.history().id() + "/" + self;
    }

    /** Returns the leader: of the members that report being leader, the one with the highest term. */
    public static Optional<MemberView> leader(List<MemberView> views) {
        return views.stream()
                .filter(view -> view.status().filter(MemberView::leads).isPresent())
                .max(java.util.Comparator.comparingLong(
                        view -> view.status().map(MemberStatus::term).orElse(0L)));
    }

    /** Returns the differences between members that any of them knows of, each once. */
    public static List<MemberDifference> differences(List<MemberView> views) {
        return views.stream()
                .flatMap(view -> view.status().stream())
                .flatMap(status -> status.differences().stream())
                .distinct()
                .toList();
    }

    private static boolean leads(MemberStatus status) {
        return status.role() == MemberRole.LEADER;
    }

    private static void askAll(
            AsyncAdmin admin, Set<String> endpoints, Duration timeout, Map<String, MemberView> views) {
        Map<String, CompletableFuture<MemberView>> answers = new LinkedHashMap<>();
        for (String endpoint : endpoints) {
            MemberView late = new MemberView(
                    endpoint,
                    "?",
                    Optional.empty(),
                    "no response within " + timeout.toMillis() + " ms",
                    true,
                    false,
                    ErrorDetail.NONE);
            answers.put(
                    endpoint,
                    admin.status(endpoint)
                            .handle((status, failure) -> view(endpoint, status, failure))
                            .completeOnTimeout(late, timeout.toMillis(), TimeUnit.MILLISECONDS));
        }
        answers.forEach((endpoint, answer) -> views.put(endpoint, answer.join()));
    }

    private static MemberView view(
            String endpoint,
            @org.jspecify.annotations.Nullable MemberStatus status,
            @org.jspecify.annotations.Nullable Throwable failure) {
        if (status != null) {
            return new MemberView(endpoint, status.memberId(), Optional.of(status), "", false, false, ErrorDetail.NONE);
        }
        Throwable cause = Futures.cause(requireNonNull(failure));
        if (cause instanceof KvException refused) {
            List<Tried> tried = refused instanceof UnavailableException unavailable ? unavailable.tried() : List.of();
            Optional<Tried> known = tried.stream()
                    .filter(one -> one.detail().kind() != Kind.NONE)
                    .findFirst();
            ErrorDetail detail = known.map(Tried::detail).orElse(refused.detail());
            // A busy or stopped process accepts the connection but does not respond.
            boolean isDown = detail.kind() == Kind.NOT_LISTENING;
            String problem = isDown ? known.orElseThrow().failure() : String.valueOf(refused.getMessage());
            boolean late = refused instanceof UnavailableException && !isDown;
            boolean denied = refused instanceof PermissionDeniedException;
            return new MemberView(endpoint, "?", Optional.empty(), problem, late, denied, detail);
        }
        throw new IllegalStateException("asking " + endpoint + " failed", cause);
    }
}
