package io.ratiskv.server.command;

import com.google.protobuf.ByteString;
import io.ratiskv.protocol.AccessMode;
import io.ratiskv.protocol.AccessQueryRequest;
import io.ratiskv.protocol.AccessRequest;
import io.ratiskv.protocol.AccessTest;
import io.ratiskv.protocol.Error;
import io.ratiskv.protocol.Grant;
import io.ratiskv.protocol.NewPassword;
import io.ratiskv.protocol.NewToken;
import io.ratiskv.protocol.NewUser;
import io.ratiskv.protocol.PasswordVerifier;
import io.ratiskv.protocol.Quota;
import io.ratiskv.protocol.RevokedCertificate;
import io.ratiskv.protocol.RoleGrants;
import io.ratiskv.protocol.SubjectBinding;
import io.ratiskv.protocol.UserRevocation;
import io.ratiskv.protocol.UserRoles;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Validates a change of users, roles or mode without regard to the state. Field names are relative to the message. */
final class AccessValidator {
    private static final int SALT_BYTES_MIN = 16;
    private static final int SALT_BYTES_MAX = 64;
    /** Of RFC 7677. */
    private static final int ITERATIONS_MIN = 4_096;

    private static final int ITERATIONS_MAX = 10_000_000;
    private static final int SHA_256_BYTES = 32;
    /** In one request; checking a certificate takes about a millisecond. */
    private static final int CREDENTIALS_MAX = 100;

    private final KeyRules keys;

    AccessValidator(KeyRules keys) {
        this.keys = keys;
    }

    @Nullable
    Error change(AccessRequest request) {
        return switch (request.getChangeCase()) {
            case ADD_USER -> Problem.in("add_user", user(request.getAddUser()));
            case REMOVE_USER -> QueueValidator.name("remove_user", request.getRemoveUser());
            case DISABLE_USER -> QueueValidator.name("disable_user", request.getDisableUser());
            case ENABLE_USER -> QueueValidator.name("enable_user", request.getEnableUser());
            case SET_PASSWORD -> Problem.in("set_password", password(request.getSetPassword()));
            case ADD_ROLES -> Problem.in("add_roles", roles(request.getAddRoles()));
            case REMOVE_ROLES -> Problem.in("remove_roles", roles(request.getRemoveRoles()));
            case GRANT -> Problem.in("grant", grants(request.getGrant()));
            case REVOKE -> Problem.in("revoke", grants(request.getRevoke()));
            case REMOVE_ROLE -> QueueValidator.name("remove_role", request.getRemoveRole());
            case REVOKE_CERTIFICATE -> Problem.in("revoke_certificate", certificate(request.getRevokeCertificate()));
            case FORGET_CERTIFICATE -> sha256("forget_certificate", request.getForgetCertificate());
            case REVOKE_USER_CERTIFICATES ->
                Problem.in("revoke_user_certificates", revocation(request.getRevokeUserCertificates()));
            case REINSTATE_USER_CERTIFICATES ->
                QueueValidator.name("reinstate_user_certificates", request.getReinstateUserCertificates());
            case DISCARD_RETAINED_PASSWORD ->
                QueueValidator.name("discard_retained_password", request.getDiscardRetainedPassword());
            case ADD_TOKEN_SUBJECT -> Problem.in("add_token_subject", binding(request.getAddTokenSubject()));
            case REMOVE_TOKEN_SUBJECT -> Problem.in("remove_token_subject", binding(request.getRemoveTokenSubject()));
            case SET_QUOTA -> Problem.in("set_quota", quota(request.getSetQuota()));
            case ISSUE_TOKEN -> Problem.in("issue_token", token(request.getIssueToken()));
            case RENEW_TOKENS ->
                count("renew_tokens.digests", request.getRenewTokens().getDigestsCount());
            case MODE ->
                request.getMode() == AccessMode.UNRECOGNIZED
                        ? Problem.invalid("mode", "is not known: " + request.getModeValue())
                        : null;
            case BEGIN -> request.getBegin() ? null : Problem.invalid("begin", "must be true");
            case CHANGE_NOT_SET -> Problem.invalid("change", "is missing");
        };
    }

    @Nullable
    Error question(AccessQueryRequest request) {
        return switch (request.getQuestionCase()) {
            case STATUS,
                    QUOTAS,
                    USERS_AFTER,
                    ROLES_AFTER,
                    CERTIFICATES_AFTER,
                    USER_REVOCATIONS_AFTER,
                    RETAINED_PASSWORDS_AFTER -> Problem.ifNegative("limit", request.getLimit());
            case TEST -> Problem.in("test", test(request.getTest()));
            case SALT_OF -> QueueValidator.name("salt_of", request.getSaltOf());
            case CURRENT_SALT_OF -> QueueValidator.name("current_salt_of", request.getCurrentSaltOf());
            case IDENTITIES ->
                count("identities.credentials", request.getIdentities().getCredentialsCount());
            case QUESTION_NOT_SET -> Problem.invalid("question", "is missing");
        };
    }

    private static @Nullable Error token(NewToken token) {
        Error problem = QueueValidator.name("user", token.getUser());
        if (problem == null && !token.getClientAddress().isEmpty()) {
            problem = QueueValidator.name("client_address", token.getClientAddress());
        }
        if (problem == null) {
            problem = sha256("stored_key", token.getStoredKey());
        }
        return problem != null ? problem : sha256("digest", token.getDigest());
    }

    private static @Nullable Error binding(SubjectBinding binding) {
        Error problem = QueueValidator.name("user", binding.getUser());
        if (problem == null) {
            problem = QueueValidator.name("subject.issuer", binding.getSubject().getIssuer());
        }
        return problem != null
                ? problem
                : QueueValidator.name("subject.subject", binding.getSubject().getSubject());
    }

    private static @Nullable Error count(String field, int count) {
        return count > CREDENTIALS_MAX ? Problem.tooLarge(field, "credentials", CREDENTIALS_MAX, count) : null;
    }

    private static @Nullable Error user(NewUser user) {
        Error problem = QueueValidator.name("name", user.getName());
        if (problem == null) {
            problem = names(user.getRolesList());
        }
        return problem == null && user.hasPassword() ? verifier(user.getPassword()) : problem;
    }

    private static @Nullable Error names(List<String> roles) {
        for (int i = 0; i < roles.size(); i++) {
            Error problem = QueueValidator.name("roles[" + i + "]", roles.get(i));
            if (problem != null) {
                return problem;
            }
        }
        return null;
    }

    private static @Nullable Error password(NewPassword password) {
        Error problem = QueueValidator.name("user", password.getUser());
        if (problem == null && password.getRetainCurrent() && !password.hasPassword()) {
            return Problem.invalid("password", "is missing, although the current one is to be retained");
        }
        return problem == null && password.hasPassword() ? verifier(password.getPassword()) : problem;
    }

    private static @Nullable Error verifier(PasswordVerifier verifier) {
        int salt = verifier.getSalt().size();
        int iterations = verifier.getIterations();
        if (salt < SALT_BYTES_MIN || salt > SALT_BYTES_MAX) {
            return Problem.invalid(
                    "password.salt", "must have " + SALT_BYTES_MIN + " to " + SALT_BYTES_MAX + " bytes, has " + salt);
        }
        if (iterations < ITERATIONS_MIN || iterations > ITERATIONS_MAX) {
            return Problem.invalid(
                    "password.iterations",
                    "must be " + ITERATIONS_MIN + " to " + ITERATIONS_MAX + ", is " + iterations);
        }
        Error problem = sha256("password.stored_key", verifier.getStoredKey());
        return problem != null ? problem : sha256("password.server_key", verifier.getServerKey());
    }

    private static @Nullable Error roles(UserRoles roles) {
        Error problem = QueueValidator.name("user", roles.getUser());
        if (problem == null && roles.getRolesCount() == 0) {
            problem = Problem.invalid("roles", "is empty");
        }
        return problem != null ? problem : names(roles.getRolesList());
    }

    private @Nullable Error grants(RoleGrants grants) {
        Error problem = QueueValidator.name("role", grants.getRole());
        if (problem == null && grants.getGrantsCount() == 0) {
            problem = Problem.invalid("grants", "is empty");
        }
        for (int i = 0; problem == null && i < grants.getGrantsCount(); i++) {
            problem = Problem.in("grants", i, grant(grants.getGrants(i)));
        }
        return problem;
    }

    private @Nullable Error grant(Grant grant) {
        return switch (grant.getVerb()) {
            case READ, WRITE, SEND, RECEIVE, MANAGE -> keys.interval(grant.getKey(), grant.getRangeEnd());
            case OBSERVE, OPERATE, BACKUP, ADMIN ->
                grant.getKey().isEmpty() && grant.getRangeEnd().isEmpty()
                        ? null
                        : Problem.invalid("key", "must be empty: this is granted for the whole cluster");
            case VERB_UNSPECIFIED, UNRECOGNIZED ->
                Problem.invalid("verb", "is missing or not known: " + grant.getVerbValue());
        };
    }

    private @Nullable Error test(AccessTest test) {
        Error problem = QueueValidator.name("user", test.getUser());
        return problem != null ? problem : Problem.in("wanted", grant(test.getWanted()));
    }

    private static @Nullable Error quota(Quota quota) {
        if (quota.getHolder() == Quota.Holder.HOLDER_UNSPECIFIED || quota.getHolder() == Quota.Holder.UNRECOGNIZED) {
            return Problem.invalid("holder", "is missing or not known: " + quota.getHolderValue());
        }
        if (quota.getResource() == Quota.Resource.RESOURCE_UNSPECIFIED
                || quota.getResource() == Quota.Resource.UNRECOGNIZED) {
            return Problem.invalid("resource", "is missing or not known: " + quota.getResourceValue());
        }
        Error problem = QueueValidator.name("name", quota.getName());
        return problem != null ? problem : Problem.ifNegative("limit", quota.getLimit());
    }

    private static @Nullable Error certificate(RevokedCertificate certificate) {
        Error problem = sha256("fingerprint", certificate.getFingerprint());
        return problem == null && !certificate.getSubject().isEmpty()
                ? QueueValidator.name("subject", certificate.getSubject())
                : problem;
    }

    private static @Nullable Error revocation(UserRevocation revocation) {
        Error problem = QueueValidator.name("user", revocation.getUser());
        if (problem == null) {
            problem = count("except", revocation.getExceptCount());
        }
        for (int i = 0; problem == null && i < revocation.getExceptCount(); i++) {
            problem = sha256("except[" + i + "]", revocation.getExcept(i));
        }
        return problem != null ? problem : Problem.ifNegative("issued_until_ms", revocation.getIssuedUntilMs());
    }

    private static @Nullable Error sha256(String field, ByteString bytes) {
        return bytes.size() == SHA_256_BYTES
                ? null
                : Problem.invalid(field, "must have " + SHA_256_BYTES + " bytes, has " + bytes.size());
    }
}
