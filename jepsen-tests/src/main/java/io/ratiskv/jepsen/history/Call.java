package io.ratiskv.jepsen.history;

import org.jspecify.annotations.Nullable;

/**
 * One call of one client, from before its request was sent until after its response arrived.
 *
 * @param process the logical client
 * @param function a short name of the operation
 * @param input the request
 * @param output the response; null unless the completion is {@code OK}
 * @param completion the outcome that the client reported
 * @param invokedAt the position of the invocation among all events of the history
 * @param endedAt the position of the completion, also for {@code INFO}; {@link #NEVER} if the call was in flight when
 *     the history ended
 * @param invokedNanos the time of the invocation, from the start of the history
 * @param endedNanos the time of the completion, from the start of the history
 * @param note the error message, or empty
 * @param <I> the request type; reports show its {@code toString}
 * @param <O> the response type; reports show its {@code toString}
 */
public record Call<I, O>(
        int process,
        String function,
        I input,
        @Nullable O output,
        Completion completion,
        int invokedAt,
        int endedAt,
        long invokedNanos,
        long endedNanos,
        String note)
        implements Recorded {

    @Override
    public String describe() {
        return "process " + process + ": " + function + " " + input + (ok() ? " -> " + output : "") + ", " + completion
                + ", events " + invokedAt + ".." + (endedAt == NEVER ? "" : endedAt)
                + (note.isEmpty() ? "" : " (" + note + ")");
    }
}
