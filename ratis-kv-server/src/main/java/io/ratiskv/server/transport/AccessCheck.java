package io.ratiskv.server.transport;

import io.ratiskv.protocol.AccessQueryRequest;
import io.ratiskv.protocol.AccessQueryResponse;
import io.ratiskv.protocol.Request;
import io.ratiskv.server.access.Caller;
import io.ratiskv.server.access.Permissions;
import io.ratiskv.server.consensus.Refusal;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Whether callers may have what they ask for, by the state that is live. Thread: any. */
public interface AccessCheck {
    /** As new as everything that can be read. Never waits. */
    Permissions permissions();

    /**
     * Why a caller may not have the answer to a request, if so; see {@link io.ratiskv.server.apply.AccessAnswers#refusal}.
     */
    @Nullable
    Refusal refusal(Caller caller, Request request);

    AccessQueryResponse answer(AccessQueryRequest request, Caller caller);

    /** Counts the request against the caller's rate quotas and returns null, or returns why it is refused. Never waits. */
    @Nullable
    Refusal rateRefusal(Caller caller, Request request);

    /** The log format of the applied state; 0 while a snapshot is being installed. Never waits. */
    int logFormat();

    /** The newest applied revision; 0 while a snapshot is being installed. Never waits. */
    long revision();

    /** Names of members that do not use TLS with this one: they would be cut off if everybody had to. */
    List<String> membersWithoutTls();

    /** Whether this member shows the certificate with this fingerprint to others. */
    boolean isOwnCertificate(byte[] fingerprint);

    /** Whether the cluster is so new that nobody may write, members neither: its first user is being made. */
    boolean isBeginning();
}
