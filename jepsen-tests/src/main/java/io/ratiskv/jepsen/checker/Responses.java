package io.ratiskv.jepsen.checker;

import io.ratiskv.jepsen.history.Call;

/** Returns the responses of calls that are known to have one. */
final class Responses {
    private Responses() {}

    /** The answer of a call that ended well. */
    static <O> O of(Call<?, O> call) {
        O output = call.output();
        if (output == null) {
            throw new IllegalArgumentException("succeeded without a response: " + call.describe());
        }
        return output;
    }
}
