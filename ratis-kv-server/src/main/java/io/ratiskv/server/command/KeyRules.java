package io.ratiskv.server.command;

import com.google.protobuf.ByteString;
import io.ratiskv.protocol.Error;
import org.jspecify.annotations.Nullable;

/**
 * Validates keys and key ranges, for all kinds of requests.
 *
 * @param keyBytesMax the longest key, in bytes
 */
record KeyRules(int keyBytesMax) {
    /**
     * What is wrong with a key ({@code rangeEnd} empty) or a range of keys; fields are {@code key} and
     * {@code range_end}.
     */
    @Nullable
    Error interval(ByteString key, ByteString rangeEnd) {
        Error problem = key(key);
        if (problem != null || rangeEnd.isEmpty()) {
            return problem;
        }
        if (rangeEnd.size() > keyBytesMax + 1) { // the key that follows the longest one is one byte longer
            return Problem.tooLarge("range_end", "bytes", keyBytesMax + 1, rangeEnd.size());
        }
        boolean open = rangeEnd.size() == 1 && rangeEnd.byteAt(0) == 0;
        boolean inverted = ByteString.unsignedLexicographicalComparator().compare(rangeEnd, key) <= 0;
        return inverted && !open ? Problem.invalid("range_end", "is not after the key: the range is empty") : null;
    }

    @Nullable
    Error key(ByteString key) {
        if (key.isEmpty()) {
            return Problem.invalid("key", "is empty");
        }
        return key.size() > keyBytesMax ? Problem.tooLarge("key", "bytes", keyBytesMax, key.size()) : null;
    }
}
