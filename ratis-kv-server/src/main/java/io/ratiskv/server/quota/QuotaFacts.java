package io.ratiskv.server.quota;

import io.ratiskv.protocol.SendRequest;
import io.ratiskv.server.access.ActiveQuota;
import io.ratiskv.server.access.Quotas;

/** What {@link StorageAdmission} needs to know of the applied state. Thread: any; no method waits for an entry. */
public interface QuotaFacts {
    Quotas quotas();

    /** Bytes or messages. */
    long used(ActiveQuota quota);

    /** How many queues get this message. */
    int copies(SendRequest send);
}
