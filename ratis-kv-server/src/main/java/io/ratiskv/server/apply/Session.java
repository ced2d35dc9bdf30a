package io.ratiskv.server.apply;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Records which of one client's writes have been executed, and their responses. An incarnation owns the sequences from
 * its first one up to the next incarnation's first one, so a late write of an older incarnation is never mistaken for a
 * new one.
 */
final class Session {
    /** The maximum number of stored responses. It is a count and not a distance, because sequences may be skipped. */
    static final int WINDOW = 4_096;

    /** The bytes of stored responses at which further writes are refused. One more response may exceed it. */
    static final long ANSWER_BYTES_MAX = 4 * 1024 * 1024;

    /** The number of past incarnations remembered, so that their late requests are distinguished from new clients. */
    static final int PAST_MAX = 8;

    /** What is to become of a write. */
    enum Verdict {
        EXECUTE,
        /** It was executed, and its response is stored. */
        KNOWN,
        /** Was never executed and never will be. */
        FENCED,
        /** It may have been executed; the response is no longer stored. */
        DISCARDED,
        /** It cannot be executed now, but may be retried. */
        WINDOW_FULL
    }

    /** @param endSequence first sequence that was no longer its own */
    record Past(long incarnation, long instance, long endSequence) {}

    final long id;
    final String identity;
    /** The user who opened it; 0 if it has no owner, so that any user may use it. Changed only by the table. */
    long owner;

    long incarnation;
    long instance;
    long firstSequence;
    long highestSequence;
    long confirmedBelow;
    long retentionMillis;
    long lastUsedMillis;
    final Deque<Past> past = new ArrayDeque<>();
    final SequenceRanges neverExecuted = new SequenceRanges();

    /** Differs from the row on disk. */
    boolean touched;
    /** The deadline under which it is queued in {@link Deadlines}. */
    long queuedDeadline;

    final ResponseChunks chunks = new ResponseChunks();
    private final NavigableMap<Long, StoredResponse> answers = new TreeMap<>();
    private long answerBytes;

    Session(long id, String identity) {
        this.id = id;
        this.identity = identity;
    }

    /** Opens the session for its first incarnation. */
    void begin(long firstInstance) {
        incarnation = 1;
        instance = firstInstance;
        firstSequence = 1;
        confirmedBelow = 1;
    }

    /**
     * A new instance of the client takes over. Writes of the old one that have not been executed by now never will be.
     */
    void takeOver(long newInstance) {
        long next = nextSequence();
        past.addLast(new Past(incarnation, instance, next));
        if (past.size() > PAST_MAX) {
            past.removeFirst();
        }
        // The sequences that older incarnations never had executed were recorded when they ended.
        long gap = Math.max(confirmedBelow, firstSequence);
        for (long sequence : answers.tailMap(gap).keySet()) {
            neverExecuted.add(gap, sequence);
            gap = sequence + 1;
        }
        neverExecuted.add(gap, next);
        incarnation++;
        instance = newInstance;
        firstSequence = next;
    }

    boolean isPastInstance(long candidate) {
        return past.stream().anyMatch(p -> p.instance() == candidate);
    }

    Verdict classify(long byIncarnation, long sequence) {
        StoredResponse kept = answers.get(sequence);
        if (kept != null) {
            return kept.incarnation() <= byIncarnation ? Verdict.KNOWN : Verdict.FENCED;
        }
        if (sequence < confirmedBelow) {
            boolean never = neverExecuted.contains(sequence) || sequence >= endOf(byIncarnation);
            return never ? Verdict.FENCED : Verdict.DISCARDED;
        }
        if (byIncarnation < incarnation || sequence < firstSequence) {
            return Verdict.FENCED;
        }
        boolean full = answers.size() >= WINDOW || answerBytes >= ANSWER_BYTES_MAX;
        return full ? Verdict.WINDOW_FULL : Verdict.EXECUTE;
    }

    /** Drops the responses below this sequence, which the client has received. Returns the bytes freed. */
    long confirm(long below) {
        long before = answerBytes;
        while (!answers.isEmpty() && answers.firstKey() < below) {
            StoredResponse dropped = answers.pollFirstEntry().getValue();
            answerBytes -= dropped.length();
            chunks.dropped(dropped);
        }
        confirmedBelow = Math.max(confirmedBelow, below);
        return before - answerBytes;
    }

    void keep(StoredResponse answer) {
        answers.put(answer.sequence(), answer);
        answerBytes += answer.length();
        highestSequence = Math.max(highestSequence, answer.sequence());
        chunks.kept(answer);
    }

    @Nullable
    StoredResponse answerTo(long sequence) {
        return answers.get(sequence);
    }

    /** Ascending. */
    Collection<StoredResponse> answers() {
        return answers.values();
    }

    List<Long> unconfirmed() {
        return new ArrayList<>(answers.keySet());
    }

    long answerBytes() {
        return answerBytes;
    }

    /** First sequence that was neither executed nor confirmed. */
    long nextSequence() {
        return Math.max(highestSequence + 1, confirmedBelow);
    }

    long deadline() {
        long end = lastUsedMillis + retentionMillis;
        return end < lastUsedMillis ? Long.MAX_VALUE : end;
    }

    /** Unknown for very old incarnations, for which nothing can be ruled out. */
    private long endOf(long byIncarnation) {
        for (Past p : past) {
            if (p.incarnation() == byIncarnation) {
                return p.endSequence();
            }
        }
        return Long.MAX_VALUE;
    }
}
