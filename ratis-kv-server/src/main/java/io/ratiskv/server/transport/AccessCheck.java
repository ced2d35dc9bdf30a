package io.ratiskv.server.transport;

import io.ratiskv.protocol.AccessQueryRequest;
import io.ratiskv.protocol.AccessQueryResponse;
import io.ratiskv.protocol.Request;
import io.ratiskv.server.access.Caller;
import io.ratiskv.server.access.Permissions;
import io.ratiskv.server.consensus.Refusal;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Checks requests against the permissions of the live state. Thread-safe. */
public interface AccessCheck {
    /** Returns permissions that are at least as new as any readable state. Never blocks. */
    Permissions permissions();

    /**
     * Returns why a caller may not see the response to a request, or null; see
     * {@link io.ratiskv.server.apply.AccessQueries#refusal}.
     */
    @Nullable
    Refusal refusal(Caller caller, Request request);

    AccessQueryResponse answer(AccessQueryRequest request, Caller caller);

    /**
     * Counts the request against the caller's rate quotas and returns null, or returns why it is refused. Never waits.
     */
    @Nullable
    Refusal rateRefusal(Caller caller, Request request);

    /** Returns the members that do not use TLS with this one, and would be cut off if TLS were required. */
    List<String> membersWithoutTls();

    /** Returns whether this member presents the certificate with this fingerprint. */
    boolean isOwnCertificate(byte[] fingerprint);

    /** Returns whether the cluster is still creating its first user. Until then, not even members may write. */
    boolean isBeginning();
}
