package io.ratiskv.jepsen.history;

import io.ratiskv.jepsen.history.Operation.Kind;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Records the register operations of many threads in one order. A client calls {@link #invoke} before it sends the
 * request and completes the invocation after it receives the response, so the recorded order agrees with real time.
 *
 * <p>Thread-safe.
 */
public final class HistoryRecorder {
    private final long beganNanos;
    private final List<Invocation> invocations = new ArrayList<>();
    private int nextEvent;
    private int nextProcess;

    /** Starts a history now. */
    public HistoryRecorder() {
        this(System.nanoTime());
    }

    /** A history whose times count from this value of {@link System#nanoTime}, as other histories of the same run. */
    public HistoryRecorder(long beganNanos) {
        this.beganNanos = beganNanos;
    }

    /** A number for a logical client. One whose call ended in {@code INFO} must take a new one. */
    public synchronized int newProcess() {
        return nextProcess++;
    }

    /** Records the invocation of a read. */
    public Invocation read(int process, String key) {
        return invoke(process, Kind.READ, key, null, 0, null);
    }

    /** Records the invocation of a write. The value must be unique for the key in this history. */
    public Invocation write(int process, String key, String value) {
        return invoke(process, Kind.WRITE, key, value, 0, null);
    }

    /** Records the invocation of a compare-and-set. The value must be unique for the key in this history. */
    public Invocation cas(int process, String key, long expectedRevision, String value) {
        return cas(process, key, expectedRevision, null, value);
    }

    /** As above; {@code expected} is what was written at that revision, null if nothing was. */
    public Invocation cas(int process, String key, long expectedRevision, @Nullable String expected, String value) {
        return invoke(process, Kind.CAS, key, value, expectedRevision, expected);
    }

    private synchronized Invocation invoke(
            int process,
            Kind kind,
            String key,
            @Nullable String value,
            long expectedRevision,
            @Nullable String expected) {
        Invocation invocation =
                new Invocation(process, kind, key, value, expectedRevision, expected, nextEvent++, nanos());
        invocations.add(invocation);
        return invocation;
    }

    /** Returns the calls so far. Calls in flight are {@code INFO}. */
    public synchronized History history() {
        return new History(invocations.stream().map(Invocation::operation).toList());
    }

    private long nanos() {
        return System.nanoTime() - beganNanos;
    }

    /** A call in flight. It must be completed once. */
    public final class Invocation {
        private final int process;
        private final Kind kind;
        private final String key;
        private final long expectedRevision;
        private final @Nullable String expected;
        private final int invokedAt;
        private final long invokedNanos;
        private @Nullable String value;
        private Completion completion = Completion.INFO;
        private long revision;
        private long modRevision;
        private long version = Operation.UNKNOWN;
        private @Nullable String found;
        private int endedAt = Recorded.NEVER;
        private long endedNanos;
        private String note = "";

        private Invocation(
                int process,
                Kind kind,
                String key,
                @Nullable String value,
                long expectedRevision,
                @Nullable String expected,
                int invokedAt,
                long invokedNanos) {
            this.process = process;
            this.kind = kind;
            this.key = key;
            this.value = value;
            this.expectedRevision = expectedRevision;
            this.expected = expected;
            this.invokedAt = invokedAt;
            this.invokedNanos = invokedNanos;
        }

        /** The write happened at this store revision. */
        public void written(long atRevision) {
            end(Completion.OK, value, atRevision, 0, "");
        }

        /** The read saw the store at this revision, and in it the value written at that one (null and 0: no key). */
        public void found(@Nullable String found, long atRevision, long writtenAt) {
            end(Completion.OK, found, atRevision, writtenAt, "");
        }

        /** As above, and the key had been written so often. */
        public void found(@Nullable String found, long atRevision, long writtenAt, long writes) {
            synchronized (HistoryRecorder.this) {
                end(Completion.OK, found, atRevision, writtenAt, "");
                version = writes;
            }
        }

        /**
         * The compare-and-set did not write: at this store revision the key held something else, written at that one
         * (null and 0: no key).
         */
        public void refused(@Nullable String instead, long atRevision, long writtenAt) {
            synchronized (HistoryRecorder.this) {
                end(Completion.FAIL, value, atRevision, writtenAt, "compare");
                found = instead;
            }
        }

        /** It certainly did not happen. */
        public void failed(String why) {
            end(Completion.FAIL, value, 0, 0, why);
        }

        /** Records that the outcome is unknown. */
        public void unknown(String why) {
            end(Completion.INFO, value, 0, 0, why);
        }

        private void end(Completion how, @Nullable String newValue, long atRevision, long writtenAt, String newNote) {
            synchronized (HistoryRecorder.this) {
                if (endedAt != Recorded.NEVER) {
                    throw new IllegalStateException(
                            "ended twice: " + operation().describe());
                }
                completion = how;
                value = newValue;
                revision = atRevision;
                modRevision = writtenAt;
                note = newNote;
                endedAt = nextEvent++;
                endedNanos = nanos();
            }
        }

        private Operation operation() {
            return new Operation(
                    process,
                    kind,
                    key,
                    value,
                    expectedRevision,
                    expected,
                    completion,
                    revision,
                    modRevision,
                    version,
                    found,
                    invokedAt,
                    completion == Completion.INFO ? Recorded.NEVER : endedAt,
                    endedAt,
                    invokedNanos,
                    endedNanos,
                    note);
        }
    }
}
