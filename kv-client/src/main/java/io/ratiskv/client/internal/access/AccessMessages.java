package io.ratiskv.client.internal.access;

import com.google.protobuf.ByteString;
import io.ratiskv.client.AccessVerdict;
import io.ratiskv.client.DeniedRequests;
import io.ratiskv.client.Grant;
import io.ratiskv.client.InvalidArgumentException;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.RetainedPassword;
import io.ratiskv.client.RevokedCertificate;
import io.ratiskv.client.RoleInfo;
import io.ratiskv.client.UserInfo;
import io.ratiskv.client.UserRevocation;
import io.ratiskv.client.internal.codec.Requests;
import io.ratiskv.client.internal.codec.Responses;
import io.ratiskv.protocol.AccessMode;
import io.ratiskv.protocol.AccessStatus;
import io.ratiskv.protocol.RetainedPasswordUse;
import io.ratiskv.protocol.RoleGrants;
import io.ratiskv.protocol.UserStatus;
import io.ratiskv.protocol.WouldBeDenied;
import io.ratiskv.protocol.tls.CertificateFingerprint;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Converts users, roles and grants to and from protocol messages. */
final class AccessMessages {
    /** At up to three bytes each, this many characters fit into what the cluster stores. */
    private static final int SUBJECT_CHARACTERS_MAX = 85;

    private AccessMessages() {}

    static io.ratiskv.protocol.Grant grant(Grant grant) {
        io.ratiskv.protocol.Grant.Builder message =
                io.ratiskv.protocol.Grant.newBuilder().setVerb(verb(grant.verb()));
        grant.range()
                .ifPresent(range ->
                        message.setKey(Requests.bytes(range.start())).setRangeEnd(Requests.bytes(range.end())));
        return message.build();
    }

    private static io.ratiskv.protocol.Grant.Verb verb(Grant.Verb verb) {
        if (verb == Grant.Verb.OTHER) {
            throw new InvalidArgumentException(
                    "grant.verb", "this version of the client does not know the verb, and cannot grant it");
        }
        return io.ratiskv.protocol.Grant.Verb.valueOf(verb.name());
    }

    static Grant grant(io.ratiskv.protocol.Grant message) {
        Grant.Verb verb = switch (message.getVerb()) {
            case READ -> Grant.Verb.READ;
            case WRITE -> Grant.Verb.WRITE;
            case SEND -> Grant.Verb.SEND;
            case RECEIVE -> Grant.Verb.RECEIVE;
            case MANAGE -> Grant.Verb.MANAGE;
            case OBSERVE -> Grant.Verb.OBSERVE;
            case OPERATE -> Grant.Verb.OPERATE;
            case BACKUP -> Grant.Verb.BACKUP;
            case ADMIN -> Grant.Verb.ADMIN;
            case VERB_UNSPECIFIED, UNRECOGNIZED -> Grant.Verb.OTHER;
        };
        return verb.isRanged()
                ? Grant.of(verb, KeyRange.of(Responses.bytes(message.getKey()), Responses.bytes(message.getRangeEnd())))
                : Grant.of(verb);
    }

    static UserInfo user(UserStatus user) {
        return new UserInfo(
                user.getName(), List.copyOf(user.getRolesList()), !user.getDisabled(), user.getHasPassword());
    }

    static RoleInfo role(RoleGrants role) {
        return new RoleInfo(
                role.getRole(),
                role.getGrantsList().stream().map(AccessMessages::grant).toList());
    }

    static io.ratiskv.client.AccessStatus status(AccessStatus status) {
        return new io.ratiskv.client.AccessStatus(
                status.getMode() == AccessMode.REQUIRED,
                status.getAccessRevision(),
                status.getUsers(),
                status.getRoles(),
                status.getRevokedCertificates(),
                status.getUser(),
                status.getMember(),
                List.copyOf(status.getOwnRolesList()));
    }

    static DeniedRequests denied(WouldBeDenied denied) {
        return new DeniedRequests(
                denied.getUser(), denied.getVerb(), Responses.bytes(denied.getKey()), denied.getRequests());
    }

    static AccessVerdict verdict(io.ratiskv.protocol.AccessVerdict verdict) {
        return new AccessVerdict(
                verdict.getAllowed(),
                verdict.getNotCovered().isEmpty()
                        ? Optional.empty()
                        : Optional.of(Responses.bytes(verdict.getNotCovered())));
    }

    static io.ratiskv.protocol.RevokedCertificate revoked(X509Certificate certificate) {
        String subject = certificate.getSubjectX500Principal().getName();
        return io.ratiskv.protocol.RevokedCertificate.newBuilder()
                .setFingerprint(ByteString.copyFrom(CertificateFingerprint.of(certificate)))
                .setSubject(subject.substring(0, Math.min(subject.length(), SUBJECT_CHARACTERS_MAX)))
                .setNotAfterMs(certificate.getNotAfter().toInstant().toEpochMilli())
                .build();
    }

    static RevokedCertificate revoked(io.ratiskv.protocol.RevokedCertificate message) {
        return new RevokedCertificate(
                Responses.bytes(message.getFingerprint()),
                message.getSubject(),
                Instant.ofEpochMilli(message.getNotAfterMs()));
    }

    static UserRevocation revocation(io.ratiskv.protocol.UserRevocation message) {
        return new UserRevocation(
                message.getUser(),
                Responses.timeIfKnown(message.getIssuedUntilMs()),
                message.getExceptList().stream().map(Responses::bytes).toList(),
                message.getRemoved());
    }

    /** @param uses the reports of the members about one user */
    static RetainedPassword retained(List<RetainedPasswordUse> uses, List<String> unreachable) {
        return new RetainedPassword(
                uses.get(0).getUser(),
                uses.stream().mapToInt(RetainedPasswordUse::getConnections).sum(),
                uses.get(0).getTokens(),
                Responses.timeIfKnown(uses.stream()
                        .mapToLong(RetainedPasswordUse::getLastLoginMs)
                        .max()
                        .orElse(0)),
                List.copyOf(unreachable));
    }
}
