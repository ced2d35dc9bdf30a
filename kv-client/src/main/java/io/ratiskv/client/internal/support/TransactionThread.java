package io.ratiskv.client.internal.support;

import java.lang.System.Logger.Level;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Refuses calls that miss their transaction: those that go through its client instead, and those after its end. */
public final class TransactionThread {
    /** The clients whose transaction bodies the thread is running. */
    private static final ScopedValue<List<Object>> CLIENTS = ScopedValue.newInstance();

    private TransactionThread() {}

    /** Runs the body of a transaction of this client. */
    public static <T extends @Nullable Object> T inside(Object client, Supplier<T> body) {
        return with(Stream.concat(clients().stream(), Stream.of(client)).toList(), body);
    }

    /** Makes calls of the library itself, which are independent of any transaction on this thread. */
    public static <T extends @Nullable Object> T outside(Supplier<T> calls) {
        return with(List.of(), calls);
    }

    /** Returns an executor that runs a task at once, on any thread, as part of what this thread is running now. */
    public static Executor current() {
        List<Object> clients = clients();
        return task -> ScopedValue.where(CLIENTS, clients).run(task);
    }

    public static boolean isInside() {
        return !clients().isEmpty();
    }

    /** Is called on the caller's thread, before each write, read of keys and transaction. */
    public static void refuseInside(Object client) {
        if (clients().contains(client) && !isOtherTask()) {
            throw new IllegalStateException("the call is refused and has changed nothing, because the function of a"
                    + " transaction has made it on the client: a read would detect no conflict, and a write would"
                    + " survive a rollback and repeat in each attempt. Use the function's Transaction, as in tx.get,"
                    + " tx.put and tx.send, bind a view or template with in(tx), or make the call before or after the"
                    + " transaction");
        }
    }

    /** Logs and returns the refusal of a call, whose exception may otherwise end in a future that is never read. */
    public static IllegalStateException lateCall(String message) {
        IllegalStateException refusal = new IllegalStateException(message);
        ClientLog.LOG.log(
                Level.ERROR,
                "A transaction was used after its end, and may have committed without this work. Its body must wait"
                        + " for the threads that use it, or return a future that completes after them.",
                refusal);
        return refusal;
    }

    /** While a body joins a future on a worker of a fork-join pool, that thread runs other tasks on the same stack. */
    private static boolean isOtherTask() {
        return StackWalker.getInstance()
                .walk(frames -> frames.takeWhile(frame -> !frame.getClassName().startsWith(ScopedValue.class.getName()))
                        .anyMatch(frame -> frame.getMethodName().equals("helpAsyncBlocker")));
    }

    private static List<Object> clients() {
        return CLIENTS.orElse(List.of());
    }

    private static <T extends @Nullable Object> T with(List<Object> clients, Supplier<T> work) {
        return clients.isEmpty() && !isInside()
                ? work.get()
                : ScopedValue.where(CLIENTS, clients).call(work::get);
    }
}
