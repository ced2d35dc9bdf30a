package io.ratiskv.cli.undo;

import io.ratiskv.client.Bytes;
import io.ratiskv.client.KeyRange;
import java.util.List;

/**
 * The keys that undo leaves alone although it could write them.
 *
 * @param protectedRanges the ranges for which the user has no fencing token
 * @param libraryKeys whether to leave out the keys of transactions, sagas, table sync and kvctl itself
 */
public record Exclusions(List<KeyRange> protectedRanges, boolean libraryKeys) {
    /** These keys describe the state of other systems, which undo does not rewind. */
    private static final List<Bytes> LIBRARY_PREFIXES =
            List.of(Bytes.of("tx/"), Bytes.of("tx-"), Bytes.of("sync/"), Bytes.of("_kvctl/"));

    /** Returns the step, or one that skips its key. */
    Step filter(Step step) {
        Bytes key = step.key();
        if (libraryKeys && LIBRARY_PREFIXES.stream().anyMatch(key::startsWith)) {
            return Step.of(key, Verdict.LIBRARY, step.revision());
        }
        if (protectedRanges.stream().anyMatch(range -> range.contains(key))) {
            return Step.of(key, Verdict.PROTECTED, step.revision());
        }
        return step;
    }
}
