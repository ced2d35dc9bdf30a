package io.ratiskv.server.access;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import com.google.protobuf.UnsafeByteOperations;
import io.ratiskv.protocol.AccessQueryRequest;
import io.ratiskv.protocol.AccessQueryResponse;
import io.ratiskv.protocol.AccessStatus;
import io.ratiskv.protocol.AccessTest;
import io.ratiskv.protocol.AccessVerdict;
import io.ratiskv.protocol.Grant;
import io.ratiskv.protocol.PasswordVerifier;
import io.ratiskv.protocol.RetainedPasswordUse;
import io.ratiskv.protocol.RoleGrants;
import io.ratiskv.protocol.UserStatus;
import java.util.EnumSet;
import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Builds the responses to queries about permissions. No response contains a password verifier. */
public final class AccessReport {
    private static final int PAGE_MAX = 1_000;

    /** Exceeded only if a single role is larger. */
    private static final int ANSWER_BYTES_MAX = 2 * 1024 * 1024;

    private final Permissions permissions;
    private final AccessQueryResponse.Builder response = AccessQueryResponse.newBuilder();

    private AccessReport(Permissions permissions) {
        this.permissions = permissions;
    }

    /** @param request valid by itself */
    public static AccessQueryResponse of(Permissions permissions, AccessQueryRequest request, Caller caller) {
        AccessReport report = new AccessReport(permissions);
        int limit = request.getLimit() == 0 ? PAGE_MAX : Math.min(PAGE_MAX, request.getLimit());
        switch (request.getQuestionCase()) {
            case STATUS -> report.status(caller, request.getStatus().getOwnGrants());
            case USERS_AFTER ->
                report.page(
                        permissions.users().tailMap(request.getUsersAfter(), false),
                        limit,
                        AccessReport::status,
                        report.response::addUsers);
            case ROLES_AFTER ->
                report.page(
                        permissions.roles().tailMap(request.getRolesAfter(), false),
                        limit,
                        Role::message,
                        report.response::addRoles);
            case CERTIFICATES_AFTER ->
                report.page(
                        permissions.certificates().tailMap(request.getCertificatesAfter(), false),
                        limit,
                        Function.identity(),
                        report.response::addCertificates);
            case USER_REVOCATIONS_AFTER ->
                report.page(
                        permissions.userRevocations().tailMap(request.getUserRevocationsAfter(), false),
                        limit,
                        Function.identity(),
                        report.response::addUserRevocations);
            case RETAINED_PASSWORDS_AFTER ->
                report.page(
                        report.withRetainedPassword().tailMap(request.getRetainedPasswordsAfter(), false),
                        limit,
                        user -> RetainedPasswordUse.newBuilder()
                                .setUser(user.name())
                                .build(),
                        report.response::addRetainedPasswords);
            case CURRENT_SALT_OF -> report.salt(request.getCurrentSaltOf(), caller);
            case TEST -> report.test(request.getTest());
            case QUOTAS, SALT_OF, IDENTITIES ->
                throw new IllegalArgumentException("not a query about the permissions: " + request.getQuestionCase());
            case QUESTION_NOT_SET -> throw new IllegalStateException("no question is not valid");
        }
        return report.response.build();
    }

    private NavigableMap<String, User> withRetainedPassword() {
        NavigableMap<String, User> users = new TreeMap<>(permissions.users());
        users.values().removeIf(user -> user.retainedPassword() == null);
        return users;
    }

    private void salt(String name, Caller caller) {
        User user = permissions.user(name);
        PasswordVerifier password = user == null ? null : user.password();
        long id = permissions.idOf(caller);
        if (user != null && password != null && (id == user.id() || permissions.administers(id))) {
            response.setSalt(password.toBuilder().clearStoredKey().clearServerKey());
        }
    }

    private void status(Caller caller, boolean withGrants) {
        AccessStatus.Builder status = AccessStatus.newBuilder()
                .setMode(permissions.row().getMode())
                .setAccessRevision(permissions.revision())
                .setUsers(permissions.users().size())
                .setRoles(permissions.roles().size())
                .setRevokedCertificates(permissions.certificates().size())
                .setUserRevocations(permissions.userRevocations().size())
                .setRetainedPasswords(withRetainedPassword().size())
                .setUser(caller.name())
                .setMember(caller.isMember());
        User user = caller.isUser() ? permissions.user(caller.name()) : null;
        if (user != null) {
            status.addAllOwnRoles(user.roles());
        }
        if (withGrants) {
            RoleGrants own = ownGrants(caller, user);
            if (own.getSerializedSize() <= ANSWER_BYTES_MAX) {
                status.setOwnGrants(own);
            }
        }
        response.setStatus(status);
    }

    /** A caller who is no user is either shut out, or restricted only in the administration of access. */
    private static RoleGrants ownGrants(Caller caller, @Nullable User user) {
        RoleGrants.Builder own = RoleGrants.newBuilder();
        if (user == null) {
            EnumSet.range(Grant.Verb.READ, caller.isMember() ? Grant.Verb.ADMIN : Grant.Verb.BACKUP)
                    .forEach(verb -> own.addGrants(Need.cluster(verb).toGrant()));
        } else if (!user.isDisabled()) {
            user.granted()
                    .forEach((verb, ranges) ->
                            ranges.intervals().forEach(range -> own.addGrants(new Need(verb, range).toGrant())));
        }
        return own.build();
    }

    private <T, M extends MessageLite> void page(
            SortedMap<?, T> found, int limit, Function<T, M> message, Consumer<M> add) {
        int bytes = 0;
        int added = 0;
        for (T one : found.values()) {
            M next = message.apply(one);
            bytes += next.getSerializedSize();
            if (added == limit || (added > 0 && bytes > ANSWER_BYTES_MAX)) {
                response.setMore(true);
                return;
            }
            add.accept(next);
            added++;
        }
    }

    private static UserStatus status(User user) {
        return UserStatus.newBuilder()
                .setName(user.name())
                .addAllRoles(user.roles())
                .setDisabled(user.isDisabled())
                .setHasPassword(user.password() != null)
                .addAllTokenSubjects(user.row().getTokenSubjectsList())
                .build();
    }

    private void test(AccessTest test) {
        User user = permissions.user(test.getUser());
        Need wanted = Need.of(test.getWanted());
        byte[] first = user == null || user.isDisabled() ? wanted.range().from() : user.firstNotCovered(wanted);
        response.setVerdict(AccessVerdict.newBuilder()
                .setAllowed(first == null)
                .setNotCovered(
                        first == null || !Need.hasRange(wanted.verb())
                                ? ByteString.EMPTY
                                : UnsafeByteOperations.unsafeWrap(first)));
    }
}
