package io.ratiskv.cli.undo;

import io.ratiskv.client.Bytes;

/**
 * The decision on one key.
 *
 * @param revision the revision that is undone, or the later one because of which the key is skipped; 0 for none
 * @param value the value to restore; empty for all other verdicts
 */
public record Step(Bytes key, Verdict verdict, long revision, Bytes value) {
    static Step of(Bytes key, Verdict verdict, long revision) {
        return new Step(key, verdict, revision, Bytes.EMPTY);
    }
}
