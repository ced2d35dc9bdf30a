package io.ratiskv.client.internal.support;

import java.lang.System.Logger.Level;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Logs calls that miss their transaction: those after its end and, once for each body in the application, those that go
 * through the client instead.
 */
public final class TransactionThread {
    /** The class of the body that the thread is running. */
    private static final ThreadLocal<@Nullable Class<?>> BODY = new ThreadLocal<>();

    private static final ClassValue<AtomicBoolean> WARNED = new ClassValue<>() {
        @Override
        protected AtomicBoolean computeValue(Class<?> body) {
            return new AtomicBoolean();
        }
    };

    private TransactionThread() {}

    /** @param body null for the transaction's own calls */
    public static <T extends @Nullable Object> T run(@Nullable Class<?> body, Supplier<T> work) {
        Class<?> outer = BODY.get();
        BODY.set(body);
        try {
            return work.get();
        } finally {
            BODY.set(outer);
        }
    }

    /** Called for every read or write of keys, on the caller's thread. */
    public static void called() {
        Class<?> body = BODY.get();
        if (body != null && WARNED.get(body).compareAndSet(false, true)) {
            ClientLog.LOG.log(
                    Level.WARNING,
                    "The body of a transaction uses the client directly. That call is not part of the transaction: a"
                            + " read detects no conflict, and a write is applied at once, and again in each attempt."
                            + " Use the body's Transaction, or bind a typed view to it with in(tx).",
                    new Throwable("the call outside the transaction"));
        }
    }

    /** Logs and returns the refusal of a call, whose exception may otherwise end in a future that is never read. */
    public static IllegalStateException lateCall(String message) {
        IllegalStateException refusal = new IllegalStateException(message);
        ClientLog.LOG.log(
                Level.ERROR,
                "A transaction was used after its end, and may have committed without this work. Its body must wait"
                        + " for all its futures and threads, or return them to transactAwaiting or consumeAsync.",
                refusal);
        return refusal;
    }
}
