package io.ratiskv.cli.console.api;

import io.ratiskv.cli.health.Finding;
import io.ratiskv.cli.health.TransactionFindings;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.KvException;
import io.ratiskv.client.PermissionDeniedException;
import java.time.Duration;
import java.util.List;
import java.util.function.LongSupplier;

/** Caches the findings of {@code kvctl doctor} about transactions and sagas for one user. Thread-safe; blocks. */
final class RecentTransactionFindings {
    /** An examination reads every unfinished transaction and stuck saga, and the page polls every two seconds. */
    static final Duration INTERVAL = Duration.ofSeconds(10);

    private final KvClient db;
    private final LongSupplier nanoTime;
    private List<Finding> findings = List.of();
    private long dueNanos;

    RecentTransactionFindings(KvClient db, LongSupplier nanoTime) {
        this.db = db;
        this.nanoTime = nanoTime;
        this.dueNanos = nanoTime.getAsLong();
    }

    synchronized List<Finding> get() {
        if (nanoTime.getAsLong() - dueNanos >= 0) {
            Duration validFor = INTERVAL;
            try {
                findings = TransactionFindings.examine(db);
            } catch (KvException failure) {
                findings = List.of(TransactionFindings.notExamined(failure));
                validFor = failure instanceof PermissionDeniedException ? MemberWatch.AFTER_DENIAL : INTERVAL;
            }
            dueNanos = nanoTime.getAsLong() + validFor.toNanos();
        }
        return findings;
    }
}
