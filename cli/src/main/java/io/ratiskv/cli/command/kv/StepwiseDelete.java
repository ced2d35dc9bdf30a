package io.ratiskv.cli.command.kv;

import io.ratiskv.cli.session.Console;
import io.ratiskv.cli.session.PartlyDoneException;
import io.ratiskv.client.Bytes;
import io.ratiskv.client.Delete;
import io.ratiskv.client.DeleteResult;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.Kv;
import io.ratiskv.client.KvException;
import io.ratiskv.client.PermissionDeniedException;
import io.ratiskv.client.ProtectedRange;
import io.ratiskv.client.Range;
import io.ratiskv.client.TooLargeException;
import io.ratiskv.client.Txn;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Deletes a range of any size. The range is deleted atomically if it fits into one step. Otherwise it is deleted in key
 * order, in steps of one revision each, and the user is warned.
 */
final class StepwiseDelete {
    /** All other writes wait while a member applies a step. */
    static final int STEP = 10_000;

    private final Kv db;
    private final Supplier<List<ProtectedRange>> protectedRanges;
    private final Console console;
    private long deleted;
    private long firstRevision;
    private long revision;

    StepwiseDelete(Kv db, Supplier<List<ProtectedRange>> protectedRanges, Console console) {
        this.db = db;
        this.protectedRanges = protectedRanges;
        this.console = console;
    }

    DeleteResult run(Delete delete) {
        if (delete.wantsPrevious() || delete.range().isSingleKey()) {
            return db.delete(delete);
        }
        // A protected range may refuse the delete, which must then change nothing.
        if (!exceedsOneStep(delete.range()) || isProtected(delete.range())) {
            try {
                return db.delete(delete);
            } catch (TooLargeException tooMany) {
                // Nothing was deleted, and the steps follow.
            }
        } else {
            // Checks the permission for the whole range, which members do for the branch that does not run too.
            db.txn(Txn.of().otherwise(delete));
        }
        console.note("kvctl: the range is too large to delete atomically; deleting it in steps, so other"
                + " clients will see it partly deleted");
        try {
            inSteps(delete.range());
        } catch (KvException failed) {
            if (deleted == 0) {
                throw failed;
            }
            throw new PartlyDoneException(
                    deleted + " keys were deleted before this failed: " + failed.getMessage(), failed);
        } finally {
            if (deleted > 0) {
                console.note("kvctl: to reverse the steps, run 'kvctl undo' on this range with --revisions "
                        + firstRevision + ".." + revision + " --only-deletes");
            }
        }
        return new DeleteResult(revision, deleted, List.of());
    }

    private boolean exceedsOneStep(KeyRange range) {
        try {
            return db.range(Range.of(range).withKeysOnly().limit(STEP)).more();
        } catch (TooLargeException longKeys) {
            return true;
        } catch (PermissionDeniedException mayOnlyWrite) {
            // Steps need to read the keys.
            return false;
        }
    }

    private boolean isProtected(KeyRange range) {
        return protectedRanges.get().stream()
                .map(ProtectedRange::keys)
                .anyMatch(keys -> keys.contains(range.start()) || range.contains(keys.start()));
    }

    private void inSteps(KeyRange range) {
        KeyRange rest = range;
        int step = STEP;
        while (true) {
            Optional<Bytes> next;
            try {
                next = db.range(Range.of(rest).withKeysOnly().limit(step)).nextKey();
                DeleteResult result =
                        db.delete(Delete.of(next.isEmpty() ? rest : KeyRange.of(rest.start(), next.get())));
                revision = result.revision();
                firstRevision = deleted == 0 ? revision : firstRevision;
                deleted += result.deleted();
                // Large rows may be followed by small ones, so the step grows again.
                step = Math.min(STEP, step * 2);
            } catch (TooLargeException largeRows) {
                // The bytes of keys and values that one call reads or deletes are limited too.
                if (step == 1) {
                    throw largeRows;
                }
                step = Math.max(1, step / 8);
                continue;
            }
            if (next.isEmpty()) {
                return;
            }
            rest = KeyRange.of(next.get(), range.end());
        }
    }
}
