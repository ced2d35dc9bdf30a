package io.ratiskv.client.internal.kv;

import io.ratiskv.client.ConflictException;
import io.ratiskv.client.KeyValue;
import io.ratiskv.client.Range;
import io.ratiskv.client.RangeResult;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a transaction from succeeding with a key that had expired before it began. Its snapshot can contain such
 * keys while the members delete a backlog, and only its first read waits for that. The client's clock selects what to
 * check, and a linearizable read decides.
 */
final class OverdueKeys {
    /** Without a backlog, keys are deleted within a small part of this. */
    private static final long GRACE_MILLIS = 1_000;

    private final Instant expiredBefore = Instant.now().minusMillis(GRACE_MILLIS);

    /** Keys are deleted in the order of their deadlines, so the last one stands for all. */
    private final AtomicReference<@Nullable KeyValue> last = new AtomicReference<>();

    /** Is called by one thread at a time. */
    void note(List<RangeResult> results) {
        for (RangeResult result : results) {
            for (KeyValue entry : result.entries()) {
                if (expiryOf(entry).isBefore(expiredBefore)) {
                    KeyValue known = last.get();
                    last.set(known == null || expiryOf(entry).isAfter(expiryOf(known)) ? entry : known);
                }
            }
        }
    }

    private static Instant expiryOf(KeyValue entry) {
        return entry.expiresAt().orElse(Instant.MAX);
    }

    /** Throws a conflict if a key that seemed to have expired is gone. Then starts afresh, for the next attempt. */
    void requireNone(Function<Range, RangeResult> newest) {
        KeyValue seen = last.getAndSet(null);
        if (seen == null) {
            return;
        }
        RangeResult now = newest.apply(Range.key(seen.key()).withKeysOnly());
        if (now.entries().stream().noneMatch(entry -> entry.createRevision() == seen.createRevision())) {
            throw new ConflictException("'" + seen.key() + "' has expired", seen.key(), now.revision(), null);
        }
    }
}
