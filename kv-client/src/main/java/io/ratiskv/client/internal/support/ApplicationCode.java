package io.ratiskv.client.internal.support;

import java.lang.System.Logger.Level;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Calls application code whose failure must not unwind a library's own work. It handles every {@link Throwable},
 * because Kotlin, Scala and Lombok throw checked exceptions from any method.
 *
 * <p>Code whose exception belongs to the caller, such as a codec or the body of a transaction, is called directly.
 */
public final class ApplicationCode {
    private ApplicationCode() {}

    /** Application code without a result. */
    public interface Action {
        void run() throws Exception;
    }

    /** Replaces an exception with a result, or with another exception. */
    public interface Recovery<T extends @Nullable Object, E extends Exception> {
        T apply(Throwable failure) throws E;
    }

    /** Returns the result of the code, or what {@code onFailure} makes of its exception. */
    public static <T extends @Nullable Object, E extends Exception> T call(Callable<T> code, Recovery<T, E> onFailure)
            throws E {
        try {
            return code.call();
        } catch (Throwable failure) {
            return onFailure.apply(failure);
        }
    }

    /** Returns whether the code has returned normally. Otherwise {@code onFailure} has received its exception. */
    public static boolean run(Action code, Consumer<Throwable> onFailure) {
        try {
            code.run();
            return true;
        } catch (Throwable failure) {
            onFailure.accept(failure);
            return false;
        }
    }

    /** Passes a failure to the thread's uncaught exception handler, which is application code too. */
    public static void reportUncaught(Throwable failure) {
        Thread thread = Thread.currentThread();
        run(
                () -> thread.getUncaughtExceptionHandler().uncaughtException(thread, failure),
                again -> ClientLog.LOG.log(Level.ERROR, "the uncaught exception handler has failed", again));
    }

    /** Returns a handler for code that may fail on every call. It logs only the first failure as a warning. */
    public static Consumer<Throwable> warningOnce(String code) {
        AtomicBoolean hasWarned = new AtomicBoolean();
        return failure -> ClientLog.LOG.log(
                hasWarned.getAndSet(true) ? Level.DEBUG : Level.WARNING,
                code + " has failed; further failures are logged at the level DEBUG",
                failure);
    }

    /** Returns the result of the code; empty if that is null, or once {@code onFailure} has received its exception. */
    public static <T> Optional<T> attempt(Supplier<? extends @Nullable T> code, Consumer<Throwable> onFailure) {
        return call(() -> Optional.<T>ofNullable(code.get()), failure -> {
            onFailure.accept(failure);
            return Optional.empty();
        });
    }
}
