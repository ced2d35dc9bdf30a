package io.ratiskv.client.internal.access;

import static io.ratiskv.client.internal.cluster.BlockingCalls.await;

import com.google.protobuf.ByteString;
import io.ratiskv.client.AccessControl;
import io.ratiskv.client.AccessException;
import io.ratiskv.client.AccessStatus;
import io.ratiskv.client.AccessVerdict;
import io.ratiskv.client.AffectedBindings;
import io.ratiskv.client.Bytes;
import io.ratiskv.client.Credentials;
import io.ratiskv.client.DeniedRequests;
import io.ratiskv.client.Grant;
import io.ratiskv.client.InvalidArgumentException;
import io.ratiskv.client.Member;
import io.ratiskv.client.Quota;
import io.ratiskv.client.QuotaUsage;
import io.ratiskv.client.RetainedPassword;
import io.ratiskv.client.RevokedCertificate;
import io.ratiskv.client.RoleInfo;
import io.ratiskv.client.TokenSubject;
import io.ratiskv.client.UnavailableException;
import io.ratiskv.client.UserInfo;
import io.ratiskv.client.UserRevocation;
import io.ratiskv.client.internal.cluster.CallOptions;
import io.ratiskv.client.internal.cluster.Cluster;
import io.ratiskv.client.internal.codec.AdminRpcs;
import io.ratiskv.client.internal.codec.Requests;
import io.ratiskv.client.internal.support.ClientLog;
import io.ratiskv.protocol.AccessMode;
import io.ratiskv.protocol.AccessQueryRequest;
import io.ratiskv.protocol.AccessQueryResponse;
import io.ratiskv.protocol.AccessRequest;
import io.ratiskv.protocol.AccessStatusQuestion;
import io.ratiskv.protocol.AccessTest;
import io.ratiskv.protocol.NewPassword;
import io.ratiskv.protocol.NewUser;
import io.ratiskv.protocol.PasswordVerifier;
import io.ratiskv.protocol.QuotaQuestion;
import io.ratiskv.protocol.RetainedPasswordUse;
import io.ratiskv.protocol.RoleGrants;
import io.ratiskv.protocol.SubjectBinding;
import io.ratiskv.protocol.UserRoles;
import io.ratiskv.protocol.UserStatus;
import io.ratiskv.protocol.login.PasswordKeys;
import io.ratiskv.protocol.login.PasswordSalt;
import io.ratiskv.protocol.shell.BindCommand;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Implements {@link AccessControl} with requests to the cluster. Its methods block the calling thread. */
public final class ClusterAccess implements AccessControl {
    private static final AccessQueryRequest STATUS = AccessQueryRequest.newBuilder()
            .setStatus(AccessStatusQuestion.getDefaultInstance())
            .build();

    /** Recorded as the expiry of a certificate that is known only by its fingerprint; RFC 5280 uses it for "never". */
    private static final Instant UNKNOWN_END = Instant.parse("9999-12-31T23:59:59Z");

    private final Cluster cluster;
    private final CallOptions options;
    private final Consumer<AffectedBindings> listener;

    public ClusterAccess(Cluster cluster, CallOptions options) {
        this(cluster, options, ClusterAccess::logDeleted);
    }

    private ClusterAccess(Cluster cluster, CallOptions options, Consumer<AffectedBindings> listener) {
        this.listener = listener;
        this.cluster = cluster;
        this.options = options;
    }

    @Override
    public AccessControl reportingBindings(Consumer<AffectedBindings> newListener) {
        return new ClusterAccess(cluster, options, newListener);
    }

    private static void logDeleted(AffectedBindings affected) {
        affected.bindings().stream()
                .filter(AffectedBindings.Entry::deleted)
                .map(AffectedBindings.Entry::binding)
                .forEach(binding -> ClientLog.LOG.log(
                        System.Logger.Level.WARNING,
                        "A change of access has deleted a topic binding; to restore it, run: {0}",
                        BindCommand.of(binding.topic(), binding.queue(), binding.pattern())));
    }

    @Override
    public AccessStatus status() {
        return AccessMessages.status(ask(STATUS, "").getStatus());
    }

    @Override
    public List<DeniedRequests> wouldBeDenied(String endpoint) {
        return ask(STATUS, endpoint).getStatus().getWouldBeDeniedList().stream()
                .map(AccessMessages::denied)
                .toList();
    }

    @Override
    public void addUser(String name, Collection<String> roles) {
        add(NewUser.newBuilder().setName(name).addAllRoles(roles));
    }

    @Override
    public void addUser(String name, Collection<String> roles, String password) {
        add(NewUser.newBuilder().setName(name).addAllRoles(roles).setPassword(verifier(password)));
    }

    private void add(NewUser.Builder user) {
        change(AccessRequest.newBuilder().setAddUser(user));
    }

    @Override
    public void removeUser(String name) {
        change(AccessRequest.newBuilder().setRemoveUser(name));
    }

    @Override
    public void disableUser(String name) {
        change(AccessRequest.newBuilder().setDisableUser(name));
    }

    @Override
    public void enableUser(String name) {
        change(AccessRequest.newBuilder().setEnableUser(name));
    }

    @Override
    public void setPassword(String user, String password) {
        change(AccessRequest.newBuilder()
                .setSetPassword(NewPassword.newBuilder().setUser(user).setPassword(verifier(password))));
    }

    @Override
    public void removePassword(String user) {
        change(AccessRequest.newBuilder()
                .setSetPassword(NewPassword.newBuilder().setUser(user)));
    }

    @Override
    public void setPasswordRetainingCurrent(String user, String password) {
        AccessQueryResponse current = ask(AccessQueryRequest.newBuilder().setCurrentSaltOf(user));
        // Without a salt the change is refused, and the cluster says why.
        PasswordSalt salt = current.hasSalt()
                ? new PasswordSalt(
                        current.getSalt().getSalt(), current.getSalt().getIterations())
                : PasswordSalt.random();
        change(AccessRequest.newBuilder()
                .setSetPassword(NewPassword.newBuilder()
                        .setUser(user)
                        .setPassword(verifier(password, salt))
                        .setRetainCurrent(true)));
    }

    @Override
    public void discardRetainedPassword(String user) {
        change(AccessRequest.newBuilder().setDiscardRetainedPassword(user));
    }

    @Override
    public List<RetainedPassword> retainedPasswords() {
        if (ask(STATUS, "").getStatus().getRetainedPasswords() == 0) {
            return List.of();
        }
        Map<String, List<RetainedPasswordUse>> uses = new TreeMap<>();
        List<String> unreachable = new ArrayList<>();
        for (Member member : await(cluster.call(AdminRpcs.members(), options))) {
            try {
                retainedPasswords(member.clientAddress())
                        .forEach(use -> uses.computeIfAbsent(use.getUser(), user -> new ArrayList<>())
                                .add(use));
            } catch (UnavailableException e) {
                if (unreachable.isEmpty() && uses.isEmpty()) {
                    // The list must not be empty only because no member's address is reachable.
                    retainedPasswords("")
                            .forEach(use -> uses.put(
                                    use.getUser(),
                                    new ArrayList<>(List.of(
                                            use.toBuilder().clearConnections().build()))));
                }
                unreachable.add(member.id());
            }
        }
        return uses.values().stream()
                .map(ofUser -> AccessMessages.retained(ofUser, unreachable))
                .toList();
    }

    private List<RetainedPasswordUse> retainedPasswords(String endpoint) {
        return all(
                endpoint,
                last -> AccessQueryRequest.newBuilder().setRetainedPasswordsAfter(last == null ? "" : last.getUser()),
                AccessQueryResponse::getRetainedPasswordsList);
    }

    private static PasswordVerifier verifier(String password) {
        return verifier(password, PasswordSalt.random());
    }

    private static PasswordVerifier verifier(String password, PasswordSalt salt) {
        try {
            return PasswordKeys.of(password, salt).verifier();
        } catch (IllegalArgumentException e) {
            throw new InvalidArgumentException("password", String.valueOf(e.getMessage()));
        }
    }

    @Override
    public void addRoles(String user, Collection<String> roles) {
        change(AccessRequest.newBuilder().setAddRoles(userRoles(user, roles)));
    }

    @Override
    public void removeRoles(String user, Collection<String> roles) {
        change(AccessRequest.newBuilder().setRemoveRoles(userRoles(user, roles)));
    }

    private static UserRoles userRoles(String user, Collection<String> roles) {
        return UserRoles.newBuilder().setUser(user).addAllRoles(roles).build();
    }

    @Override
    public List<UserInfo> users() {
        return userStatuses().stream().map(AccessMessages::user).toList();
    }

    private List<UserStatus> userStatuses() {
        return all(
                last -> AccessQueryRequest.newBuilder().setUsersAfter(last == null ? "" : last.getName()),
                AccessQueryResponse::getUsersList);
    }

    @Override
    public void addTokenSubject(String user, TokenSubject subject) {
        change(AccessRequest.newBuilder().setAddTokenSubject(binding(user, subject)));
    }

    @Override
    public void removeTokenSubject(String user, TokenSubject subject) {
        change(AccessRequest.newBuilder().setRemoveTokenSubject(binding(user, subject)));
    }

    private static SubjectBinding binding(String user, TokenSubject subject) {
        SubjectBinding.Builder binding = SubjectBinding.newBuilder().setUser(user);
        binding.getSubjectBuilder().setIssuer(subject.issuer()).setSubject(subject.subject());
        return binding.build();
    }

    @Override
    public Map<String, List<TokenSubject>> tokenSubjects() {
        Map<String, List<TokenSubject>> subjects = new TreeMap<>();
        for (UserStatus user : userStatuses()) {
            List<TokenSubject> own = user.getTokenSubjectsList().stream()
                    .map(bound -> new TokenSubject(bound.getIssuer(), bound.getSubject()))
                    .toList();
            subjects.put(user.getName(), own);
        }
        subjects.values().removeIf(List::isEmpty);
        return Collections.unmodifiableMap(subjects);
    }

    @Override
    public void grant(String role, Collection<Grant> grants) {
        change(AccessRequest.newBuilder().setGrant(roleGrants(role, grants)));
    }

    @Override
    public void revoke(String role, Collection<Grant> grants) {
        change(AccessRequest.newBuilder().setRevoke(roleGrants(role, grants)));
    }

    private static RoleGrants roleGrants(String role, Collection<Grant> grants) {
        return RoleGrants.newBuilder()
                .setRole(role)
                .addAllGrants(grants.stream().map(AccessMessages::grant).toList())
                .build();
    }

    @Override
    public void removeRole(String role) {
        change(AccessRequest.newBuilder().setRemoveRole(role));
    }

    @Override
    public List<RoleInfo> roles() {
        return all(
                last -> AccessQueryRequest.newBuilder().setRolesAfter(last == null ? "" : last.name()),
                page -> page.getRolesList().stream().map(AccessMessages::role).toList());
    }

    @Override
    public Optional<Boolean> isGranted(Grant wanted) {
        return OwnGrants.of(await(cluster.call(OwnGrants.query(), options))).map(own -> own.include(wanted));
    }

    @Override
    public AccessVerdict test(String user, Grant wanted) {
        return AccessMessages.verdict(ask(AccessQueryRequest.newBuilder()
                        .setTest(AccessTest.newBuilder().setUser(user).setWanted(AccessMessages.grant(wanted))))
                .getVerdict());
    }

    @Override
    public void require(boolean force) {
        if (!force) {
            refuseIfDenied();
        }
        change(AccessRequest.newBuilder().setMode(AccessMode.REQUIRED).setForce(force));
    }

    /** Asks every member, because the leader knows only the requests of its own clients. */
    private void refuseIfDenied() {
        for (Member member : await(cluster.call(AdminRpcs.members(), options))) {
            List<DeniedRequests> denied = wouldBeDenied(member.clientAddress());
            if (!denied.isEmpty()) {
                DeniedRequests first = denied.get(0);
                throw new AccessException(
                        "member " + member.id() + " serves requests that no role allows, such as " + first.verb() + " "
                                + first.key() + " of " + (first.user().isEmpty() ? "nobody" : "user " + first.user())
                                + ": see wouldBeDenied, or force it",
                        AccessException.Reason.NOT_READY,
                        null);
            }
        }
    }

    @Override
    public void permit() {
        change(AccessRequest.newBuilder().setMode(AccessMode.PERMISSIVE));
    }

    @Override
    public void revokeCertificate(X509Certificate certificate) {
        change(AccessRequest.newBuilder().setRevokeCertificate(AccessMessages.revoked(certificate)));
    }

    @Override
    public void reinstateCertificate(X509Certificate certificate) {
        change(AccessRequest.newBuilder()
                .setForgetCertificate(AccessMessages.revoked(certificate).getFingerprint()));
    }

    @Override
    public void revokeFingerprint(Bytes fingerprint) {
        change(AccessRequest.newBuilder()
                .setRevokeCertificate(io.ratiskv.protocol.RevokedCertificate.newBuilder()
                        .setFingerprint(Requests.bytes(fingerprint))
                        .setNotAfterMs(UNKNOWN_END.toEpochMilli())));
    }

    @Override
    public void reinstateFingerprint(Bytes fingerprint) {
        change(AccessRequest.newBuilder().setForgetCertificate(Requests.bytes(fingerprint)));
    }

    @Override
    public UserRevocation revokeCertificatesOf(String user, Collection<X509Certificate> except, Duration clockSkew) {
        if (clockSkew.isNegative()) {
            throw new InvalidArgumentException("clockSkew", "must not be negative");
        }
        change(AccessRequest.newBuilder()
                .setRevokeUserCertificates(io.ratiskv.protocol.UserRevocation.newBuilder()
                        .setUser(user)
                        .setIssuedUntilMs(Instant.now().plus(clockSkew).toEpochMilli())
                        .addAllExcept(except.stream()
                                .map(certificate ->
                                        AccessMessages.revoked(certificate).getFingerprint())
                                .toList())));
        return userRevocations().stream()
                .filter(revocation -> revocation.user().equals(user))
                .findFirst()
                .orElseThrow(() -> new AccessException(
                        "the certificates of user " + user + " were reinstated concurrently: repeat the revocation",
                        AccessException.Reason.NOT_FOUND,
                        null));
    }

    @Override
    public void reinstateCertificatesOf(String user) {
        change(AccessRequest.newBuilder().setReinstateUserCertificates(user));
    }

    @Override
    public List<UserRevocation> userRevocations() {
        if (ask(STATUS, "").getStatus().getUserRevocations() == 0) {
            return List.of();
        }
        return all(
                last -> AccessQueryRequest.newBuilder().setUserRevocationsAfter(last == null ? "" : last.user()),
                page -> page.getUserRevocationsList().stream()
                        .map(AccessMessages::revocation)
                        .toList());
    }

    @Override
    public List<RevokedCertificate> revokedCertificates() {
        return all(
                last -> AccessQueryRequest.newBuilder()
                        .setCertificatesAfter(last == null ? ByteString.EMPTY : Requests.bytes(last.fingerprint())),
                page -> page.getCertificatesList().stream()
                        .map(AccessMessages::revoked)
                        .toList());
    }

    @Override
    public void setQuota(Quota quota) {
        change(AccessRequest.newBuilder()
                .setSetQuota(QuotaMessages.change(quota.holder(), quota.resource(), quota.limit())));
    }

    @Override
    public void removeQuota(Quota.Holder holder, Quota.Resource resource) {
        change(AccessRequest.newBuilder().setSetQuota(QuotaMessages.change(holder, resource, 0)));
    }

    @Override
    public List<QuotaUsage> quotas() {
        return QuotaMessages.usages(ask(AccessQueryRequest.newBuilder().setQuotas(QuotaQuestion.getDefaultInstance()))
                .getQuotasList());
    }

    @Override
    public Credentials credentials() {
        return new ClusterCredentials(cluster, options);
    }

    /** Reads all pages of a list. */
    private <T> List<T> all(
            Function<@Nullable T, AccessQueryRequest.Builder> after, Function<AccessQueryResponse, List<T>> items) {
        return all("", after, items);
    }

    private <T> List<T> all(
            String endpoint,
            Function<@Nullable T, AccessQueryRequest.Builder> after,
            Function<AccessQueryResponse, List<T>> items) {
        List<T> all = new ArrayList<>();
        AccessQueryResponse page;
        do {
            page = ask(
                    after.apply(all.isEmpty() ? null : all.get(all.size() - 1)).build(), endpoint);
            all.addAll(items.apply(page));
        } while (page.getMore());
        return List.copyOf(all);
    }

    private AccessQueryResponse ask(AccessQueryRequest.Builder question) {
        return ask(question.build(), "");
    }

    private AccessQueryResponse ask(AccessQueryRequest question, String endpoint) {
        return await(cluster.call(AdminRpcs.askAccess(endpoint, question), options));
    }

    private void change(AccessRequest.Builder change) {
        listener.accept(
                await(cluster.call(AdminRpcs.changeAccess(change), options)).affected());
    }
}
