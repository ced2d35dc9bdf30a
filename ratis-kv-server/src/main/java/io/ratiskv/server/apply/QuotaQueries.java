package io.ratiskv.server.apply;

import io.ratiskv.protocol.QuotaUsage;
import io.ratiskv.server.access.ActiveQuota;
import io.ratiskv.server.access.Caller;
import io.ratiskv.server.access.Permissions;
import io.ratiskv.server.queue.SenderTotals;
import java.util.List;

/** Reports how much of each quota is used. Thread: any; never waits for an entry. */
public final class QuotaQueries {
    private final Tables tables;
    private final SenderTotals senders;

    QuotaQueries(Tables tables) {
        this.tables = tables;
        this.senders = tables.queues().view().senders();
    }

    /** The quotas that limit the caller; all quotas if the caller may observe the cluster. */
    public List<QuotaUsage> visibleTo(Caller caller) {
        Permissions now = tables.access().permissions();
        List<ActiveQuota> visible =
                now.isObserver(caller) ? now.quotas().all() : now.quotas().of(now.idOf(caller));
        return visible.stream().map(this::usage).toList();
    }

    private QuotaUsage usage(ActiveQuota quota) {
        ByteCounter keys = tables.byteCounters().find(quota);
        // In this order: once counting has ended, the usage is complete.
        return QuotaUsage.newBuilder()
                .setQuota(quota.definition())
                .setCounting(keys != null && keys.isCounting())
                .setUsed(used(quota))
                .build();
    }

    /** Bytes or messages; 0 for a rate. */
    public long used(ActiveQuota quota) {
        return switch (quota.resource()) {
            case BYTES -> {
                ByteCounter keys = tables.byteCounters().find(quota);
                yield (keys == null ? 0 : keys.bytes())
                        + senders.of(quota.users()).bytes();
            }
            case MESSAGES -> senders.of(quota.users()).messages();
            case RATE, RESOURCE_UNSPECIFIED, UNRECOGNIZED -> 0;
        };
    }

    /** Queued messages that this user has sent. */
    public long messagesSentBy(long user) {
        return senders.of(List.of(user)).messages();
    }
}
