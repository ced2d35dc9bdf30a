package io.ratiskv.client.internal.cluster;

import io.ratiskv.client.KvException;
import io.ratiskv.client.OutcomeUnknownException;
import io.ratiskv.client.UnavailableException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Waits for calls on behalf of the blocking API, and rethrows their failures on the caller's thread. */
public final class BlockingCalls {
    /** Enough for a healthy cluster to respond, and short enough not to hold up a shutdown. */
    private static final long INTERRUPTED_WAIT_MILLIS = 500;

    private BlockingCalls() {}

    /**
     * Waits for the result of a call. No timeout is needed, because the call ends at its deadline. An interrupt ends it
     * immediately, with the outcome known at that point.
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
                    if (interrupted) {
                        Thread.currentThread().interrupt();
                    }
                    throw withInterrupt(forCaller(e.getCause()));
                }
            }
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Like {@link #await}, but a thread that is already interrupted waits briefly, so that its retries do not spin. */
    public static <T> T awaitAfterInterrupt(Call<T> call) {
        if (Thread.currentThread().isInterrupted()) {
            call.handle((value, failure) -> true)
                    .completeOnTimeout(false, INTERRUPTED_WAIT_MILLIS, TimeUnit.MILLISECONDS)
                    .join();
        }
        return await(call);
    }

    /** Like {@link #await}, but after an interrupt the call continues and {@code late} receives its result. */
    public static <T> T awaitOrElse(Call<T> call, Consumer<T> late) {
        try {
            return call.get();
        } catch (InterruptedException e) {
            call.thenAccept(late);
            Thread.currentThread().interrupt();
            throw withInterrupt(new UnavailableException(
                    "interrupted; if the lease is still granted, the client revokes it", List.of(), null));
        } catch (ExecutionException e) {
            throw forCaller(e.getCause());
        }
    }

    /**
     * Like {@link #await}, for calls whose result is not needed. An interrupt ends the wait, and the call continues.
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

    /** Waits for a series of steps that have no common deadline. An interrupt cancels the series and throws. */
    public static boolean awaitSteps(CompletableFuture<Boolean> steps) {
        try {
            return steps.get();
        } catch (InterruptedException e) {
            steps.cancel(false);
            Thread.currentThread().interrupt();
            KvException interrupted = new UnavailableException("interrupted", List.of(), null);
            interrupted.initCause(e);
            throw interrupted.ofUnfinishedChange();
        } catch (ExecutionException e) {
            if (e.getCause() instanceof RuntimeException own && !(own instanceof KvException)) {
                throw own; // Thrown by the caller's own listener.
            }
            throw forCaller(e.getCause());
        }
    }

    /** If this thread is interrupted, names that as the cause of an exception with which aborted calls end. */
    public static RuntimeException withInterrupt(RuntimeException failure) {
        if (Thread.currentThread().isInterrupted()
                && (failure.getClass() == UnavailableException.class || failure instanceof OutcomeUnknownException)) {
            // Several calls may share one exception.
            synchronized (failure) {
                if (failure.getCause() == null) {
                    failure.initCause(new InterruptedException("the calling thread was interrupted"));
                }
            }
        }
        return failure;
    }

    public static RuntimeException forCaller(@Nullable Throwable cause) {
        if (cause instanceof KvException failure) {
            // The stack of the network thread, which created it, is of no use to the caller.
            failure.setStackTrace(new Throwable().getStackTrace());
            return failure;
        }
        return new IllegalStateException("internal error in the client", cause);
    }
}
