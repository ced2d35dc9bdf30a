package io.ratiskv.server.live;

import com.google.protobuf.ByteString;
import io.ratiskv.protocol.AccessQueryRequest;
import io.ratiskv.protocol.AccessQueryResponse;
import io.ratiskv.protocol.Credential;
import io.ratiskv.protocol.CredentialIdentity;
import io.ratiskv.protocol.Error;
import io.ratiskv.protocol.Request;
import io.ratiskv.protocol.RetainedPasswordUse;
import io.ratiskv.server.access.AccessReport;
import io.ratiskv.server.access.Caller;
import io.ratiskv.server.access.Permissions;
import io.ratiskv.server.access.RequestNeeds;
import io.ratiskv.server.access.StateFacts;
import io.ratiskv.server.apply.AccessQueries;
import io.ratiskv.server.apply.ReplicatedState;
import io.ratiskv.server.consensus.NotAppendedException;
import io.ratiskv.server.consensus.Refusal;
import io.ratiskv.server.quota.RateLimiter;
import io.ratiskv.server.raft.LiveState;
import io.ratiskv.server.transport.AccessCheck;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Checks requests against the permissions of the live state. While a snapshot is being installed there is no live
 * state, and requests that do not need one are checked against the last known permissions.
 */
public final class LiveAccess implements AccessCheck {
    private final LiveState live;
    private final boolean secured;
    private final Predicate<byte[]> own;
    private final Supplier<List<String>> withoutTls;
    private final BiFunction<List<ByteString>, String, CredentialIdentity> certificates;
    private final RateLimiter rates = new RateLimiter(System::nanoTime);
    private volatile Permissions last = Permissions.UNUSED;

    /**
     * @param secured whether clients must authenticate, in which case a new cluster starts by creating its first user
     * @param own see {@link #isOwnCertificate}
     * @param withoutTls see {@link #membersWithoutTls}
     * @param certificates identifies a chain in DER for the named gateway by this member's rules, whether or not it
     *     names a known user
     */
    public LiveAccess(
            LiveState live,
            boolean secured,
            Predicate<byte[]> own,
            Supplier<List<String>> withoutTls,
            BiFunction<List<ByteString>, String, CredentialIdentity> certificates) {
        this.certificates = certificates;
        this.live = live;
        this.secured = secured;
        this.own = own;
        this.withoutTls = withoutTls;
    }

    @Override
    public boolean isOwnCertificate(byte[] fingerprint) {
        return own.test(fingerprint);
    }

    @Override
    public List<String> membersWithoutTls() {
        return withoutTls.get();
    }

    @Override
    public Permissions permissions() {
        try {
            return seen(live.get().access());
        } catch (NotAppendedException installing) {
            return last;
        }
    }

    private Permissions seen(AccessQueries access) {
        Permissions now = access.permissions();
        if (now != last) {
            last = now;
        }
        return now;
    }

    @Override
    public @Nullable Refusal refusal(Caller caller, Request request) {
        Error refusal;
        try {
            AccessQueries access = live.get().access();
            seen(access);
            refusal = access.refusal(caller, request);
        } catch (NotAppendedException installing) {
            refusal = last.refusal(caller, RequestNeeds.of(request, StateFacts.UNKNOWN));
        }
        return refusal == null ? null : Refusal.of(refusal);
    }

    @Override
    public AccessQueryResponse answer(AccessQueryRequest request, Caller caller) {
        if (request.hasQuotas()) {
            return AccessQueryResponse.newBuilder()
                    .addAllQuotas(live.get().quotas().visibleTo(caller))
                    .build();
        }
        if (request.hasIdentities()) {
            AccessQueryResponse.Builder response = AccessQueryResponse.newBuilder();
            if (caller.isMember()) { // Others are refused afterwards, and must not cause the work.
                request.getIdentities()
                        .getCredentialsList()
                        .forEach(one -> response.addIdentities(identify(one, caller)));
            }
            return response.build();
        }
        AccessQueryResponse.Builder response = AccessReport.of(permissions(), request, caller).toBuilder();
        for (RetainedPasswordUse.Builder use : response.getRetainedPasswordsBuilderList()) {
            ReplicatedState state = live.get();
            use.setTokens(state.access().tokensOfRetainedPassword(use.getUser(), state.logTimeMillis()));
        }
        return response.build();
    }

    private CredentialIdentity identify(Credential credential, Caller gateway) {
        ReplicatedState state = live.get();
        if (credential.getCertificatesCount() == 0) {
            return state.access().identify(credential.getTokenDigest(), state.logTimeMillis());
        }
        CredentialIdentity named = certificates.apply(credential.getCertificatesList(), gateway.name());
        boolean isShutOut = !named.getUser().isEmpty() && permissions().shutOut(Caller.certificate(named.getUser()));
        return isShutOut ? CredentialIdentity.getDefaultInstance() : named;
    }

    @Override
    public @Nullable Refusal rateRefusal(Caller caller, Request request) {
        return caller.isUser() ? rates.admit(permissions(), caller, request) : null;
    }

    public RateLimiter rates() {
        return rates;
    }

    @Override
    public boolean isBeginning() {
        return isWithoutUsers(true);
    }

    /**
     * Returns whether every client with a certificate has full access because the state has never had users. This
     * happens if it was restored from a backup without users, or predates the certificates.
     */
    public boolean isOpen() {
        return isWithoutUsers(false);
    }

    private boolean isWithoutUsers(boolean empty) {
        if (!secured) {
            return false;
        }
        try {
            ReplicatedState state = live.get();
            return !state.access().permissions().areUsed() && state.isEmpty() == empty;
        } catch (NotAppendedException installing) {
            return false;
        }
    }
}
