package io.ratiskv.cli.console.api;

import io.ratiskv.cli.health.Diagnosis;
import io.ratiskv.cli.health.Examination;
import io.ratiskv.cli.health.Finding;
import io.ratiskv.cli.health.MemberReport;
import io.ratiskv.client.AccessControl;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.KvException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Caches the result of each {@link Examination} for one user. Examinations run one at a time on a thread of their own,
 * because they block for many seconds if the leader fails, which the page must show at once. Thread-safe.
 */
final class RecentFindings {
    private static final Diagnosis PENDING = new Diagnosis(
            List.of(new Finding(
                    Finding.Severity.NOTE,
                    "",
                    "the examination of the cluster has not finished yet",
                    "wait; this page shows further findings as they arrive")),
            List.of());

    private record Result(Diagnosis diagnosis, long dueNanos) {}

    private final KvClient db;
    private final LongSupplier nanoTime;
    private final Map<Examination, Result> results = new ConcurrentHashMap<>();
    private @Nullable CompletableFuture<Void> running;

    RecentFindings(KvClient db, LongSupplier nanoTime) {
        this.db = db;
        this.nanoTime = nanoTime;
    }

    /** Pages poll every two seconds, and an examination reads all jobs, queues or unfinished transactions. */
    static Duration interval(Examination examination) {
        return switch (examination) {
            case TRANSACTIONS, SYNC -> Duration.ofSeconds(10);
            // These cost more, and their findings are less urgent.
            case GROUPS, CONTENTION, RESTRICTIONS -> Duration.ofSeconds(30);
        };
    }

    /** Starts the examinations that are due, and returns the latest results when they end or the timeout expires. */
    synchronized List<Diagnosis> get(MemberReport leader, List<MemberReport> reports, Duration timeout) {
        CompletableFuture<Void> round = running != null
                ? running
                : CompletableFuture.runAsync(
                        () -> examine(leader, reports), Thread.ofVirtual().name("console-findings")::start);
        running = null;
        boolean hasEnded = round.thenApply(_ -> true)
                .completeOnTimeout(false, timeout.toMillis(), TimeUnit.MILLISECONDS)
                .join();
        if (!hasEnded) {
            running = round;
        }
        return Arrays.stream(Examination.values())
                .map(examination -> results.getOrDefault(examination, new Result(PENDING, 0))
                        .diagnosis())
                .toList();
    }

    private void examine(MemberReport leader, List<MemberReport> reports) {
        for (Examination examination : Examination.values()) {
            Result last = results.get(examination);
            if (last == null || nanoTime.getAsLong() - last.dueNanos() >= 0) {
                Diagnosis found = examination.run(db, leader, reports);
                Duration validFor = !found.problems().isEmpty() && isDenied(examination)
                        ? MemberPoller.AFTER_DENIAL
                        : interval(examination);
                results.put(examination, new Result(found, nanoTime.getAsLong() + validFor.toNanos()));
            }
        }
    }

    private boolean isDenied(Examination examination) {
        AccessControl access = db.accessControl();
        try {
            return access.status().required()
                    && examination.grants().stream()
                            .anyMatch(grant -> !access.isGranted(grant).orElse(true));
        } catch (KvException unknown) {
            // The examination has reported this failure too.
            return false;
        }
    }
}
