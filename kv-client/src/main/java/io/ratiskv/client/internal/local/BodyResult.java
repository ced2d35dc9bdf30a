package io.ratiskv.client.internal.local;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** Interprets a future that the body of a transaction has returned, and further futures that are its value. */
public final class BodyResult {
    /** A future can be its own value. */
    private static final int NESTING_MAX = 16;

    private BodyResult() {}

    /** Returns the outermost future that is unfinished or has failed; null if there is none. */
    static @Nullable Future<?> firstUnsuccessful(@Nullable Object result) {
        Object value = result;
        for (int depth = 0; depth < NESTING_MAX; depth++) {
            // A minimal stage refuses the methods of Future.
            Object next = value instanceof CompletionStage<?> stage ? stage.toCompletableFuture() : value;
            if (!(next instanceof Future<?> future)) {
                return null;
            }
            if (future.state() != Future.State.SUCCESS) {
                return future;
            }
            value = future.resultNow();
        }
        return null;
    }

    /** Waits until the result has succeeded or failed. Returns false on a timeout or an interrupt. */
    public static boolean await(@Nullable Object result, Duration timeout) {
        long endNanos = System.nanoTime() + timeout.toNanos();
        try {
            for (Future<?> open = firstUnsuccessful(result); open != null; open = firstUnsuccessful(result)) {
                open.get(endNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
            }
            return true;
        } catch (ExecutionException | CancellationException leftToTheCaller) {
            return true;
        } catch (TimeoutException late) {
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /** Returns the exception of a result that is a future and has failed or was cancelled. Does not wait. */
    public static Optional<Throwable> failure(@Nullable Object result) {
        Future<?> future = firstUnsuccessful(result);
        if (future == null || !future.isDone()) {
            return Optional.empty();
        }
        try {
            future.get();
        } catch (ExecutionException e) {
            return Optional.of(e.getCause() == null ? e : e.getCause());
        } catch (CancellationException e) {
            return Optional.of(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Optional.of(e);
        }
        return Optional.empty();
    }

    public static RuntimeException unchecked(Throwable failure) {
        return failure instanceof RuntimeException unchecked ? unchecked : new CompletionException(failure);
    }
}
