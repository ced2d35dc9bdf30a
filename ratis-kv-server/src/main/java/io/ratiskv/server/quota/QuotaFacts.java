package io.ratiskv.server.quota;

import io.ratiskv.protocol.SendRequest;
import io.ratiskv.protocol.WriteId;
import io.ratiskv.server.access.ActiveQuota;
import io.ratiskv.server.access.Quotas;
import java.util.function.ToIntFunction;

/** The facts about the applied state that {@link StorageAdmission} needs. Thread: any. */
public interface QuotaFacts {
    Quotas quotas();

    /** Bytes or messages. */
    long used(ActiveQuota quota);

    /** Returns a function from each message of one command to the most queues that get it. Its work is bounded. */
    ToIntFunction<SendRequest> copyCounter();

    /** The bytes with which the message that is out under this token counts against the quota; 0 if none is. */
    long bytesOf(long token, ActiveQuota quota);

    /** Whether a write with this ID has been applied. The only method that waits while an entry is being applied. */
    boolean isApplied(WriteId id);
}
