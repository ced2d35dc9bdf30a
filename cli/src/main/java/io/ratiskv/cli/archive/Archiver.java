package io.ratiskv.cli.archive;

import io.ratiskv.cli.output.Units;
import io.ratiskv.client.KvException;
import io.ratiskv.client.Member;
import io.ratiskv.client.UnavailableException;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps an archive up to date. The caller's thread copies the log, {@code archive-bases} adds and prunes bases, and
 * {@code archive-positions} tells the members how far the archive reaches, so that none of them delays another.
 *
 * <p>Once it has started, it retries every failure except an {@link ArchiveException}.
 */
public final class Archiver {
    private static final Duration REPORT_INTERVAL = Duration.ofSeconds(2);
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(1);
    private static final Duration BASE_CHECK_INTERVAL = Duration.ofMillis(200);

    /** A failed base leaves files behind for a day, so the pause doubles up to this. */
    private static final Duration BASE_RETRY_MAX = Duration.ofMinutes(30);

    /** Pruning reads every base, so it runs only this often in the retention period, but at least hourly. */
    private static final int PRUNES_PER_PERIOD = 10;

    private static final Duration PRUNE_INTERVAL_MAX = Duration.ofHours(1);

    private static final Duration CHAIN_CHECK_INTERVAL = Duration.ofMinutes(10);

    /** Shorter than a member keeps an idle copy. */
    private static final Duration LOG_WAIT_MAX = Duration.ofMinutes(5);

    private static final Duration STOP_WAIT_MAX = Duration.ofSeconds(3);

    private final ArchiveTarget target;
    private final @Nullable ArchiveKey key;
    private final ArchivedCluster cluster;
    private final Options options;
    private final InstantSource clock;
    private final Consumer<String> notes;
    private final AtomicLong failures = new AtomicLong();
    private volatile @Nullable Running running;
    private volatile @Nullable Base newestBase;
    /** The base that lacks a file, or a piece of its log. */
    private volatile String brokenBase = "";

    private volatile @Nullable Throwable helperFailure;

    /**
     * How to archive.
     *
     * @param interval between two pieces of the log
     * @param keep how far back every point stays restorable; null for no pruning
     * @param baseEvery the longest time between two bases
     */
    public record Options(Duration interval, @Nullable Duration keep, Duration baseEvery) {}

    /**
     * @param base null if there is none
     * @param isRestorable whether the end of the log can be restored
     */
    public record Status(
            String clusterId, LogPiece tail, @Nullable Base base, boolean isRestorable, long failures) {}

    private record Running(Archive archive, LogCopier log) {}

    /** @param notes receives events and failures, from any thread */
    public Archiver(
            ArchiveTarget target,
            @Nullable ArchiveKey key,
            ArchivedCluster cluster,
            Options options,
            InstantSource clock,
            Consumer<String> notes) {
        this.target = target;
        this.key = key;
        this.cluster = cluster;
        this.options = options;
        this.clock = clock;
        this.notes = notes;
    }

    /** Never blocks. The cluster's name is empty until the archive is open. */
    public Status status() {
        Running now = running;
        return now == null
                ? new Status("", LogPiece.NONE, null, false, failures.get())
                : new Status(
                        now.archive().clusterId(),
                        now.log().tail().piece(),
                        newestBase,
                        !isBroken(newestBase)
                                && BaseCopier.leadsTo(
                                        newestBase, now.log().tail().piece()),
                        failures.get());
    }

    private boolean isBroken(@Nullable Base base) {
        return base != null && Archive.baseName(base).equals(brokenBase);
    }

    /** Lists the objects that restoring the end needs. If one is missing, a new base is due. */
    private void checkChain(Running on) throws IOException {
        long last = on.log().tail().number();
        Base base = newestBaseIn(on.archive());
        newestBase = base;
        if (base != null) {
            Set<Long> pieces = new HashSet<>(on.archive().pieces(base.piece()));
            Set<String> parts = on.archive().parts().keySet();
            Optional<String> missing = Stream.concat(
                            LongStream.rangeClosed(base.piece(), last)
                                    .filter(number -> !pieces.contains(number))
                                    .mapToObj(Archive::pieceName),
                            base.parts().stream().filter(part -> !parts.contains(part)))
                    .findFirst();
            brokenBase = missing.isPresent() ? Archive.baseName(base) : "";
            missing.ifPresent(
                    name -> notes.accept("warning: the object " + name + " is missing, so a new base is added"));
        }
    }

    /** Archives everything that has been acknowledged so far, with a base if one is due. Retries nothing. */
    public void runOnce() throws IOException, InterruptedException {
        Running on = open();
        catchUp(on);
        report(on, true);
        checkChain(on);
        addBaseIfDue(on, new BaseCopier(on.archive(), cluster, clock, index -> {
            while (on.log().tail().piece().last() < index) {
                on.log().step(false);
            }
            return on.log().tail().piece();
        }));
        catchUp(on);
        report(on, true);
        prune(on);
    }

    private static void catchUp(Running on) throws IOException {
        while (!on.log().step(true)) {
            // Each step has read from the cluster.
        }
    }

    /** Archives until the thread is interrupted. */
    public void run() throws IOException, InterruptedException {
        Running on = start();
        notes.accept("archiving cluster " + on.archive().clusterId() + " to " + target.location());
        List<Thread> helpers = List.of(helper("archive-bases", () -> keepBases(on)), helper("archive-positions", () -> {
            while (true) {
                report(on, false);
                pause(REPORT_INTERVAL);
            }
        }));
        try {
            RetryLog problems = new RetryLog("archiving the log", failures, clock, notes);
            while (true) {
                if (helperFailure != null) {
                    throw new IOException("the archiver cannot continue: " + helperFailure, helperFailure);
                }
                long began = System.nanoTime();
                try {
                    long before = on.log().tail().number();
                    boolean isDone = on.log().step(false);
                    problems.succeeded();
                    if (isDone || on.log().tail().number() == before) {
                        pause(options.interval().minusNanos(System.nanoTime() - began));
                    }
                } catch (IOException | KvException e) {
                    problems.failed(e);
                    pause(RETRY_INTERVAL);
                }
            }
        } finally {
            helpers.forEach(Thread::interrupt);
            Thread.interrupted();
            for (Thread helper : helpers) {
                helper.join(STOP_WAIT_MAX.toMillis());
            }
        }
    }

    /** Waits for a cluster that is down. Any other failure at the start is most likely a wrong option. */
    private Running start() throws IOException, InterruptedException {
        RetryLog problems = new RetryLog("connecting", failures, clock, notes);
        while (true) {
            try {
                Running on = open();
                on.log().step(false);
                return on;
            } catch (UnavailableException e) {
                problems.failed(e);
                pause(RETRY_INTERVAL);
            }
        }
    }

    private Running open() throws IOException {
        Archive archive = Archive.openOrCreate(target, key, cluster.id());
        newestBase = newestBaseIn(archive);
        Running on = new Running(archive, new LogCopier(archive, cluster, clock, notes));
        running = on;
        return on;
    }

    private @Nullable Base newestBaseIn(Archive archive) throws IOException {
        return archive.newestBase(problem -> notes.accept("warning: " + problem))
                .orElse(null);
    }

    private void report(Running on, boolean noteFailures) {
        LogPiece last = on.log().tail().piece();
        for (Member member : on.log().members()) {
            try {
                if (last.number() > 0 && last.incarnations().contains(member.incarnation())) {
                    cluster.source()
                            .archived(member.clientAddress(), on.archive().id(), last.last());
                }
            } catch (KvException e) {
                // The member keeps the log from its last report on, which is more.
                if (noteFailures) {
                    notes.accept("warning: member " + member.id() + " was not told how far the archive reaches: "
                            + e.getMessage());
                }
            }
        }
    }

    private void keepBases(Running on) throws InterruptedException {
        RetryLog baseProblems = new RetryLog("adding a base", failures, clock, notes);
        RetryLog pruneProblems = new RetryLog("pruning", failures, clock, notes);
        Duration retry = RETRY_INTERVAL;
        long pruneDue = System.nanoTime();
        long checkDue = System.nanoTime();
        Duration keep = options.keep();
        Duration pruneInterval = keep == null
                ? PRUNE_INTERVAL_MAX
                : Collections.min(List.of(keep.dividedBy(PRUNES_PER_PERIOD), PRUNE_INTERVAL_MAX));
        BaseCopier bases = new BaseCopier(on.archive(), cluster, clock, index -> awaitLog(on, index));
        while (true) {
            Duration pause = BASE_CHECK_INTERVAL;
            try {
                if (System.nanoTime() - checkDue >= 0) {
                    checkChain(on);
                    checkDue = System.nanoTime() + CHAIN_CHECK_INTERVAL.toNanos();
                }
                addBaseIfDue(on, bases);
                baseProblems.succeeded();
                retry = RETRY_INTERVAL;
            } catch (IOException | RuntimeException e) {
                baseProblems.failed(e);
                pause = retry;
                retry = Collections.min(List.of(retry.multipliedBy(2), BASE_RETRY_MAX));
            }
            if (System.nanoTime() - pruneDue >= 0) {
                pruneDue = System.nanoTime() + pruneInterval.toNanos();
                try {
                    prune(on);
                    pruneProblems.succeeded();
                } catch (IOException | RuntimeException e) {
                    pruneProblems.failed(e);
                }
            }
            pause(pause);
        }
    }

    private LogPiece awaitLog(Running on, long index) throws IOException, InterruptedException {
        long deadline = System.nanoTime() + LOG_WAIT_MAX.toNanos();
        while (on.log().tail().number() == 0 || on.log().tail().piece().last() < index) {
            if (System.nanoTime() - deadline > 0) {
                throw new IOException("the archived log has not reached the base's entry " + index);
            }
            pause(BASE_CHECK_INTERVAL);
        }
        return on.log().tail().piece();
    }

    private void addBaseIfDue(Running on, BaseCopier bases) throws IOException, InterruptedException {
        if (!isBaseDue(on)) {
            return;
        }
        // Another archiver may have added one.
        newestBase = newestBaseIn(on.archive());
        if (!isBaseDue(on)) {
            return;
        }
        BaseCopier.Added added = bases.copy(newestBase);
        newestBase = added.base();
        notes.accept("added a base at revision " + added.base().state().revision() + " from member "
                + added.base().member() + ": copied " + Units.bytes(added.copiedBytes()) + " of "
                + Units.bytes(added.base().bytes()));
    }

    private boolean isBaseDue(Running on) {
        Base base = newestBase;
        // A base is named after the last piece, so its replacement must wait for another one.
        boolean canReplace = base != null && on.log().tail().number() > base.piece();
        return (canReplace && isBroken(base))
                || BaseCopier.isDue(base, on.log().tail().piece(), options.baseEvery(), clock.millis());
    }

    private void prune(Running on) throws IOException {
        Duration keep = options.keep();
        int deleted = keep == null ? 0 : Pruner.prune(on.archive(), keep, clock.millis());
        if (deleted > 0) {
            notes.accept("pruned " + deleted + (deleted == 1 ? " base" : " bases") + " older than --keep");
        }
    }

    private interface Loop {
        void run() throws InterruptedException;
    }

    private Thread helper(String name, Loop loop) {
        Thread thread = new Thread(
                () -> {
                    try {
                        loop.run();
                    } catch (InterruptedException stopped) {
                        Thread.currentThread().interrupt();
                    }
                },
                name);
        thread.setUncaughtExceptionHandler((ended, failure) -> helperFailure = failure);
        thread.setDaemon(true);
        thread.start();
        return thread;
    }

    /** Throws if the thread is interrupted, also if there is no time to wait. */
    static void pause(Duration time) throws InterruptedException {
        Thread.sleep(Math.max(0, time.toMillis()));
    }
}
