package io.ratiskv.server.access;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.ratiskv.protocol.AccessMode;
import io.ratiskv.protocol.Error;
import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.Grant.Verb;
import io.ratiskv.protocol.NewPassword;
import io.ratiskv.protocol.PutRequest;
import io.ratiskv.protocol.RevokedCertificate;
import io.ratiskv.protocol.TokenSubject;
import io.ratiskv.protocol.UserRevocation;
import io.ratiskv.server.command.Command;
import io.ratiskv.server.mvcc.KeyInterval;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The users, roles and access mode at one position of the log, with the authorization checks on them. Immutable: each
 * access change creates a new instance.
 *
 * <p>Commands identify their user by an id, which the leader looks up when it proposes them ({@link #idOf}).
 *
 * <p>Thread: any.
 */
public final class Permissions {
    /** The id of an unauthenticated caller, or of one who is no longer a user. */
    public static final long NOBODY = 0;

    /** Members: they may do everything. */
    public static final long MEMBER = 1;

    /** As they are until access is administered for the first time. */
    public static final Permissions UNUSED = new Permissions(
            AccessRow.newBuilder().setLastUserId(MEMBER).build(),
            new TreeMap<>(),
            new TreeMap<>(),
            new TreeMap<>(ByteString.unsignedLexicographicalComparator()));

    private static final Needs OBSERVE = new Needs(Needs.From.USERS, List.of(Need.cluster(Verb.OBSERVE)));

    /** What is missing if there is no user. */
    private static final String LOGIN = "login";

    private final AccessRow row;
    private final NavigableMap<String, User> users;
    private final NavigableMap<String, Role> roles;
    private final NavigableMap<ByteString, RevokedCertificate> certificates;
    private final Map<Long, User> byId = new LinkedHashMap<>();
    /** Each request of a user asks it. */
    private final Map<String, User> byName = new LinkedHashMap<>();

    private final NavigableMap<String, UserRevocation> userRevocations = new TreeMap<>();
    private final Map<TokenSubject, User> bySubject = new LinkedHashMap<>();
    private final Quotas quotas;

    /** The maps are its own from now on. */
    Permissions(
            AccessRow row,
            NavigableMap<String, User> users,
            NavigableMap<String, Role> roles,
            NavigableMap<ByteString, RevokedCertificate> certificates) {
        this.row = row;
        this.users = Collections.unmodifiableNavigableMap(users);
        this.roles = Collections.unmodifiableNavigableMap(roles);
        this.certificates = Collections.unmodifiableNavigableMap(certificates);
        users.values().forEach(user -> byId.put(user.id(), user));
        byName.putAll(users);
        for (User user : users.values()) {
            user.row().getTokenSubjectsList().forEach(subject -> bySubject.put(subject, user));
        }
        row.getUserRevocationsList().forEach(revocation -> userRevocations.put(revocation.getUser(), revocation));
        this.quotas = new Quotas(row.getQuotasList(), users, roles);
    }

    /** Returns the user, enabled or not, to whom the subject of a signed token is bound; null if there is none. */
    public @Nullable User userOf(TokenSubject subject) {
        return bySubject.get(subject);
    }

    public Quotas quotas() {
        return quotas;
    }

    /** Whether the {@link Reserve} applies to this user: permissions are required, and the user is no administrator. */
    public boolean isSubjectToReserve(long id) {
        return areRequired() && id > MEMBER && !administers(id);
    }

    /** Whether a role of this user grants the verb over all of these keys or names. */
    public boolean grants(long id, Verb verb, KeyInterval range) {
        User user = byId.get(id);
        return user != null && user.firstNotCovered(new Need(verb, range)) == null;
    }

    /** Whether requests need a role that allows them. If not, any caller may do everything except administer access. */
    public boolean areRequired() {
        return row.getMode() == AccessMode.REQUIRED;
    }

    /** Counts changes; 0 = access was never administered. */
    public long revision() {
        return row.getRevision();
    }

    /** Whether access was ever administered: from then on commands name their user. */
    public boolean areUsed() {
        return row.getRevision() > 0;
    }

    /** The id that identifies the caller in commands. */
    public long idOf(Caller caller) {
        if (caller.isMember()) {
            return MEMBER;
        }
        User user = enabledUser(caller);
        return user == null ? NOBODY : user.id();
    }

    private @Nullable User enabledUser(Caller caller) {
        User user = caller.isUser() ? byName.get(caller.name()) : null;
        return user == null || user.isDisabled() ? null : user;
    }

    /**
     * A random value that is the same on every member and appears in no response. It is empty until a client first
     * changes access; no user has a password before that.
     */
    public ByteString loginSecret() {
        return row.getLoginSecret();
    }

    /** What is written of mode and counters. */
    AccessRow row() {
        return row;
    }

    /** By name. */
    NavigableMap<String, User> users() {
        return users;
    }

    /** By name. */
    NavigableMap<String, Role> roles() {
        return roles;
    }

    /** By fingerprint. */
    NavigableMap<ByteString, RevokedCertificate> certificates() {
        return certificates;
    }

    /** By user name. */
    NavigableMap<String, UserRevocation> userRevocations() {
        return Collections.unmodifiableNavigableMap(userRevocations);
    }

    /** What a member puts on commands of its own. */
    public long ownId() {
        return areUsed() ? MEMBER : NOBODY;
    }

    /** Null if there is none. */
    public @Nullable User user(String name) {
        return users.get(name);
    }

    @Nullable
    User user(long id) {
        return byId.get(id);
    }

    /**
     * Whether this certificate is revoked.
     *
     * @param fingerprint see {@link io.ratiskv.protocol.tls.CertificateFingerprint}
     */
    public boolean isRevoked(byte[] fingerprint) {
        return certificates.containsKey(UnsafeByteOperations.unsafeWrap(fingerprint));
    }

    /**
     * Whether a certificate is revoked together with the others of its user.
     *
     * @param issuedMillis see {@link io.ratiskv.protocol.tls.CertificateTimes#issued}
     */
    public boolean isRevoked(String user, ByteString fingerprint, long issuedMillis) {
        UserRevocation revocation = userRevocations.get(user);
        return revocation != null
                && revocation.getIssuedUntilMs() > 0
                && issuedMillis <= revocation.getIssuedUntilMs()
                && !revocation.getExceptList().contains(fingerprint);
    }

    /** Whether connections of this caller are closed: it may do nothing, whatever it asks for. */
    public boolean shutOut(Caller caller) {
        return areRequired() && idOf(caller) == NOBODY;
    }

    /** Whether this user may do everything except administer access, so that no further check is needed. */
    public boolean allowAll(long user) {
        return user == MEMBER || !areRequired();
    }

    /** As {@link #allowAll(long)}. */
    public boolean allowAll(Caller caller) {
        return caller.isMember() || !areRequired();
    }

    /**
     * Whether a role of the caller grants {@link RequestNeeds#read}: for the most frequent request, without a list of
     * needs.
     */
    public boolean grantRead(Caller caller, ByteString key, ByteString rangeEnd) {
        User user = enabledUser(caller);
        return user != null && user.may(Verb.READ, key, rangeEnd);
    }

    /**
     * Whether this is a put for which a role of its user grants {@link CommandNeeds}: as {@link #grantRead}, for
     * writes.
     */
    public boolean grantPut(long id, Command command) {
        User user = byId.get(id);
        PutRequest put = command.getPut();
        return command.hasPut()
                && user != null
                && !user.isDisabled()
                && user.may(Verb.WRITE, put.getKey(), ByteString.EMPTY)
                && (!put.getPrevKv() || user.may(Verb.READ, put.getKey(), ByteString.EMPTY));
    }

    /** Whether a user may do this with a queue or topic. */
    public boolean allow(long user, Verb verb, String name) {
        return refusal(user, new Needs(Needs.From.USERS, List.of(Need.named(verb, name)))) == null;
    }

    /** Whether a role of this user grants {@code receive} over the name, even if the user is disabled. */
    public boolean grantsReceive(long id, String name) {
        return grants(id, Verb.RECEIVE, Need.named(Verb.RECEIVE, name).range());
    }

    /** Empty if there is no such user. */
    public String nameOf(long id) {
        User user = byId.get(id);
        return user == null ? "" : user.name();
    }

    /** Whether the caller may see the members' statistics. */
    public boolean mayObserve(Caller caller) {
        return refusal(caller, OBSERVE) == null;
    }

    /** What lists show to this caller. */
    public Visibility visibility(Caller caller) {
        return new Visibility(mayObserve(caller), enabledUser(caller));
    }

    /**
     * Whether the command replaces its own user's password, or discards the retained one. A user who has no password cannot set one, because it would
     * outlive the revocation of the user's certificate.
     */
    public boolean replacesOwnPassword(Command command) {
        User user = byId.get(command.getUser());
        NewPassword change = command.getAccess().getSetPassword();
        String target =
                change.hasPassword() ? change.getUser() : command.getAccess().getDiscardRetainedPassword();
        return user != null
                && !user.isDisabled()
                && user.password() != null
                && user.name().equals(target);
    }

    /** Whether the caller has {@code observe} by a role, not only because permissions are not required yet. */
    public boolean isObserver(Caller caller) {
        return caller.isMember() || refusalIfRequired(idOf(caller), OBSERVE) == null;
    }

    /**
     * Whether a user may use a lease or session of this owner. One without an owner is open to all users until
     * permissions are required, and gets an owner when it is used; after that, only administrators may use it.
     */
    public boolean mayUse(long user, long owner) {
        return allowAll(user) || (owner != NOBODY && owner == user) || administers(user);
    }

    /** Whether this id may change users and roles: a member, or a user with a role that allows it. */
    public boolean administers(long id) {
        User user = byId.get(id);
        return id == MEMBER || (user != null && user.administers());
    }

    /** Whether this was a user, who was removed. */
    public boolean isGone(long id) {
        return id > MEMBER && !byId.containsKey(id);
    }

    /** Why a caller may not do this; null: it may. */
    public @Nullable Error refusal(Caller caller, Needs needs) {
        Error refusal = caller.isMember() ? null : refusal(idOf(caller), needs);
        return refusal != null && refusal.getField().equals(LOGIN) && caller.isUser()
                ? refusal.toBuilder()
                        .setMessage(caller.name() + " is no user of this cluster, or is disabled: see 'kvctl user show "
                                + caller.name() + "'")
                        .build()
                : refusal;
    }

    /** Why a user may not do this; null: it may. */
    public @Nullable Error refusal(long user, Needs needs) {
        return allowAll(user) && (user == MEMBER || !isAdministration(needs)) ? null : refusalIfRequired(user, needs);
    }

    /** Why a user may do this only as long as permissions are not required; null: it may anyway. */
    public @Nullable Error refusalIfRequired(long user, Needs needs) {
        return switch (needs.from()) {
            case ANYBODY -> null;
            case MEMBERS -> denied("member", "only members may do this", ByteString.EMPTY);
            case USERS -> refusal(byId.get(user), needs);
        };
    }

    private static @Nullable Error refusal(@Nullable User user, Needs needs) {
        if (user == null || user.isDisabled()) {
            return denied(LOGIN, "nobody is logged in who is a user of this cluster", ByteString.EMPTY);
        }
        for (Need alternative : needs.alternatives()) {
            if (user.firstNotCovered(alternative) == null) {
                return null;
            }
        }
        for (Need need : needs.all()) {
            byte[] first = user.firstNotCovered(need);
            if (first != null) {
                return denied(user, need, first);
            }
        }
        return null;
    }

    private static boolean isAdministration(Needs needs) {
        return needs.all().stream().anyMatch(need -> need.verb() == Verb.ADMIN);
    }

    private static Error denied(User user, Need need, byte[] first) {
        String word = Need.word(need.verb());
        if (!need.isNamed()) {
            return denied(
                    word, "no role of user " + user.name() + " grants " + word + " over its queue", ByteString.EMPTY);
        }
        boolean ranged = Need.hasRange(need.verb());
        return denied(
                word,
                "no role of user " + user.name() + " grants " + word + (ranged ? " over " + KeyText.of(first) : "")
                        + need.reason(),
                ranged ? UnsafeByteOperations.unsafeWrap(first) : ByteString.EMPTY);
    }

    private static Error denied(String field, String message, ByteString key) {
        return Error.newBuilder()
                .setCode(ErrorCode.PERMISSION_DENIED)
                .setField(field)
                .setMessage(message)
                .setKey(key)
                .build();
    }

    /** Returns the used fraction of each limit on users, roles, quotas and revocations. */
    public Map<String, Double> usedFractions() {
        return AccessChange.usedFractions(this);
    }

    public List<Long> userIds() {
        return List.copyOf(byId.keySet());
    }
}
