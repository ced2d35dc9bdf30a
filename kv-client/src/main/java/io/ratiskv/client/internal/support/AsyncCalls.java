package io.ratiskv.client.internal.support;

import io.ratiskv.client.connection.Call;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;

/** Hands results of calls, which end on the network thread, to futures to which callers may chain anything. */
public final class AsyncCalls {
    private AsyncCalls() {}

    public static <T, R> CompletableFuture<R> completeOn(Executor callers, Call<T> call, Function<T, R> answer) {
        return completeOn(callers, call, answer, unwanted -> {});
    }

    /** @param late takes what is answered after the caller has cancelled, or completed, the future */
    public static <T, R> CompletableFuture<R> completeOn(
            Executor callers, CompletableFuture<T> call, Function<T, R> answer, Consumer<T> late) {
        CompletableFuture<R> result = new CompletableFuture<>();
        // Not whenComplete: its own future, which nobody sees, would wrap each failure in another, with a stack.
        call.handleAsync(
                (value, failure) -> {
                    if (failure != null) {
                        result.completeExceptionally(failure);
                    } else if (!result.complete(answer.apply(value))) {
                        late.accept(value);
                    }
                    return result;
                },
                callers);
        return result;
    }
}
