package io.ratiskv.client;

import static java.util.Objects.requireNonNull;

/** Implements {@link KeyRange}, which is an interface so that its factories cannot be called on an instance. */
record KeyRangeValue(Bytes start, Bytes end) implements KeyRange {
    static final Bytes TO_THE_LAST = Bytes.of(new byte[] {0});

    KeyRangeValue {
        requireNonNull(start, "start");
        requireNonNull(end, "end");
    }

    @Override
    public String toString() {
        return "KeyRange[start=" + start + ", end=" + end + "]";
    }
}
