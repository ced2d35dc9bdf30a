package io.ratiskv.client.internal.local;

import io.ratiskv.client.Bytes;
import io.ratiskv.client.InvalidArgumentException;

/** Recognizes a range that was made from an empty prefix, which usually comes from a setting that is not set. */
public final class EmptyPrefix {
    /** Equals the bounds of all keys, so reads see no difference. Narrowing one side of a range keeps the other. */
    public static final Bytes BOUND = Bytes.of(new byte[] {0});

    private EmptyPrefix() {}

    /** @param verb what the caller would do with the keys */
    @SuppressWarnings("ReferenceEquality") // the identity is the mark
    public static void refuse(Bytes start, Bytes end, String field, String verb) {
        if (start == BOUND || end == BOUND) {
            throw new InvalidArgumentException(
                    field,
                    "the prefix is empty, which would " + verb + " everything; nothing was changed. Pass a prefix, or"
                            + " KeyRange.all() if that is intended");
        }
    }
}
