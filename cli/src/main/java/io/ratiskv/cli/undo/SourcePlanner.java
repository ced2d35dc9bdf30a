package io.ratiskv.cli.undo;

import io.ratiskv.client.KeyRange;
import io.ratiskv.client.KeyValue;
import io.ratiskv.client.Kv;
import io.ratiskv.client.Range;
import java.util.Iterator;
import java.util.function.Consumer;

/** Plans how to restore missing keys from another cluster, by merging two scans in key order. It writes nothing. */
public final class SourcePlanner {
    private SourcePlanner() {}

    /**
     * Passes on a step for each key that the source has in the range.
     *
     * @param revision the revision of {@code db} as of which to decide
     */
    public static void plan(
            Kv db, long revision, Kv source, KeyRange keys, Exclusions exclusions, Consumer<Step> steps) {
        Iterator<KeyValue> existing =
                db.scan(Range.of(keys).atRevision(revision)).iterator();
        KeyValue present = existing.hasNext() ? existing.next() : null;
        for (Iterator<KeyValue> all = source.scan(Range.of(keys)).iterator(); all.hasNext(); ) {
            KeyValue wanted = all.next();
            while (present != null && present.key().compareTo(wanted.key()) < 0) {
                present = existing.hasNext() ? existing.next() : null;
            }
            if (present != null && present.key().equals(wanted.key())) {
                Verdict verdict =
                        present.value().equals(wanted.value()) ? Verdict.UNCHANGED : Verdict.DIFFERS_FROM_SOURCE;
                steps.accept(Step.of(wanted.key(), verdict, present.modRevision()));
            } else if (wanted.lease() != 0) {
                steps.accept(Step.of(wanted.key(), Verdict.LEASED, 0));
            } else {
                steps.accept(exclusions.filter(new Step(wanted.key(), Verdict.RESTORE, 0, wanted.value())));
            }
        }
    }
}
