package io.ratiskv.server.access;

import io.ratiskv.protocol.Grant;
import io.ratiskv.protocol.Quota;
import io.ratiskv.server.mvcc.KeyInterval;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/** The quotas of one version of the permissions, and which of them apply to each user. Immutable. Thread: any. */
public final class Quotas {
    /** Bounds the work for each changed key, and the series in metrics. Another value needs a new log format. */
    static final int QUOTAS_MAX = 500;

    private static final Comparator<Quota> ORDER = Comparator.comparingInt(Quota::getHolderValue)
            .thenComparing(Quota::getName)
            .thenComparingInt(Quota::getResourceValue);

    private final Map<String, ActiveQuota> byId = new LinkedHashMap<>();
    private final Map<Long, List<ActiveQuota>> byUser = new LinkedHashMap<>();

    /** @param definitions whose holders exist */
    Quotas(List<Quota> definitions, Map<String, User> users, Map<String, Role> roles) {
        if (definitions.isEmpty()) {
            return;
        }
        Map<String, List<User>> byRole = new LinkedHashMap<>();
        for (User user : users.values()) {
            user.roles()
                    .forEach(role -> byRole.computeIfAbsent(role, any -> new ArrayList<>())
                            .add(user));
        }
        for (Quota quota : definitions) {
            if (quota.getHolder() == Quota.Holder.ROLE) {
                add(quota, byRole.getOrDefault(quota.getName(), List.of()), List.of(quota.getName()), roles);
            } else {
                User user = Objects.requireNonNull(users.get(quota.getName()));
                add(quota, List.of(user), user.roles(), roles);
            }
        }
    }

    private void add(Quota quota, List<User> users, List<String> roleNames, Map<String, Role> roles) {
        KeyRanges keys = quota.getResource() == Quota.Resource.BYTES ? writable(roleNames, roles) : KeyRanges.NONE;
        ActiveQuota active = new ActiveQuota(
                ActiveQuota.idOf(quota), quota, users.stream().map(User::id).toList(), keys);
        byId.put(active.id(), active);
        for (User user : users) {
            if (!user.administers()) {
                byUser.computeIfAbsent(user.id(), any -> new ArrayList<>()).add(active);
            }
        }
    }

    private static KeyRanges writable(List<String> names, Map<String, Role> roles) {
        List<KeyInterval> ranges = names.stream()
                .flatMap(name -> Objects.requireNonNull(roles.get(name)).grants().stream())
                .filter(grant -> grant.getVerb() == Grant.Verb.WRITE)
                .map(grant -> Need.of(grant).range())
                .toList();
        return KeyRanges.of(ranges);
    }

    /** The definitions after one is set; a limit of 0 removes it. */
    static List<Quota> with(List<Quota> definitions, Quota changed) {
        Stream<Quota> others = definitions.stream().filter(quota -> ORDER.compare(quota, changed) != 0);
        return (changed.getLimit() == 0 ? others : Stream.concat(others, Stream.of(changed)))
                .sorted(ORDER)
                .toList();
    }

    public boolean isEmpty() {
        return byId.isEmpty();
    }

    /** Whether there is a quota with this {@link ActiveQuota#id}. */
    public boolean contains(String id) {
        return byId.containsKey(id);
    }

    /** Ascending by holder, name and resource. */
    public List<ActiveQuota> all() {
        return List.copyOf(byId.values());
    }

    /** Those that limit a user's requests: none for administrators and members. */
    public List<ActiveQuota> of(long user) {
        List<ActiveQuota> own = byId.isEmpty() ? null : byUser.get(user);
        return own == null ? List.of() : Collections.unmodifiableList(own);
    }
}
