package io.ratiskv.server.transport;

import io.ratiskv.protocol.AccessQueryRequest;
import io.ratiskv.protocol.AccessQueryResponse;
import io.ratiskv.protocol.Error;
import io.ratiskv.protocol.Request;
import io.ratiskv.server.access.AccessReport;
import io.ratiskv.server.access.Caller;
import io.ratiskv.server.access.Permissions;
import io.ratiskv.server.access.RequestNeeds;
import io.ratiskv.server.access.StateFacts;
import io.ratiskv.server.consensus.Refusal;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Permissions that the test chooses, without a state behind them. */
final class FakeAccess implements AccessCheck {
    volatile Permissions permissions = Permissions.UNUSED;
    volatile boolean beginning;
    volatile byte[] ownCertificate = {};
    volatile List<String> withoutTls = List.of();

    @Override
    public Permissions permissions() {
        return permissions;
    }

    @Override
    public @Nullable Refusal refusal(Caller caller, Request request) {
        Error refusal = permissions.refusal(caller, RequestNeeds.of(request, StateFacts.UNKNOWN));
        return refusal == null ? null : Refusal.of(refusal);
    }

    @Override
    public AccessQueryResponse answer(AccessQueryRequest request, Caller caller) {
        return AccessReport.of(permissions, request, caller);
    }

    @Override
    public @Nullable Refusal rateRefusal(Caller caller, Request request) {
        return null;
    }

    @Override
    public List<String> membersWithoutTls() {
        return withoutTls;
    }

    @Override
    public boolean isOwnCertificate(byte[] fingerprint) {
        return Arrays.equals(fingerprint, ownCertificate);
    }

    @Override
    public boolean isBeginning() {
        return beginning;
    }
}
