package io.ratiskv.server.propose;

import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.server.command.ClockOffset;
import io.ratiskv.server.command.Command;
import io.ratiskv.server.command.CommandBatch;
import io.ratiskv.server.command.Deferral;
import io.ratiskv.server.consensus.Admission;
import io.ratiskv.server.consensus.LogClock;
import io.ratiskv.server.consensus.LogStatus;
import io.ratiskv.server.consensus.Refusal;
import io.ratiskv.server.consensus.ReplicatedLog;
import io.ratiskv.server.runtime.Alarm;
import io.ratiskv.server.runtime.Earliest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Batches waiting writes into Raft entries. A batch closes when it is full or as soon as no further write is waiting,
 * so batches grow with load and an idle server adds no delay. The cost of an entry hardly depends on its content. While
 * one is in flight, another therefore starts only when enough writes are waiting
 * ({@link BatchLimits.Pipelining}), or when the leader is only waiting for the network ({@link EntryPacing}). After an
 * entry with several writes has completed, the next one waits briefly for further writes from the same callers
 * ({@link GroupCommitDelay}), and writes that arrive in pairs share an entry ({@link PairedWrites}).
 *
 * <p>An entry that runs out of budget {@linkplain Deferral defers} its remaining writes, and so do the entries behind it,
 * which have the same <em>round</em>. When all of them have settled, the next round proposes these writes again.
 *
 * <p>Every submitted write completes exactly once: with its response, as not applied, or with an unknown outcome if its
 * deadline expired or leadership was lost after it was proposed.
 *
 * <p>Thread: {@link #submit}, {@link #tick} and {@link #wakeUp} may be called from any thread; batches are built and
 * proposed on the {@code propose} thread.
 */
public final class WriteBatcher implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(WriteBatcher.class);

    private final ReplicatedLog log;
    private final LogClock clock;
    private final BatchLimits limits;
    private final ProposeThread propose;
    private final LongSupplier nanoTime;
    private final WriteObserver observer;
    private final FormatGate gate;
    private final WriteFacts facts;
    private final Alarm alarm;
    private final WaitingWrites waiting;
    private final EntryPacing pacing;
    private final InFlightWindow window;
    private final GroupCommitDelay groupCommitDelay;
    private final PairedWrites pairs;
    private final WriteIntake intake;
    private final WriteDeadlines deadlines;
    private final IdleCommitProposer idleCommit;
    private final AtomicBoolean scheduled = new AtomicBoolean();
    // The end of the last interval for which a wake-up was scheduled.
    private final AtomicLong pacedUntilNanos = new AtomicLong();
    // A pending request for the next batch, whatever it contains; null if there is none.
    private final AtomicReference<@Nullable CompletableFuture<Boolean>> timeToPass = new AtomicReference<>();
    private volatile boolean closed;
    private volatile boolean roundHasEnded;
    // Only used on the propose thread.
    private long round = 1;

    /**
     * @param nanoTime the clock of the deadlines given to {@link #submit}
     * @param observer called for each entry after its writes were completed
     * @param gate which commands may be proposed, asked for each
     * @param alarm has {@link #tick} run
     */
    public WriteBatcher(
            ReplicatedLog log,
            LogClock clock,
            BatchLimits limits,
            ProposeThread propose,
            LongSupplier nanoTime,
            WriteObserver observer,
            FormatGate gate,
            WriteFacts facts,
            Alarm alarm) {
        this.facts = facts;
        this.alarm = alarm;
        this.observer = observer;
        this.gate = gate;
        this.log = log;
        this.clock = clock;
        this.limits = limits;
        this.propose = propose;
        this.nanoTime = nanoTime;
        this.waiting =
                new WaitingWrites(limits.pending().bytesMax(), limits.pending().commandsMax());
        this.pacing = new EntryPacing(limits.pipelining());
        this.window = new InFlightWindow(pacing::inFlightMax);
        this.groupCommitDelay = new GroupCommitDelay(limits.groupCommitDelayMax());
        this.pairs = new PairedWrites(limits.groupCommitDelayMax());
        this.intake = new WriteIntake(limits, gate, waiting);
        this.deadlines = new WriteDeadlines(waiting, window);
        this.idleCommit = new IdleCommitProposer(limits, alarm);
    }

    /**
     * Submits one write. If it cannot be accepted, it is refused immediately on the caller's thread with
     * {@code TOO_LARGE}, {@code OVERLOADED}, {@code UNSUPPORTED_COMMAND} or {@code SHUTTING_DOWN}. A write is also
     * refused as {@code OVERLOADED} if its own client's backlog would delay it for more than a quarter of its timeout.
     *
     * @param deadlineNanos when the caller stops waiting, on this batcher's clock
     */
    public void submit(Command command, long deadlineNanos, WriteReply reply) {
        int keys = command.hasLeaseRevoke()
                ? facts.leaseKeys().applyAsInt(command.getLeaseRevoke().getId())
                : 0;
        PendingWrite write = new PendingWrite(
                command,
                nanoTime.getAsLong(),
                deadlineNanos,
                reply,
                facts.copies().get(),
                keys);
        Optional<Refusal> refusal = closed ? Optional.of(shuttingDown()) : intake.admit(write);
        if (refusal.isPresent()) {
            write.refuse(refusal.get());
            return;
        }
        alarm.by(deadlineNanos);
        wakeUpAfter(pairs.arrived(waiting.pendingCommands(), write.submittedNanos));
        if (window.hasCapacity() && worthAnEntry()) {
            wakeUp(); // Otherwise a settling entry, the end of the delay or the alarm wakes the batcher.
        }
    }

    /**
     * Rechecks the log's status and the waiting writes, after leadership has changed or an in-flight slot has become
     * free.
     */
    public void wakeUp() {
        if (scheduled.compareAndSet(false, true)) {
            try {
                propose.execute(this::run);
            } catch (RejectedExecutionException e) {
                // The executor's owner has shut it down: nothing that waits will ever be proposed.
                shutDown();
            } catch (RuntimeException | Error e) {
                scheduled.set(false); // The next tick tries again.
                throw e;
            }
        }
    }

    /** Expires deadlines and triggers the idle commit. Called by the alarm. */
    public void tick() {
        long now = nanoTime.getAsLong();
        deadlines.pass(now);
        clock.observe(log.status());
        if (!waiting.isEmpty() || idleCommit.isDue(now) || timeToPass.get() != null) {
            wakeUp();
        }
        Earliest due = new Earliest();
        deadlines.addTo(due);
        if (!waiting.isEmpty()) {
            due.add(now + limits.pipelining().after().toNanos());
        }
        idleCommit.addTo(due, now);
        due.set(alarm);
    }

    /** Has an idle leader propose one empty batch soon; a busy one needs none. */
    public void requestIdleCommit() {
        idleCommit.ask(nanoTime.getAsLong());
    }

    /**
     * Has the leader propose a batch soon, an empty one if no writes wait, so that log time passes on every member.
     *
     * @return completes with true when such a batch is applied here, with false if it may not have been
     */
    public CompletableFuture<Boolean> passTime() {
        if (closed) {
            return CompletableFuture.completedFuture(false);
        }
        CompletableFuture<Boolean> passed = new CompletableFuture<>();
        CompletableFuture<Boolean> asked = timeToPass.updateAndGet(already -> already == null ? passed : already);
        wakeUp();
        return asked;
    }

    /** Log time now, if this member is ready to lead: only then does it have a clock of it. */
    public OptionalLong logTimeMs() {
        LogStatus status = log.status();
        return status.leaderReady() ? OptionalLong.of(clock.stamp(status)) : OptionalLong.empty();
    }

    /** Bytes of every write submitted and not settled. */
    public long pendingBytes() {
        return waiting.pendingBytes();
    }

    /** Number of writes submitted and not settled. */
    public int pendingCommands() {
        return waiting.pendingCommands();
    }

    /** Whether a write or an empty batch is waiting or in flight. */
    public boolean hasWork() {
        return pendingCommands() > 0 || timeToPass.get() != null || !window.isIdle();
    }

    /** Refuses all waiting and future writes. Proposed batches still settle, or their deadlines expire. */
    @Override
    public void close() {
        shutDown();
    }

    private void run() {
        scheduled.set(false);
        if (closed) {
            shutDown();
            return;
        }
        if (roundHasEnded) {
            if (!window.isIdle()) {
                return; // Each entry that settles wakes the batcher.
            }
            roundHasEnded = false;
            round++;
        }
        while (!roundHasEnded && window.hasCapacity() && worthAnEntry()) {
            LogStatus status = log.status();
            if (!status.isLeader()) {
                refuseAllWaiting(Refusal.notLeader(status, limits.retryAfter()));
                timePasses(false);
                return;
            }
            if (!status.leaderReady()) {
                // It will be ready soon. The next tick checks again, and deadlines bound the wait.
                alarm.by(nanoTime.getAsLong());
                return;
            }
            boolean holds = facts.holdsWrites().test(status);
            long now = nanoTime.getAsLong();
            BatchLimits.Batch size = limits.batch();
            List<PendingWrite> polled = holds
                    ? waiting.pollRenewals(size.bytesMax(), size.commandsMax(), intake.budget(now))
                    : waiting.poll(size.bytesMax(), size.commandsMax(), intake.budget(now));
            List<PendingWrite> batch = admitted(deadlines.shed(polled, now));
            if (!batch.isEmpty()) {
                propose(status, batch);
            }
            if (holds) {
                alarm.by(now + limits.pipelining().after().toNanos());
                break;
            }
        }
        passTimeIfAsked();
        proposeIdleCommit();
    }

    /** The writes that get their reservation; the others are refused and no longer pending. */
    private List<PendingWrite> admitted(List<PendingWrite> polled) {
        List<PendingWrite> admitted = new ArrayList<>(polled.size());
        for (PendingWrite write : polled) {
            if (write.deferrals > 0) {
                admitted.add(write);
                continue;
            }
            Admission decision = write.lacksResponseMemory()
                    ? new Admission.Refused(
                            Refusal.overloaded("too many responses are pending on this member", 0, limits.retryAfter()))
                    : decide(write.command);
            if (decision instanceof Admission.Granted granted) {
                write.reservation = granted;
                admitted.add(write);
            } else if (decision instanceof Admission.Refused refused) {
                waiting.release(List.of(write));
                write.refuse(refused.refusal());
            }
        }
        return admitted;
    }

    private Admission decide(Command command) {
        try {
            return facts.admission().apply(command);
        } catch (RuntimeException e) {
            // The polled writes are no longer in any queue, so an exception here would leave them without a response.
            LOG.error("The admission check of a write failed", e);
            return new Admission.Refused(Refusal.of(
                    ErrorCode.UNAVAILABLE, "the write was not applied, because its admission check failed: " + e));
        }
    }

    private boolean worthAnEntry() {
        int count = waiting.size();
        if (count == 0 || waiting.isHeldBack()) {
            return false;
        }
        if (waiting.holds(
                Math.min(limits.pipelining().commandsMin(), limits.batch().commandsMax()),
                Math.min(limits.pipelining().bytesMin(), limits.batch().bytesMax()))) {
            return true;
        }
        long now = nanoTime.getAsLong();
        long tooSoon = pacing.intervalNanos() - window.newestAgeNanos(now);
        if (tooSoon > 0) {
            long due = now + tooSoon;
            if (!pacing.isNetworkBound()) {
                alarm.by(due); // The alarm is imprecise, but costs less, and the entry usually settles first.
            } else if (pacedUntilNanos.getAndSet(due) != due) {
                wakeUpAfter(Duration.ofNanos(tooSoon));
            }
            return false;
        }
        return !groupCommitDelay.keepsWaiting(count, now) && !pairs.keepsWaiting(count, now);
    }

    // Writes take precedence and also advance log time, so this uses only the capacity that they leave.
    private void passTimeIfAsked() {
        if (timeToPass.get() == null || !window.hasCapacity()) {
            return;
        }
        LogStatus status = log.status();
        if (status.leaderReady()) {
            propose(status, List.of());
        } else {
            timePasses(false);
        }
    }

    private void timePasses(boolean applied) {
        CompletableFuture<Boolean> asked = timeToPass.getAndSet(null);
        if (asked != null) {
            asked.complete(applied);
        }
    }

    private void propose(LogStatus status, List<PendingWrite> batch) {
        boolean full = !waiting.isEmpty();
        long begun = nanoTime.getAsLong();
        InFlightWindow.Flight flight = window.open(batch, begun);
        WriteDeadlines.setAlarm(batch, alarm); // A tick in between found these writes neither waiting nor in flight.
        CompletableFuture<Boolean> time = timeToPass.getAndSet(null);
        proposed(status, flight).whenComplete((answers, failure) -> {
            long now = nanoTime.getAsLong();
            List<PendingWrite> executed = defer(batch, answers);
            if (!executed.isEmpty()) {
                intake.settled(executed, begun, now, full, pacing.networkNanos());
            }
            settle(flight, executed, answers, failure);
            if (time != null) {
                time.complete(failure == null);
            }
            if (!batch.isEmpty() && failure == null) {
                // After the responses, which need not wait for it.
                pacing.applied(now - begun, log.roundTripNanos());
            }
        });
    }

    /** An exception also settles the entry, which would otherwise occupy its slot in the window permanently. */
    private CompletableFuture<List<byte[]>> proposed(LogStatus status, InFlightWindow.Flight flight) {
        try {
            return log.propose(entry(status, flight.writes), flight.stages);
        } catch (RuntimeException | Error e) {
            LOG.error("An entry could not be proposed", e);
            return CompletableFuture.failedFuture(e);
        }
    }

    private CommandBatch entry(LogStatus status, List<PendingWrite> batch) {
        CommandBatch.Builder entry =
                CommandBatch.newBuilder().setLogTimeMs(clock.stamp(status)).setWallTimeMs(System.currentTimeMillis());
        ClockOffset offset = facts.clockOffset().get();
        if (offset != null) {
            entry.setClockOffset(offset);
        }
        int format = gate.least();
        for (PendingWrite w : batch) {
            entry.addCommands(w.command);
            format = Math.max(format, gate.neededBy(w.command));
        }
        return entry.setFormat(format)
                .setRound(round)
                .setWriterReads(gate.known())
                .setHistoryId(facts.historyId().get())
                .build();
    }

    /** Queues the deferred writes of an entry again, before it leaves the window. Returns the others. */
    private List<PendingWrite> defer(List<PendingWrite> batch, @Nullable List<byte[]> answers) {
        int count = batch.size();
        while (count > 0 && answers != null && answers.size() == batch.size() && Deferral.is(answers.get(count - 1))) {
            count--;
        }
        if (count == batch.size()) {
            return batch;
        }
        roundHasEnded = true;
        waiting.defer(batch.subList(count, batch.size()), batch.subList(0, count));
        WriteDeadlines.setAlarm(batch, alarm);
        return batch.subList(0, count);
    }

    private void settle(
            InFlightWindow.Flight flight,
            List<PendingWrite> executed,
            @Nullable List<byte[]> answers,
            @Nullable Throwable failure) {
        if (!window.close(flight)) {
            return;
        }
        // With their reservations, which a passed deadline does not release: the entry is still applied.
        waiting.release(executed);
        if (!executed.isEmpty()) {
            delayNextEntry(flight, failure);
            complete(executed, answers, flight.writes.size(), failure);
            idleCommit.settled(failure == null, nanoTime.getAsLong());
        }
        observer.settled(flight.settled(nanoTime.getAsLong(), failure == null));
        if (!waiting.isEmpty() || timeToPass.get() != null) {
            wakeUp();
        }
        idleCommit.setAlarm();
    }

    // Call before completing the writes, so that a caller's next write already finds the delay in effect.
    private void delayNextEntry(InFlightWindow.Flight flight, @Nullable Throwable failure) {
        long now = nanoTime.getAsLong();
        // The most that a write can lose by missing an entry, and therefore the most that waiting for it can gain.
        long missed = Math.min(flight.ageNanos(now), pacing.intervalNanos());
        int answered = failure == null && !window.hasWrites() && !roundHasEnded ? flight.writes.size() : 0;
        Duration delay = groupCommitDelay.answered(answered, waiting.size(), missed, now);
        if (failure == null) {
            pairs.settled(missed);
        }
        if (window.hasCapacity()) {
            wakeUpAfter(delay);
        }
    }

    private void wakeUpAfter(Duration delay) {
        if (!delay.isZero()) {
            try {
                propose.after(delay, this::wakeUp);
            } catch (RejectedExecutionException e) {
                shutDown();
            }
        }
    }

    private void complete(
            List<PendingWrite> writes, @Nullable List<byte[]> answers, int commands, @Nullable Throwable failure) {
        if (answers != null && answers.size() == commands) {
            for (int i = 0; i < writes.size(); i++) {
                writes.get(i).answer(answers.get(i));
            }
            return;
        }
        Refusal refusal;
        if (failure != null) {
            refusal = Refusal.ofFailure(failure, log.status(), limits.retryAfter());
        } else {
            LOG.error("An entry of {} commands returned {} responses", commands, answers == null ? 0 : answers.size());
            refusal = Refusal.of(ErrorCode.OUTCOME_UNKNOWN, "the entry was applied, but its responses were lost");
        }
        writes.forEach(w -> w.refuse(refusal));
    }

    private void proposeIdleCommit() {
        if (!idleCommit.isDue(nanoTime.getAsLong()) || !window.isIdle() || !waiting.isEmpty() || closed) {
            return; // An entry with writes requests the idle commit again when it settles.
        }
        idleCommit.given();
        LogStatus status = log.status();
        if (status.leaderReady()) {
            propose(status, List.of());
        }
    }

    private void shutDown() {
        closed = true;
        refuseAllWaiting(shuttingDown());
        timePasses(false);
    }

    private void refuseAllWaiting(Refusal refusal) {
        waiting.removeAll().forEach(w -> w.refuse(refusal));
    }

    private static Refusal shuttingDown() {
        return Refusal.of(ErrorCode.SHUTTING_DOWN, "this member is shutting down");
    }
}
