package io.ratiskv.spring.internal.transaction;

import io.ratiskv.spring.KvTransactional;
import org.jspecify.annotations.Nullable;

/** The innermost call of a {@link KvTransactional} method on a thread, which may also be {@code @Transactional}. */
final class RunningMethod implements AutoCloseable {
    private static final ThreadLocal<@Nullable RunningMethod> INNERMOST = new ThreadLocal<>();

    private final String name;
    private final @Nullable RunningMethod outer = INNERMOST.get();
    private boolean isRolledBack;

    private RunningMethod(String name) {
        this.name = name;
    }

    /** @param name the name that Spring gives a local transaction of this method */
    static RunningMethod enter(String name) {
        RunningMethod method = new RunningMethod(name);
        INNERMOST.set(method);
        return method;
    }

    static void rolledBack(String localTransaction) {
        RunningMethod method = INNERMOST.get();
        if (method != null && method.name.equals(localTransaction)) {
            method.isRolledBack = true;
        }
    }

    String name() {
        return name;
    }

    /** Whether the method's own local transaction has been rolled back. */
    boolean isRolledBack() {
        return isRolledBack;
    }

    @Override
    public void close() {
        if (outer == null) {
            INNERMOST.remove();
        } else {
            INNERMOST.set(outer);
        }
    }
}
