package io.ratiskv.jepsen.checker;

import io.ratiskv.jepsen.history.Call;

/** Returns the responses of calls that are known to have one. */
final class Responses {
    private Responses() {}

    /** Returns the response of a successful call. */
    static <O> O of(Call<?, O> call) {
        O output = call.output();
        if (output == null) {
            throw new IllegalArgumentException("succeeded without a response: " + call.describe());
        }
        return output;
    }
}
