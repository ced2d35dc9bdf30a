package io.ratiskv.jepsen.peers.transfer;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;

/**
 * The coordinating process of the transfer benchmark. It runs a closed loop at each concurrency and prints a
 * {@link TransferResult} for it, then continues at the highest concurrency until it is killed.
 *
 * <p>The arguments are: {@code ours} or {@code narayana}; the cluster's endpoints, or Narayana's log directory; the
 * URLs of both databases; the file whose creation ends the warm-up; the seconds of each measurement; and the comma-separated
 * concurrencies. With a concurrency of 0, the process only recovers the transactions of its predecessor.
 */
public final class TransferProcess {
    static final int ACCOUNTS = 10_000;

    /** Each measurement is preceded by unmeasured load for its duration divided by this number. */
    private static final int SETTLE_SHARE = 4;

    private static final int AMOUNT = 1;

    /** Printed when the transfers begin. */
    static final String READY = "ready";

    private TransferProcess() {}

    public static void main(String[] arguments) throws Exception {
        List<Integer> outstanding =
                Arrays.stream(arguments[6].split(",", -1)).map(Integer::valueOf).toList();
        int most = outstanding.stream().mapToInt(Integer::intValue).max().orElse(0);
        TransferManager manager = arguments[0].equals(TransfersCommand.OURS)
                ? new RatisKvTransfers(arguments[1], arguments[2], arguments[3], most)
                : new NarayanaTransfers(Path.of(arguments[1]), arguments[2], arguments[3], most);
        System.out.println(READY);
        long nanos = TimeUnit.SECONDS.toNanos(Long.parseLong(arguments[5]));
        if (most > 0) {
            // Warm up at the highest concurrency, so that JIT compilation finishes early.
            while (Files.notExists(Path.of(arguments[4]))) {
                run(manager, most, TimeUnit.SECONDS.toNanos(1));
            }
            for (int threads : outstanding) {
                run(manager, threads, nanos / SETTLE_SHARE);
                System.out.println(run(manager, threads, nanos));
            }
            run(manager, most, Long.MAX_VALUE / 2);
        }
        TimeUnit.DAYS.sleep(1);
    }

    private static TransferResult run(TransferManager manager, int threads, long nanos) throws InterruptedException {
        long started = System.nanoTime();
        List<List<Long>> times = new ArrayList<>();
        List<Thread> all = new ArrayList<>();
        AtomicInteger failed = new AtomicInteger();
        AtomicReference<String> firstError = new AtomicReference<>("");
        for (int i = 0; i < threads; i++) {
            List<Long> own = new ArrayList<>();
            times.add(own);
            all.add(new Thread(() -> transfer(manager, started, nanos, own, failed, firstError)));
        }
        all.forEach(Thread::start);
        for (Thread thread : all) {
            thread.join();
        }
        long[] sorted = times.stream()
                .flatMap(List::stream)
                .mapToLong(Long::longValue)
                .sorted()
                .toArray();
        return TransferResult.of(
                threads, sorted, System.nanoTime() - started, failed.get(), String.valueOf(firstError.get()));
    }

    private static void transfer(
            TransferManager manager,
            long started,
            long nanos,
            List<Long> times,
            AtomicInteger failed,
            AtomicReference<String> firstError) {
        while (System.nanoTime() - started < nanos) {
            long start = System.nanoTime();
            try {
                manager.transfer(ThreadLocalRandom.current().nextInt(ACCOUNTS), AMOUNT);
                times.add(System.nanoTime() - start);
            } catch (Exception e) {
                if (failed.incrementAndGet() == 1) {
                    firstError.set(e.toString());
                    e.printStackTrace(System.out);
                }
            }
        }
    }
}
