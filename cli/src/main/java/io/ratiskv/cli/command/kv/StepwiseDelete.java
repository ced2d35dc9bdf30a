package io.ratiskv.cli.command.kv;

import io.ratiskv.cli.session.Console;
import io.ratiskv.cli.session.PartlyDoneException;
import io.ratiskv.client.Delete;
import io.ratiskv.client.DeleteResult;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.Kv;
import io.ratiskv.client.KvException;
import io.ratiskv.client.Range;
import io.ratiskv.client.RangeResult;
import io.ratiskv.client.TooLargeException;
import java.util.List;

/**
 * Deletes a range of any size. The range is deleted atomically if it fits into one revision. Otherwise it is deleted in
 * key order, in steps of one revision each, and the user is warned.
 */
final class StepwiseDelete {
    /** Half of what a member deletes in one revision, which leaves room for concurrently written keys. */
    static final int STEP = 50_000;

    private final Kv db;
    private final Console console;
    private long deleted;
    private long revision;

    StepwiseDelete(Kv db, Console console) {
        this.db = db;
        this.console = console;
    }

    DeleteResult run(Delete delete) {
        try {
            return step(delete);
        } catch (TooLargeException tooMany) {
            if (delete.wantsPrevious() || delete.range().isSingleKey()) {
                throw tooMany;
            }
            console.note("kvctl: the range is too large to delete atomically; deleting it in steps, so other"
                    + " clients will see it partly deleted");
        }
        try {
            inSteps(delete.range());
        } catch (KvException failed) {
            if (deleted == 0) {
                throw failed;
            }
            throw new PartlyDoneException(
                    deleted + " keys were deleted before this failed: " + failed.getMessage(), failed);
        }
        return new DeleteResult(revision, deleted, List.of());
    }

    private DeleteResult step(Delete delete) {
        DeleteResult result = db.delete(delete);
        deleted += result.deleted();
        return result;
    }

    private void inSteps(KeyRange range) {
        KeyRange rest = range;
        int step = STEP;
        while (true) {
            RangeResult page = db.range(Range.of(rest).withKeysOnly().limit(step));
            KeyRange part = page.nextKey().isEmpty()
                    ? rest
                    : new KeyRange(rest.start(), page.nextKey().get());
            try {
                revision = step(Delete.of(part)).revision();
                // Large values may be followed by small ones, so the step grows again.
                step = Math.min(STEP, step * 2);
            } catch (TooLargeException valuesToo) {
                // The store also limits the bytes that one revision replaces.
                if (step == 1) {
                    throw valuesToo;
                }
                step = Math.max(1, step / 8);
                continue;
            }
            if (page.nextKey().isEmpty()) {
                return;
            }
            rest = new KeyRange(page.nextKey().get(), range.end());
        }
    }
}
