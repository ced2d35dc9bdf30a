package io.ratiskv.cli.archive;

import io.ratiskv.client.KvException;
import io.ratiskv.client.Member;
import io.ratiskv.client.UnavailableException;
import io.ratiskv.protocol.platform.Threads;
import io.ratiskv.protocol.retry.ExponentialBackoff;
import io.ratiskv.protocol.units.Units;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Keeps an archive up to date. The caller's thread copies the log, {@code archive-bases} adds and prunes bases,
 * {@code archive-checks} and {@code archive-read-back} keep its {@link ArchiveHealth} current, and
 * {@code archive-positions} tells the members how far the archive reaches, so that none of them delays another.
 *
 * <p>Once it has started, it retries every failure except an {@link ArchiveException}.
 */
public final class Archiver {
    private static final Duration REPORT_INTERVAL = Duration.ofSeconds(2);
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(1);
    private static final Duration BASE_CHECK_INTERVAL = Duration.ofMillis(200);

    /** The maximum is long because a failed base leaves files behind for a day. */
    private static final ExponentialBackoff BASE_BACKOFF =
            new ExponentialBackoff(RETRY_INTERVAL, Duration.ofMinutes(30));

    /** Pruning reads every base, so it runs only this often in the retention period, but at least hourly. */
    private static final int PRUNES_PER_PERIOD = 10;

    private static final Duration PRUNE_INTERVAL_MAX = Duration.ofHours(1);

    /** In the target's default intervals between pieces, which reflect what its requests cost: 1 or 5 minutes. */
    private static final int CHECK_INTERVAL = 60;

    /** Between two checks, however often they are requested. */
    private static final Duration CHECK_PAUSE_MIN = Duration.ofSeconds(1);

    /** Shorter than a member keeps an idle copy. */
    private static final Duration LOG_WAIT_MAX = Duration.ofMinutes(5);

    private static final Duration STOP_WAIT_MAX = Duration.ofSeconds(3);

    private final ArchiveTarget target;
    private final @Nullable ArchiveKey key;
    private final ArchivedCluster cluster;
    private final TargetRecord record;
    private final Options options;
    private final InstantSource clock;
    private final Consumer<String> notes;
    private final AtomicLong failures = new AtomicLong();
    private volatile @Nullable Running running;
    private volatile @Nullable Throwable helperFailure;

    /** What to do if the target holds no archive. */
    public enum Creation {
        ALLOWED,
        /** Create one, unless the cluster has archived to this location, or may have. */
        AT_FIRST_START,
        NEVER
    }

    /**
     * How to archive.
     *
     * @param interval between two pieces of the log
     * @param keep how far back every point stays restorable; null for no pruning
     * @param baseEvery the longest time between two bases
     * @param verifyEvery from the end of one read-back of the whole archive to the start of the next
     * @param verifyBytesPerSecond the rate of a read-back
     */
    public record Options(
            Duration interval,
            @Nullable Duration keep,
            Duration baseEvery,
            Duration verifyEvery,
            long verifyBytesPerSecond,
            Creation creation) {
        public static final Duration VERIFY_EVERY = Duration.ofDays(1);
        public static final int VERIFY_MIB_PER_SECOND = 16;

        /** With the default read-back, and creates an archive at the first start. */
        public Options(Duration interval, @Nullable Duration keep, Duration baseEvery) {
            this(interval, keep, baseEvery, VERIFY_EVERY, (long) VERIFY_MIB_PER_SECOND << 20, Creation.AT_FIRST_START);
        }
    }

    /**
     * @param base null if there is none
     * @param isRestorable whether a new reader can restore the end of the log, as far as it has been read back
     * @param damaged the number of objects that are known to be missing or damaged
     * @param verifiedAt when the last complete read-back ended, in milliseconds since 1970; 0 if there was none
     */
    public record Status(
            String clusterId,
            LogPiece tail,
            @Nullable Base base,
            boolean isRestorable,
            int damaged,
            long verifiedAt,
            long failures) {}

    private record Running(Archive archive, LogCopier log, ArchiveHealth health) {}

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
        this.record = TargetRecord.ofArchive(cluster, target);
        this.options = options;
        this.clock = clock;
        this.notes = notes;
    }

    /** Never blocks. The cluster's name is empty until the archive is open. */
    public Status status() {
        Running now = running;
        return now == null
                ? new Status("", LogPiece.NONE, null, false, 0, 0, failures.get())
                : new Status(
                        now.archive().clusterId(),
                        now.log().tail().piece(),
                        now.health().end().newest(),
                        now.health().isRestorable(now.log().tail()),
                        now.health().damaged().size(),
                        now.health().verifiedAt(),
                        failures.get());
    }

    /**
     * Archives everything that has been acknowledged so far, with a base and a read-back if they are due. Afterwards
     * {@link #status} tells whether the result can be restored. Retries nothing.
     */
    public void runOnce() throws IOException, InterruptedException {
        Running on = open();
        BaseCopier bases = new BaseCopier(on.archive(), cluster, clock, index -> {
            while (on.log().tail().piece().last() < index) {
                on.log().step(false);
            }
            return on.log().tail().piece();
        });
        catchUp(on);
        report(on, true);
        on.health().check(EndCheck.Sample.LARGE);
        completeOnce(on, bases);
        if (on.health().isReadBackDue(options.verifyEvery())) {
            if (!on.health().end().isExhaustive()) {
                notes.accept("the writes are archived; now the whole archive is read back, which may take long");
            }
            on.health().readBack(options.verifyBytesPerSecond());
            if (on.health().end().needsBase()) {
                completeOnce(on, bases);
            }
        }
        on.health().repair();
        prune(on);
    }

    private void completeOnce(Running on, BaseCopier bases) throws IOException, InterruptedException {
        if (needsPiece(on)) {
            catchUp(on);
        }
        if (isBaseDue(on)) {
            addBase(on, bases);
        }
        catchUp(on);
        report(on, true);
        on.health().check(EndCheck.Sample.LARGE);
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
        List<Thread> helpers = List.of(
                helper("archive-bases", () -> keepBases(on)),
                helper("archive-checks", () -> keepChecking(on)),
                helper("archive-read-back", () -> keepReadingBack(on)),
                helper("archive-positions", () -> {
                    while (true) {
                        report(on, false);
                        pause(REPORT_INTERVAL);
                    }
                }));
        try {
            RetryLog problems = new RetryLog("archiving the log", failures, clock, notes);
            boolean hasFailed = false;
            while (true) {
                if (helperFailure != null) {
                    throw new IOException("the archiver cannot continue: " + helperFailure, helperFailure);
                }
                long began = System.nanoTime();
                try {
                    long before = on.log().tail().number();
                    boolean isDone = on.log().step(needsPiece(on));
                    problems.succeeded();
                    if (hasFailed || !on.archive().headerProblem().isEmpty()) {
                        on.health().requestCheck();
                    }
                    hasFailed = false;
                    if (isDone || on.log().tail().number() == before) {
                        pause(options.interval().minusNanos(System.nanoTime() - began));
                    }
                } catch (IOException | KvException e) {
                    if (!hasFailed && e instanceof IOException) {
                        hasFailed = true;
                        on.health().requestCheck();
                    }
                    problems.failed(e);
                    pause(RETRY_INTERVAL);
                }
            }
        } catch (ArchiveException e) {
            if (e.reason() == ArchiveException.Reason.REPLACED) {
                // Unlike after a refusal, a service manager should start the archiver again.
                throw new IOException(e.getMessage(), e);
            }
            throw e;
        } finally {
            running = null;
            helpers.forEach(Thread::interrupt);
            Thread.interrupted();
            for (Thread helper : helpers) {
                helper.join(STOP_WAIT_MAX.toMillis());
            }
        }
    }

    /** Waits for a cluster or a target that is down. Any other failure at the start is most likely a wrong option. */
    private Running start() throws IOException, InterruptedException {
        RetryLog problems = new RetryLog("connecting", failures, clock, notes);
        while (true) {
            try {
                Running on = open();
                on.log().step(false);
                on.health().check(EndCheck.Sample.SMALL);
                return on;
            } catch (KvException e) {
                if (!(e instanceof UnavailableException) && !e.retryable()) {
                    throw e;
                }
                problems.failed(e);
            } catch (IOException e) {
                if (e instanceof TargetException known && !known.isTransient()) {
                    throw e;
                }
                problems.failed(e);
            }
            pause(RETRY_INTERVAL);
        }
    }

    private Running open() throws IOException {
        String clusterId = cluster.id();
        Archive archive = Archive.isAbsent(target) ? create(clusterId) : Archive.openForWriting(target, key, clusterId);
        Running on = new Running(
                archive, new LogCopier(archive, cluster, clock, notes), new ArchiveHealth(archive, clock, notes));
        running = on;
        return on;
    }

    private Archive create(String clusterId) throws IOException {
        String absent = "there is no archive at " + target.location();
        String advice = "Check the location, and that its file system is mounted";
        if (options.creation() == Creation.NEVER) {
            throw new TargetException(absent + ", and --no-create was given. " + advice, false, null);
        }
        TargetRecord.Use use = record.ofArchives();
        String objection = switch (use) {
            case NO_ARCHIVE, ELSEWHERE -> "";
            case POSSIBLY_HERE -> "has an archive whose location it does not know";
            case HERE -> "has archived to it before";
        };
        if (!objection.isEmpty() && options.creation() == Creation.AT_FIRST_START) {
            if (!Archive.isAbsent(target)) {
                // Another archiver has just had its first start.
                return Archive.openForWriting(target, key, clusterId);
            }
            throw new TargetException(
                    absent + ", although cluster " + clusterId + " " + objection + ", so nothing was archived. "
                            + advice + ". To start a new archive there, run the command once with --create",
                    false,
                    null);
        }
        Archive archive = Archive.openOrCreate(target, key, clusterId);
        String created = "created a new archive of cluster " + clusterId + " at " + target.location();
        notes.accept(
                use == TargetRecord.Use.ELSEWHERE
                        ? "warning: " + created + ", although the cluster has one elsewhere, which is not continued. "
                                + advice
                        : created);
        return archive;
    }

    private void keepChecking(Running on) throws InterruptedException {
        RetryLog problems = new RetryLog("checking the archive", failures, clock, notes);
        Duration interval = target.pieceInterval().multipliedBy(CHECK_INTERVAL);
        EndCheck.Sample sample = EndCheck.Sample.LARGE;
        ExponentialBackoff backoff = new ExponentialBackoff(CHECK_PAUSE_MIN, interval);
        int retry = 0;
        while (true) {
            try {
                on.health().check(sample);
                sample = EndCheck.Sample.SMALL;
                on.health().repair();
                problems.succeeded();
                retry = 0;
            } catch (IOException | RuntimeException e) {
                problems.failed(e);
                pause(backoff.delay(retry++));
                continue;
            }
            long due = System.nanoTime() + interval.toNanos();
            do {
                pause(Collections.min(List.of(CHECK_PAUSE_MIN, interval)));
            } while (System.nanoTime() - due < 0 && !on.health().isCheckRequested());
        }
    }

    private void keepReadingBack(Running on) throws InterruptedException {
        RetryLog problems = new RetryLog("reading the archive back", failures, clock, notes);
        int retry = 0;
        while (true) {
            try {
                if (on.health().isReadBackDue(options.verifyEvery())) {
                    on.health().readBack(options.verifyBytesPerSecond());
                    problems.succeeded();
                    retry = 0;
                }
                pause(BASE_CHECK_INTERVAL);
            } catch (IOException | RuntimeException e) {
                problems.failed(e);
                pause(BASE_BACKOFF.delay(retry++));
            }
        }
    }

    private void report(Running on, boolean noteFailures) {
        LogPiece last = on.log().tail().piece();
        for (Member member : on.log().members()) {
            try {
                if (last.number() > 0 && last.incarnations().contains(member.incarnation())) {
                    record.recordAt(member, on.archive().id());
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
        int retry = 0;
        long pruneDue = System.nanoTime();
        Duration keep = options.keep();
        Duration pruneInterval = keep == null
                ? PRUNE_INTERVAL_MAX
                : Collections.min(List.of(keep.dividedBy(PRUNES_PER_PERIOD), PRUNE_INTERVAL_MAX));
        BaseCopier bases = new BaseCopier(on.archive(), cluster, clock, index -> awaitLog(on, index));
        while (true) {
            Duration pause = BASE_CHECK_INTERVAL;
            try {
                addBaseIfDue(on, bases);
                baseProblems.succeeded();
                retry = 0;
            } catch (IOException | RuntimeException e) {
                baseProblems.failed(e);
                pause = BASE_BACKOFF.delay(retry++);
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
        on.health().check(EndCheck.Sample.SMALL);
        if (!isBaseDue(on)) {
            return;
        }
        Base base = addBase(on, bases);
        if (on.health().end().needsBase()
                && BaseCopier.leadsTo(base, on.log().tail().piece())) {
            throw new IOException("the new base or its log cannot be read back");
        }
    }

    private Base addBase(Running on, BaseCopier bases) throws IOException, InterruptedException {
        BaseCopier.Added added = bases.copy(on.health().end().newest());
        added.damaged().forEach(on.health()::suspect);
        on.health().check(EndCheck.Sample.SMALL);
        notes.accept("added a base at revision " + added.base().state().revision() + " from member "
                + added.base().member() + ": copied " + Units.bytes(added.copiedBytes()) + " of "
                + Units.bytes(added.base().bytes()));
        return added.base();
    }

    /** A base is named after the last piece, so one that repairs the archive must wait for a piece after the damage. */
    private static boolean needsPiece(Running on) {
        EndCheck end = on.health().end();
        return end.needsBase() && on.log().tail().piece().number() <= end.replaceAfter();
    }

    private boolean isBaseDue(Running on) {
        EndCheck end = on.health().end();
        return end.needsBase()
                ? !needsPiece(on)
                : BaseCopier.isDue(end.newest(), on.log().tail().piece(), options.baseEvery(), clock.millis());
    }

    private void prune(Running on) throws IOException {
        Duration keep = options.keep();
        int deleted = keep == null
                ? 0
                : Pruner.prune(on.archive(), keep, clock.millis(), on.health().damaged());
        if (deleted > 0) {
            on.health().requestCheck();
            notes.accept("pruned " + deleted + (deleted == 1 ? " base" : " bases") + " older than --keep");
        }
    }

    private interface Loop {
        void run() throws InterruptedException;
    }

    private Thread helper(String name, Loop loop) {
        Thread thread = Threads.daemon(name, () -> {
            try {
                loop.run();
            } catch (InterruptedException stopped) {
                Thread.currentThread().interrupt();
            }
        });
        thread.setUncaughtExceptionHandler((ended, failure) -> helperFailure = failure);
        thread.start();
        return thread;
    }

    /** Throws if the thread is interrupted, also if there is no time to wait. */
    static void pause(Duration time) throws InterruptedException {
        Thread.sleep(Math.max(0, time.toMillis()));
    }
}
