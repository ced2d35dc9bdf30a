package io.ratiskv.server.live;

import io.ratiskv.protocol.SendRequest;
import io.ratiskv.protocol.WriteId;
import io.ratiskv.server.access.ActiveQuota;
import io.ratiskv.server.access.Permissions;
import io.ratiskv.server.access.Quotas;
import io.ratiskv.server.apply.ReplicatedState;
import io.ratiskv.server.consensus.NotAppendedException;
import io.ratiskv.server.queue.OpenDeliveries;
import io.ratiskv.server.quota.QuotaFacts;
import io.ratiskv.server.raft.LiveState;
import java.util.List;
import java.util.function.Function;
import java.util.function.ToIntFunction;

/**
 * Reports the quotas of the live state. While a snapshot is being installed it reports none; the member is not the
 * leader then.
 */
public final class LiveQuotaFacts implements QuotaFacts {
    private final LiveState live;

    public LiveQuotaFacts(LiveState live) {
        this.live = live;
    }

    @Override
    public Quotas quotas() {
        return ask(state -> state.access().permissions(), Permissions.UNUSED).quotas();
    }

    @Override
    public long used(ActiveQuota quota) {
        return ask(state -> state.quotas().used(quota), 0L);
    }

    @Override
    public ToIntFunction<SendRequest> copyCounter() {
        Function<SendRequest, List<String>> router = new LiveQueueFacts(live).router();
        return send -> router.apply(send).size();
    }

    @Override
    public long bytesOf(long token, ActiveQuota quota) {
        return ask(
                state -> state.queues()
                        .deliveries()
                        .sizeOf(token)
                        .filter(size -> quota.users().contains(size.sender()))
                        .map(OpenDeliveries.Size::bytes)
                        .orElse(0),
                0);
    }

    @Override
    public boolean isApplied(WriteId id) {
        return ask(state -> state.isAnswered(id), false);
    }

    private <T> T ask(Function<ReplicatedState, T> question, T whileInstalling) {
        try {
            return question.apply(live.get());
        } catch (NotAppendedException installing) {
            return whileInstalling;
        }
    }
}
