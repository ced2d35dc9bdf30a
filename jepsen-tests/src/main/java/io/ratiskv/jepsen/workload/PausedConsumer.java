package io.ratiskv.jepsen.workload;

import io.ratiskv.client.KvException;
import io.ratiskv.client.Member;
import io.ratiskv.jepsen.history.Call;
import io.ratiskv.jepsen.history.Completion;
import io.ratiskv.jepsen.history.QueueRequest;
import io.ratiskv.jepsen.history.QueueResponse;
import io.ratiskv.jepsen.holder.HolderProcess;
import io.ratiskv.jepsen.holder.QueueHolderHistory;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Runs a consumer in a separate process and pauses it for 0.5 to 3 times the TTL of its lease. When it resumes, it
 * commits the work that it had started.
 */
final class PausedConsumer {
    /** Of the client's consumers. */
    private static final long LEASE_MILLIS = 10_000;

    private static final long RUN_MILLIS = 4_000;

    private final QueueWorkload workload;
    private final int number;
    private volatile @Nullable HolderProcess process;

    PausedConsumer(QueueWorkload workload) {
        this.workload = workload;
        this.number = workload.recorder().newProcess();
    }

    /** Until the workload is over. Thread: its own. */
    void run() {
        HolderProcess consumer = start();
        if (consumer == null) {
            return;
        }
        Random random = new Random(workload.setup.seed());
        while (!workload.isCalm()) {
            rest(RUN_MILLIS / 2 + random.nextInt((int) RUN_MILLIS));
            if (!workload.isCalm() && consumer.isAlive()) {
                consumer.pause();
                rest((long) (LEASE_MILLIS * (0.5 + 2.5 * random.nextDouble())));
                consumer.resume();
            }
        }
        while (!workload.isOver()) {
            rest(RUN_MILLIS);
        }
        consumer.stop();
    }

    private @Nullable HolderProcess start() {
        while (!workload.isOver()) {
            try {
                String endpoints = workload.setup.clients().get(0).admin().members().stream()
                        .map(Member::clientAddress)
                        .collect(Collectors.joining(","));
                HolderProcess started = HolderProcess.consume(
                        endpoints,
                        workload.queue(2),
                        workload.setup.prefix() + "effect/",
                        workload.setup.directory(),
                        "paused-consumer",
                        workload.setup.seed());
                process = started;
                return started;
            } catch (KvException e) {
                // No member is responding yet.
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(100));
            }
        }
        return null;
    }

    /** Shorter if the workload comes to its end meanwhile. */
    private void rest(long millis) {
        boolean wasCalm = workload.isCalm();
        long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
        while (!workload.isOver() && wasCalm == workload.isCalm() && System.nanoTime() - end < 0) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(20));
        }
    }

    /** Returns its calls, after it has exited. The first declares that it occasionally loses its lease. */
    List<Call<QueueRequest, QueueResponse>> calls() {
        HolderProcess ended = process;
        if (ended == null) {
            return List.of();
        }
        List<Call<QueueRequest, QueueResponse>> calls = new ArrayList<>();
        calls.add(new Call<>(
                number,
                "leases",
                new QueueRequest.CheckLeases(),
                new QueueResponse.Alive(false),
                Completion.OK,
                -2, // before the first line of its file
                -1,
                0,
                0,
                "paused repeatedly"));
        calls.addAll(QueueHolderHistory.of(ended, workload.setup.beganNanos(), number));
        return calls;
    }
}
