package io.ratiskv.sync.internal.state;

import io.ratiskv.sync.JobStatus.Remedy;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads the name of a remedy in a stored report or marker. */
public final class StoredRemedy {
    private StoredRemedy() {}

    /** Returns {@link Remedy#NONE} if the field is missing, or a later release has added the remedy. */
    public static Remedy decode(@Nullable Object field) {
        return Stream.of(Remedy.values())
                .filter(known -> known.name().equals(field))
                .findAny()
                .orElse(Remedy.NONE);
    }
}
