package io.ratiskv.client.internal.support;

import io.ratiskv.client.KvException;
import io.ratiskv.client.UnavailableException;
import io.ratiskv.client.connection.Call;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Waiting for calls. */
public final class BlockingCalls {

    private BlockingCalls() {}

    /**
     * What the call answers. The call ends by itself at its deadline, so no time is given here; an interrupt makes it
     * end at once, with what is known by then.
     */
    public static <T> T await(Call<T> call) {
        boolean interrupted = false;
        try {
            while (true) {
                try {
                    return call.get();
                } catch (InterruptedException e) {
                    interrupted = true;
                    call.giveUp();
                } catch (ExecutionException e) {
                    throw forCaller(e.getCause());
                }
            }
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** As {@link #await}; but if the caller is interrupted the call goes on, and {@code late} gets what it answers. */
    public static <T> T awaitOrElse(Call<T> call, Consumer<T> late) {
        try {
            return call.get();
        } catch (InterruptedException e) {
            call.thenAccept(late);
            Thread.currentThread().interrupt();
            throw new UnavailableException("interrupted; what is granted yet is given back", List.of(), null);
        } catch (ExecutionException e) {
            throw forCaller(e.getCause());
        }
    }

    /**
     * As {@link #await}, for calls whose result nobody needs: an interrupted caller waits no longer, and the call
     * continues.
     */
    public static void awaitUnlessInterrupted(CompletableFuture<?> call) {
        try {
            call.get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException e) {
            throw forCaller(e.getCause());
        }
    }

    /**
     * The result of steps that have no common deadline; an interrupted caller waits no longer, and gets an exception.
     */
    public static boolean awaitSteps(CompletableFuture<Boolean> steps) {
        try {
            return steps.get();
        } catch (InterruptedException e) {
            steps.cancel(false);
            Thread.currentThread().interrupt();
            throw new UnavailableException("interrupted; what was begun goes on", List.of(), null);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof RuntimeException own && !(own instanceof KvException)) {
                throw own; // Of the caller's own listener.
            }
            throw forCaller(e.getCause());
        }
    }

    public static RuntimeException forCaller(@Nullable Throwable cause) {
        if (cause instanceof KvException failure) {
            // Made on the network thread, whose stack is of no use to the caller.
            failure.setStackTrace(new Throwable().getStackTrace());
            return failure;
        }
        return new IllegalStateException("the client is at fault", cause);
    }
}
