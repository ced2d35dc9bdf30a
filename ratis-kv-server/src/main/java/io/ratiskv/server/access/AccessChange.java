package io.ratiskv.server.access;

import com.google.protobuf.ByteString;
import io.ratiskv.protocol.AccessMode;
import io.ratiskv.protocol.AccessRequest;
import io.ratiskv.protocol.Grant;
import io.ratiskv.protocol.Grant.Verb;
import io.ratiskv.protocol.NewPassword;
import io.ratiskv.protocol.NewUser;
import io.ratiskv.protocol.PasswordVerifier;
import io.ratiskv.protocol.Quota;
import io.ratiskv.protocol.RevokedCertificate;
import io.ratiskv.protocol.RoleGrants;
import io.ratiskv.protocol.SubjectBinding;
import io.ratiskv.protocol.TokenSubject;
import io.ratiskv.protocol.UserRevocation;
import io.ratiskv.protocol.UserRoles;
import io.ratiskv.server.access.AccessRefusedException.Reason;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Applies one change of users, roles or mode to a copy of the permissions, which takes effect only if the change is
 * allowed.
 */
final class AccessChange {
    static final int USERS_MAX = 10_000;
    static final int ROLES_MAX = 1_000;
    static final int GRANTS_PER_ROLE_MAX = 1_000;
    static final int ROLES_PER_USER_MAX = 32;
    static final int SUBJECTS_PER_USER_MAX = 100;
    static final int CERTIFICATES_MAX = 10_000;
    static final int USER_REVOCATIONS_MAX = 10_000;

    /** Removals are recorded only below this size of the table, so that they leave room for revocations. */
    static final int REMOVALS_MAX = 1_000;

    /** Of all users, roles and certificates: every member has them in memory. */
    static final long BYTES_MAX = 16 * 1024 * 1024;

    /** The initial role and user of a cluster that has certificates from the start. */
    static final String ADMIN = "admin";

    private final Permissions before;
    private final AccessRow.Builder row;
    private final NavigableMap<String, User> users;
    private final NavigableMap<String, Role> roles;
    private final NavigableMap<ByteString, RevokedCertificate> certificates;
    private final NavigableMap<String, UserRevocation> revocations;

    private AccessChange(Permissions before) {
        this.revocations = new TreeMap<>(before.userRevocations());
        this.before = before;
        this.row = before.row().toBuilder().setRevision(before.revision() + 1);
        this.users = new TreeMap<>(before.users());
        this.roles = new TreeMap<>(before.roles());
        this.certificates = new TreeMap<>(before.certificates());
    }

    /**
     * What there is afterwards.
     *
     * @param request valid by itself
     * @param loginSecret for {@link Permissions#loginSecret}, if there is none yet
     * @throws AccessRefusedException if it cannot be so
     */
    static Permissions make(Permissions before, AccessRequest request, ByteString loginSecret) {
        if (request.hasBegin() && before.areUsed()) {
            return before; // Another member was first.
        }
        AccessChange change = new AccessChange(before);
        change.make(request);
        if (before.loginSecret().isEmpty()) {
            change.row.setLoginSecret(loginSecret);
        }
        change.row.clearUserRevocations().addAllUserRevocations(change.revocations.values());
        change.removeQuotasWithoutHolder();
        change.requireSpace();
        change.requireAdmin();
        return new Permissions(change.row.build(), change.users, change.roles, change.certificates);
    }

    private void make(AccessRequest request) {
        switch (request.getChangeCase()) {
            case ADD_USER -> add(request.getAddUser());
            case REMOVE_USER -> remove(request.getRemoveUser(), request.getRecordRemoval());
            case DISABLE_USER -> change(request.getDisableUser(), user -> user.setDisabled(true));
            case ENABLE_USER -> change(request.getEnableUser(), user -> user.setDisabled(false));
            case SET_PASSWORD -> setPassword(request.getSetPassword());
            case ADD_ROLES -> addRoles(request.getAddRoles());
            case REMOVE_ROLES -> removeRoles(request.getRemoveRoles());
            case GRANT -> grant(request.getGrant());
            case REVOKE -> revoke(request.getRevoke());
            case REMOVE_ROLE -> removeRole(request.getRemoveRole());
            case REVOKE_CERTIFICATE ->
                certificates.put(request.getRevokeCertificate().getFingerprint(), request.getRevokeCertificate());
            case FORGET_CERTIFICATE -> forget(request.getForgetCertificate());
            case REVOKE_USER_CERTIFICATES -> revokeCertificates(request.getRevokeUserCertificates());
            case REINSTATE_USER_CERTIFICATES -> reinstateCertificates(request.getReinstateUserCertificates());
            case DISCARD_RETAINED_PASSWORD -> discardRetainedPassword(request.getDiscardRetainedPassword());
            case ADD_TOKEN_SUBJECT -> addSubject(request.getAddTokenSubject());
            case REMOVE_TOKEN_SUBJECT -> removeSubject(request.getRemoveTokenSubject());
            case SET_QUOTA -> setQuota(request.getSetQuota());
            case MODE -> row.setMode(request.getMode());
            case BEGIN -> begin();
            case ISSUE_TOKEN, RENEW_TOKENS, CHANGE_NOT_SET ->
                throw new IllegalStateException("not a change of permissions: " + request.getChangeCase());
        }
    }

    // ---- users ------------------------------------------------------------------------------------------------

    private User user(String name) {
        User user = users.get(name);
        if (user == null) {
            throw AccessRefusedException.of(Reason.NOT_FOUND, "there is no user " + name);
        }
        return user;
    }

    private void put(UserRow user) {
        users.put(
                user.getName(),
                new User(user, user.getRolesList().stream().map(this::role).toList()));
    }

    private void change(String name, Consumer<UserRow.Builder> change) {
        UserRow.Builder changed = user(name).row().toBuilder();
        change.accept(changed);
        put(changed.build());
    }

    private void add(NewUser added) {
        if (users.containsKey(added.getName())) {
            throw AccessRefusedException.of(Reason.EXISTS, "user " + added.getName() + " is there already");
        }
        row.setLastUserId(row.getLastUserId() + 1);
        UserRow.Builder user = UserRow.newBuilder()
                .setId(row.getLastUserId())
                .setName(added.getName())
                .addAllRoles(new TreeSet<>(added.getRolesList()));
        if (added.hasPassword()) {
            user.setPassword(added.getPassword());
        }
        put(user.build());
    }

    private void remove(String name, boolean record) {
        users.remove(user(name).name());
        if (record && (revocations.size() < REMOVALS_MAX || revocations.containsKey(name))) {
            revocations.put(name, revocation(name).setRemoved(true).build());
        }
    }

    private void setPassword(NewPassword password) {
        if (password.getRetainCurrent()) {
            setPasswordRetainingCurrent(password.getUser(), password.getPassword());
            return;
        }
        change(password.getUser(), user -> {
            user.clearRetainedPassword();
            if (password.hasPassword()) {
                user.setPassword(password.getPassword());
            } else {
                user.clearPassword();
            }
        });
    }

    private void setPasswordRetainingCurrent(String name, PasswordVerifier next) {
        PasswordVerifier current = user(name).password();
        if (current == null) {
            throw AccessRefusedException.of(Reason.NOT_FOUND, "user " + name + " has no password to retain");
        }
        if (current.equals(next)) {
            return; // A repeated command must not displace the password that it has retained.
        }
        if (!current.getSalt().equals(next.getSalt()) || current.getIterations() != next.getIterations()) {
            throw AccessRefusedException.of(
                    Reason.NOT_READY, "the password of user " + name + " was changed concurrently: repeat the change");
        }
        if (user(name).retainedPassword() != null) {
            throw AccessRefusedException.of(
                    Reason.EXISTS, "user " + name + " already has a retained password: discard it first");
        }
        change(name, user -> user.setRetainedPassword(current).setPassword(next));
    }

    private void discardRetainedPassword(String name) {
        if (user(name).retainedPassword() == null) {
            throw AccessRefusedException.of(Reason.NOT_FOUND, "user " + name + " has no retained password");
        }
        change(name, UserRow.Builder::clearRetainedPassword);
    }

    private void addSubject(SubjectBinding added) {
        User user = user(added.getUser());
        User bound = before.userOf(added.getSubject());
        if (bound == null) {
            if (user.row().getTokenSubjectsCount() >= SUBJECTS_PER_USER_MAX) {
                throw AccessRefusedException.tooMany("token subjects of one user", SUBJECTS_PER_USER_MAX);
            }
            put(user.row().toBuilder().addTokenSubjects(added.getSubject()).build());
        } else if (bound.id() != user.id()) {
            throw AccessRefusedException.of(
                    Reason.EXISTS, "this token subject is bound to user " + bound.name() + ": remove it there first");
        }
    }

    private void removeSubject(SubjectBinding removed) {
        List<TokenSubject> subjects = user(removed.getUser()).row().getTokenSubjectsList();
        int index = subjects.indexOf(removed.getSubject());
        if (index < 0) {
            throw AccessRefusedException.of(
                    Reason.NOT_FOUND, "user " + removed.getUser() + " does not have this token subject");
        }
        change(removed.getUser(), user -> user.removeTokenSubjects(index));
    }

    private void addRoles(UserRoles added) {
        TreeSet<String> all = new TreeSet<>(user(added.getUser()).roles());
        all.addAll(added.getRolesList());
        change(added.getUser(), user -> user.clearRoles().addAllRoles(all));
    }

    private void removeRoles(UserRoles removed) {
        TreeSet<String> all = new TreeSet<>(user(removed.getUser()).roles());
        for (String role : removed.getRolesList()) {
            if (!all.remove(role)) {
                throw AccessRefusedException.of(
                        Reason.NOT_FOUND, "user " + removed.getUser() + " does not have the role " + role);
            }
        }
        change(removed.getUser(), user -> user.clearRoles().addAllRoles(all));
    }

    // ---- roles ------------------------------------------------------------------------------------------------

    private Role role(String name) {
        Role role = roles.get(name);
        if (role == null) {
            throw AccessRefusedException.of(Reason.NOT_FOUND, "there is no role " + name);
        }
        return role;
    }

    private void grant(RoleGrants granted) {
        Role known = roles.get(granted.getRole());
        List<Grant> grants = new ArrayList<>(known == null ? List.of() : known.grants());
        for (Grant grant : granted.getGrantsList()) {
            if (!grants.contains(grant)) {
                grants.add(grant);
            }
        }
        put(granted.getRole(), grants);
    }

    private void revoke(RoleGrants revoked) {
        List<Grant> grants = new ArrayList<>(role(revoked.getRole()).grants());
        for (Grant grant : revoked.getGrantsList()) {
            if (!grants.remove(grant)) {
                throw AccessRefusedException.of(
                        Reason.NOT_FOUND,
                        "role " + revoked.getRole() + " has no such grant of " + Need.word(grant.getVerb())
                                + ": one is revoked as it was granted, not a part of it");
            }
        }
        put(revoked.getRole(), grants);
    }

    private void put(String name, List<Grant> grants) {
        if (grants.size() > GRANTS_PER_ROLE_MAX) {
            throw AccessRefusedException.tooMany("grants of role " + name, GRANTS_PER_ROLE_MAX);
        }
        roles.put(
                name,
                new Role(RoleGrants.newBuilder()
                        .setRole(name)
                        .addAllGrants(grants)
                        .build()));
        usersOf(name).forEach(user -> put(user.row()));
    }

    private void removeRole(String name) {
        role(name);
        for (User user : usersOf(name)) {
            List<String> left =
                    user.roles().stream().filter(role -> !role.equals(name)).toList();
            put(user.row().toBuilder().clearRoles().addAllRoles(left).build());
        }
        roles.remove(name);
    }

    private List<User> usersOf(String role) {
        return users.values().stream()
                .filter(user -> user.roles().contains(role))
                .toList();
    }

    // ---- quotas -----------------------------------------------------------------------------------------------

    private void setQuota(Quota quota) {
        if (!hasHolder(quota)) {
            throw AccessRefusedException.of(Reason.NOT_FOUND, "there is no " + ActiveQuota.holder(quota));
        }
        List<Quota> quotas = Quotas.with(row.getQuotasList(), quota);
        if (quotas.size() > Quotas.QUOTAS_MAX) {
            throw AccessRefusedException.tooMany("quotas", Quotas.QUOTAS_MAX);
        }
        row.clearQuotas().addAllQuotas(quotas);
    }

    private void removeQuotasWithoutHolder() {
        List<Quota> kept = row.getQuotasList().stream().filter(this::hasHolder).toList();
        row.clearQuotas().addAllQuotas(kept);
    }

    private boolean hasHolder(Quota quota) {
        return (quota.getHolder() == Quota.Holder.ROLE ? roles : users).containsKey(quota.getName());
    }

    // ---- the rest ---------------------------------------------------------------------------------------------

    private void forget(ByteString fingerprint) {
        if (certificates.remove(fingerprint) == null) {
            throw AccessRefusedException.of(Reason.NOT_FOUND, "no certificate with this fingerprint is revoked");
        }
    }

    private UserRevocation.Builder revocation(String name) {
        return revocations.getOrDefault(name, UserRevocation.getDefaultInstance()).toBuilder()
                .setUser(name);
    }

    private void revokeCertificates(UserRevocation wanted) {
        long until = Math.max(revocation(wanted.getUser()).getIssuedUntilMs(), wanted.getIssuedUntilMs());
        revocations.put(
                wanted.getUser(),
                wanted.toBuilder().setIssuedUntilMs(until).clearRemoved().build());
    }

    private void reinstateCertificates(String name) {
        if (revocations.remove(name) == null) {
            throw AccessRefusedException.of(Reason.NOT_FOUND, "the certificates of user " + name + " are not revoked");
        }
    }

    private void begin() {
        put(ADMIN, List.of(Grant.newBuilder().setVerb(Verb.ADMIN).build()));
        add(NewUser.newBuilder().setName(ADMIN).addRoles(ADMIN).build());
        row.setMode(AccessMode.REQUIRED);
    }

    private void requireAdmin() {
        if (users.values().stream().anyMatch(User::administers)) {
            return;
        }
        if (before.users().values().stream().anyMatch(User::administers)) {
            throw AccessRefusedException.of(
                    Reason.LAST_ADMIN,
                    "nobody could administer users and roles any more: give the role of an administrator to somebody else"
                            + " first");
        }
        if (row.getMode() == AccessMode.REQUIRED) {
            throw AccessRefusedException.of(
                    Reason.NOT_READY, "no user administers: add one with a role that grants admin first");
        }
    }

    private void requireSpace() {
        if (users.size() > USERS_MAX) {
            throw AccessRefusedException.tooMany("users", USERS_MAX);
        }
        if (roles.size() > ROLES_MAX) {
            throw AccessRefusedException.tooMany("roles", ROLES_MAX);
        }
        if (certificates.size() > CERTIFICATES_MAX) {
            throw AccessRefusedException.tooMany(
                    "revoked certificates; forget those that have expired", CERTIFICATES_MAX);
        }
        if (users.values().stream().anyMatch(user -> user.roles().size() > ROLES_PER_USER_MAX)) {
            throw AccessRefusedException.tooMany("roles of one user", ROLES_PER_USER_MAX);
        }
        if (revocations.size() > USER_REVOCATIONS_MAX) {
            throw AccessRefusedException.tooMany(
                    "users with revoked certificates; reinstate those whose certificates have expired",
                    USER_REVOCATIONS_MAX);
        }
        if (bytes() > BYTES_MAX) {
            throw AccessRefusedException.tooMany("bytes of users and roles", BYTES_MAX);
        }
    }

    static Map<String, Double> usedFractions(Permissions now) {
        Map<String, Double> used = new TreeMap<>();
        used.put("users", (double) now.users().size() / USERS_MAX);
        used.put("roles", (double) now.roles().size() / ROLES_MAX);
        used.put("quotas", (double) now.row().getQuotasCount() / Quotas.QUOTAS_MAX);
        used.put("revoked_certificates", (double) now.certificates().size() / CERTIFICATES_MAX);
        used.put("revoked_users", (double) now.userRevocations().size() / USER_REVOCATIONS_MAX);
        used.put("access_bytes", (double) new AccessChange(now).bytes() / BYTES_MAX);
        return used;
    }

    private long bytes() {
        long bytes = 0;
        for (UserRevocation revocation : revocations.values()) {
            bytes += revocation.getSerializedSize();
        }
        for (User user : users.values()) {
            bytes += user.row().getSerializedSize();
        }
        for (Role role : roles.values()) {
            bytes += role.message().getSerializedSize();
        }
        for (RevokedCertificate certificate : certificates.values()) {
            bytes += certificate.getSerializedSize();
        }
        return bytes;
    }
}
