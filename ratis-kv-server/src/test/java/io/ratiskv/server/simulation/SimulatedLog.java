package io.ratiskv.server.simulation;

import io.ratiskv.server.command.CommandBatch;
import io.ratiskv.server.command.LogPosition;
import io.ratiskv.server.consensus.Leadership;
import io.ratiskv.server.consensus.LogStatus;
import io.ratiskv.server.consensus.NotAppendedException;
import io.ratiskv.server.consensus.NotAppendedException.Reason;
import io.ratiskv.server.consensus.OutcomeUnknownException;
import io.ratiskv.server.consensus.ReplicatedLog;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** One member's view of a {@link SimulatedGroup}. */
final class SimulatedLog implements ReplicatedLog, Leadership {
    private static final Duration APPLY_MAX = Duration.ofMillis(5);
    private static final Duration TELL_MAX = Duration.ofMillis(5);
    private static final Duration NOTICE_MAX = Duration.ofMillis(1_500);

    private final String id;
    private final SimulatedTime time;
    private final SimulatedGroup group;
    private final Replica replica;
    private final LongConsumer applied;
    // Proposed here and not yet answered, in order.
    private final Map<Long, CompletableFuture<List<byte[]>>> pending = new LinkedHashMap<>();
    private long term;
    private @Nullable SimulatedLog leader;
    private long appliedIndex;
    private long readyTerm = -1;
    private long knownCommit;
    private boolean cut;
    private boolean candidate;
    private boolean applying;

    /** @param applied gets the index after each apply */
    SimulatedLog(String id, SimulatedTime time, SimulatedGroup group, Replica replica, LongConsumer applied) {
        this.id = id;
        this.time = time;
        this.group = group;
        this.replica = replica;
        this.applied = applied;
    }

    String id() {
        return id;
    }

    long term() {
        return term;
    }

    boolean isCut() {
        return cut;
    }

    boolean leads() {
        return leader == this;
    }

    long appliedIndex() {
        return appliedIndex;
    }

    Replica replica() {
        return replica;
    }

    /** Cuts this member off from the others until it is healed. It may notice that, and forget its leader. */
    void cut() {
        cut = true;
        time.soon(NOTICE_MAX, () -> {
            if (cut) {
                // A leader steps down within its term.
                candidate = !leads();
                leader = null;
                giveUp();
            }
        });
    }

    void heal() {
        cut = false;
        hear(group.leader());
        applySoon();
    }

    /** Receives a heartbeat, if that member leads this member's term. */
    void hear(SimulatedLog other) {
        if (!cut && other.leads() && other.term == term) {
            leader = other;
            candidate = false;
            applySoon();
        }
    }

    /**
     * Adopts a newer term. A leader of an older term fails its proposals in flight, even those that may commit.
     *
     * @param elected null for a voter, which learns the result only from the first heartbeat
     */
    void learn(long newTerm, @Nullable SimulatedLog elected) {
        term = newTerm;
        leader = elected;
        candidate = false;
        // This holds even after a re-election: its entries may survive, but their outcome is unknown to the callers.
        giveUp();
        applySoon();
    }

    private void giveUp() {
        List<CompletableFuture<List<byte[]>>> lost = new ArrayList<>(pending.values());
        pending.clear();
        lost.forEach(f ->
                time.soon(TELL_MAX, () -> f.completeExceptionally(new OutcomeUnknownException("leadership was lost"))));
    }

    @Override
    public CompletableFuture<List<byte[]>> propose(CommandBatch batch) {
        CompletableFuture<List<byte[]>> outcome = new CompletableFuture<>();
        if (leader != this) {
            fail(outcome, new NotAppendedException(Reason.NOT_LEADER, "not the leader"));
        } else if (readyTerm != term || time.chance(0.01)) {
            // Ratis also refuses entries while it transfers the leadership.
            fail(outcome, new NotAppendedException(Reason.UNAVAILABLE, "not ready"));
        } else if (time.chance(0.03)) {
            fail(outcome, new NotAppendedException(Reason.OVERLOADED, "queue full"));
        } else if (group.leader() != this) {
            // A lost leader that does not know yet appends to a log that nobody will ever see.
            pending.put(-1L - pending.size() - batch.getSerializedSize() * 1_000L, outcome);
        } else {
            pending.put(group.append(this, batch).number(), outcome);
        }
        return outcome;
    }

    private void fail(CompletableFuture<List<byte[]>> outcome, RuntimeException failure) {
        if (time.chance(0.5)) {
            outcome.completeExceptionally(failure);
        } else {
            time.soon(TELL_MAX, () -> outcome.completeExceptionally(failure));
        }
    }

    void applySoon() {
        long committed = group.committedIndex();
        // A leader, and so its followers, knows nothing new to be committed until an entry of its own term is.
        if (!cut
                && leader != null
                && committed > 0
                && group.committed(committed).term() == term) {
            knownCommit = committed;
        }
        if (applying || !hasNext()) {
            return;
        }
        applying = true;
        time.soon(leader == this ? Duration.ofMillis(1) : APPLY_MAX, () -> {
            applying = false;
            if (hasNext()) {
                applyNext();
            }
            applySoon();
        });
    }

    private boolean hasNext() {
        return appliedIndex < knownCommit;
    }

    private void applyNext() {
        appliedIndex++;
        SimulatedGroup.Entry entry = group.committed(appliedIndex);
        boolean ofRaft = entry.batch().getLogTimeMs() < 0;
        List<byte[]> answers =
                ofRaft ? nothing(entry.term()) : replica.apply(entry.term(), appliedIndex, entry.batch());
        if (ofRaft && leader == this && entry.term() == term) {
            readyTerm = term;
        }
        applied.accept(appliedIndex);
        CompletableFuture<List<byte[]>> outcome = entry.proposer() == this ? pending.remove(entry.number()) : null;
        if (outcome != null) {
            if (time.chance(0.7)) {
                outcome.complete(answers);
            } else {
                time.soon(TELL_MAX, () -> outcome.complete(answers));
            }
        }
    }

    private List<byte[]> nothing(long ofTerm) {
        replica.applyNothing(ofTerm, appliedIndex);
        return List.of();
    }

    /** Short enough for the batcher to alternate between overlapping its entries and not doing so. */
    @Override
    public long roundTripNanos() {
        return Duration.ofMillis(1).toNanos();
    }

    @Override
    public LogStatus status() {
        boolean leads = leads();
        SimulatedLog known = leader;
        return new LogStatus(
                leads ? LogStatus.Role.LEADER : candidate ? LogStatus.Role.CANDIDATE : LogStatus.Role.FOLLOWER,
                term,
                leads && readyTerm == term,
                known == null ? null : known.id,
                known == null ? null : known.id,
                knownCommit,
                appliedIndex);
    }

    @Override
    public LogPosition lastEntry() {
        throw new UnsupportedOperationException("the simulation does not know which member has an uncommitted entry");
    }

    @Override
    public Voters voters() {
        return new Voters(
                id, group.logs().stream().map(l -> new Peer(l.id, l.id)).toList(), List.of());
    }
}
