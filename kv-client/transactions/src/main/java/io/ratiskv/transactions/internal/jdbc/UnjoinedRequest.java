package io.ratiskv.transactions.internal.jdbc;

import io.ratiskv.transactions.internal.sql.SqlWrites;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a thread from writing while it handles a request of a transaction that it has not joined. The caller gets no
 * vote and rolls back, so the write would be all that remains.
 */
public final class UnjoinedRequest implements AutoCloseable {
    private static final ThreadLocal<@Nullable UnjoinedRequest> CURRENT = new ThreadLocal<>();

    private final String reason;
    private boolean hasTriedToWrite;

    private UnjoinedRequest(String reason) {
        this.reason = reason;
    }

    /** @param reason the message with which a write fails */
    public static UnjoinedRequest enter(String reason) {
        UnjoinedRequest request = new UnjoinedRequest(reason);
        CURRENT.set(request);
        return request;
    }

    /** Call this when the application handles the transaction's header itself. */
    public static void permitWrites() {
        CURRENT.remove();
    }

    /** Call this before a write. Returns the reason if it must fail. */
    public static Optional<String> refuseWrite() {
        UnjoinedRequest request = CURRENT.get();
        if (request == null) {
            return Optional.empty();
        }
        request.hasTriedToWrite = true;
        return Optional.of(request.reason);
    }

    /** Call this before a request to a service that takes part. Without the header, it would commit on its own. */
    public static void checkCall(boolean hasHeader) {
        if (!hasHeader) {
            refuseWrite().ifPresent(refusal -> {
                throw new IllegalStateException("a call to another service may write, and " + refusal);
            });
        }
    }

    static void check(List<String> sql) throws SQLException {
        if (CURRENT.get() != null && sql.stream().anyMatch(SqlWrites::isWrite)) {
            Optional<String> refusal = refuseWrite();
            if (refusal.isPresent()) {
                throw new SQLException(refusal.get(), "25000");
            }
        }
    }

    public boolean hasTriedToWrite() {
        return hasTriedToWrite;
    }

    @Override
    public void close() {
        CURRENT.remove();
    }
}
