package io.ratiskv.server.transport;

import java.util.concurrent.atomic.AtomicLong;

/** A byte limit that all connections share. Thread-safe. */
public final class ByteBudget {
    private final long bytesMax;
    private final AtomicLong held = new AtomicLong();

    public ByteBudget(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    long bytesMax() {
        return bytesMax;
    }

    /** Reserves the bytes and returns true, or reserves nothing if too few are available. */
    boolean reserve(int bytes) {
        if (held.addAndGet(bytes) > bytesMax) {
            held.addAndGet(-bytes);
            return false;
        }
        return true;
    }

    /** Reserves the bytes even if that exceeds the limit. */
    void hold(int bytes) {
        held.addAndGet(bytes);
    }

    /** Releases reserved bytes. */
    void release(long bytes) {
        held.addAndGet(-bytes);
    }

    /** Returns whether less than a quarter is available. */
    boolean isLow() {
        return held.get() > bytesMax / 4 * 3;
    }

    long held() {
        return held.get();
    }
}
