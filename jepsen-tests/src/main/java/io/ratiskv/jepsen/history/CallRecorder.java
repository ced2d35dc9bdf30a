package io.ratiskv.jepsen.history;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Records the invocations and completions of many threads in one order. A client records the invocation before it sends
 * the request and the completion after it receives the response, so the recorded order agrees with real time.
 *
 * <p>Thread-safe.
 *
 * @param <I> the request type
 * @param <O> the response type
 */
public final class CallRecorder<I, O> {
    private final long beganNanos;
    private final List<OpenCall> calls = new ArrayList<>();
    private int nextEvent;
    private int nextProcess;

    /** Starts a history now. */
    public CallRecorder() {
        this(System.nanoTime());
    }

    /** A history whose times count from this value of {@link System#nanoTime}, as other histories of the same run. */
    public CallRecorder(long beganNanos) {
        this.beganNanos = beganNanos;
    }

    /** A number for a logical client. One whose call ended in {@code INFO} must take a new one. */
    public synchronized int newProcess() {
        return nextProcess++;
    }

    /** Records an invocation. */
    public synchronized OpenCall begin(int process, String function, I input) {
        OpenCall call = new OpenCall(process, function, input, nextEvent++, nanos());
        calls.add(call);
        return call;
    }

    /** Returns the calls so far in invocation order. Calls in flight are {@code INFO} without a completion. */
    public synchronized List<Call<I, O>> calls() {
        return calls.stream().map(OpenCall::call).toList();
    }

    private long nanos() {
        return System.nanoTime() - beganNanos;
    }

    /** A call in flight. It must be completed once. */
    public final class OpenCall {
        private final int process;
        private final String function;
        private final I input;
        private final int invokedAt;
        private final long invokedNanos;
        private @Nullable O output;
        private Completion completion = Completion.INFO;
        private int endedAt = Recorded.NEVER;
        private long endedNanos;
        private String note = "";

        private OpenCall(int process, String function, I input, int invokedAt, long invokedNanos) {
            this.process = process;
            this.function = function;
            this.input = input;
            this.invokedAt = invokedAt;
            this.invokedNanos = invokedNanos;
        }

        /** Records that the call succeeded with this response. */
        public void ok(O answer) {
            end(Completion.OK, answer, "");
        }

        /** It certainly did not happen. */
        public void failed(String why) {
            end(Completion.FAIL, null, why);
        }

        /** Records that the outcome is unknown. */
        public void unknown(String why) {
            end(Completion.INFO, null, why);
        }

        private void end(Completion how, @Nullable O answer, String newNote) {
            synchronized (CallRecorder.this) {
                if (endedAt != Recorded.NEVER) {
                    throw new IllegalStateException("ended twice: " + call().describe());
                }
                completion = how;
                output = answer;
                note = newNote;
                endedAt = nextEvent++;
                endedNanos = nanos();
            }
        }

        private Call<I, O> call() {
            return new Call<>(
                    process, function, input, output, completion, invokedAt, endedAt, invokedNanos, endedNanos, note);
        }
    }
}
