package io.ratiskv.client;

import static java.util.Objects.requireNonNull;

import io.ratiskv.client.internal.local.EmptyPrefix;

/** Implements {@link Delete}, which is an interface so that its factories cannot be called on an instance. */
record DeleteValue(KeyRange range, boolean wantsPrevious) implements Delete {
    DeleteValue {
        requireNonNull(range, "range");
        EmptyPrefix.refuse(range.start(), range.end(), "delete.prefix", "delete");
    }
}
