package io.ratiskv.server.live;

import java.util.OptionalLong;
import java.util.function.Supplier;

/** Supplies this member's log time, or empty until the log exists. Thread-safe. */
public final class LogTimeRelay implements Supplier<OptionalLong> {
    private volatile Supplier<OptionalLong> source = OptionalLong::empty;

    public void relayTo(Supplier<OptionalLong> clock) {
        source = clock;
    }

    @Override
    public OptionalLong get() {
        return source.get();
    }
}
