package io.ratiskv.server.mvcc;

import static java.util.Objects.requireNonNull;

import io.ratiskv.server.storage.Family;
import io.ratiskv.server.storage.KeyLayout;
import io.ratiskv.server.storage.RocksStore;
import io.ratiskv.server.storage.StoreBatch;
import io.ratiskv.server.storage.StoreCursor;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Samples the store's revision over log time: densely for the recent past, and more sparsely further back. Each sample
 * also bounds the wall-clock time of the revisions from its own entry up to the next sample. The samples only suggest
 * what to compact or undo, so members need not have the same ones, and they are not part of the state hash.
 *
 * <p>A row is the revision, optionally followed by the four numbers of a {@link Span}. Earlier builds read and write
 * only the revision.
 *
 * <p>Thread: the writer, or a holder of its lock.
 */
public final class HistoryTimes {
    /** Samples are at least this far apart. */
    static final long SPACING_MILLIS = 1_000;

    /** The maximum number of samples. Beyond it, the older half is thinned. */
    static final int SAMPLES_MAX = 4_096;

    private static final char ROW = 't';

    /** Consecutive revisions, and bounds on the wall-clock stamps of their entries. All bounds are inclusive. */
    public record Span(long first, long last, long earliestMillis, long latestMillis) {}

    private record Sample(long revision, @Nullable Span span) {
        private static final int BYTES_WITH_SPAN = 5 * Long.BYTES;

        static Sample decode(byte[] bytes) {
            ByteBuffer row = ByteBuffer.wrap(bytes);
            return new Sample(
                    row.getLong(),
                    bytes.length < BYTES_WITH_SPAN
                            ? null
                            : new Span(row.getLong(), row.getLong(), row.getLong(), row.getLong()));
        }

        byte[] encode() {
            if (span == null) {
                return ByteBuffer.allocate(Long.BYTES).putLong(revision).array();
            }
            return ByteBuffer.allocate(BYTES_WITH_SPAN)
                    .putLong(revision)
                    .putLong(span.first())
                    .putLong(span.last())
                    .putLong(span.earliestMillis())
                    .putLong(span.latestMillis())
                    .array();
        }

        /** A span never includes revisions of unknown time, so one that does not follow directly is left out. */
        Sample extendedBy(Span next) {
            if (span == null) {
                return new Sample(revision, next);
            }
            if (next.first() != span.last() + 1) {
                return this;
            }
            return new Sample(
                    revision,
                    new Span(
                            span.first(),
                            next.last(),
                            Math.min(span.earliestMillis(), next.earliestMillis()),
                            Math.max(span.latestMillis(), next.latestMillis())));
        }
    }

    private final NavigableMap<Long, Sample> samples = new TreeMap<>();

    private HistoryTimes() {}

    static HistoryTimes load(RocksStore store) {
        HistoryTimes times = new HistoryTimes();
        try (StoreCursor cursor = store.cursorOverLetters(Family.META, ROW, ROW)) {
            byte[] first = KeyLayout.row(ROW, 0);
            for (boolean valid = cursor.seek(first); valid && isSample(cursor.key(), first); valid = cursor.next()) {
                times.samples.put(KeyLayout.numberOfRow(cursor.key(), 0), Sample.decode(cursor.row()));
            }
        }
        return times;
    }

    /** The store is at {@code revision} after an entry stamped {@code logTimeMillis}. */
    public void sample(StoreBatch batch, long logTimeMillis, long revision, long compactRevision) {
        Map.Entry<Long, Sample> last = samples.lastEntry();
        if (last != null
                && (logTimeMillis - last.getKey() < SPACING_MILLIS
                        || last.getValue().revision() == revision)) {
            return;
        }
        put(batch, logTimeMillis, new Sample(revision, null));
        forget(batch, compactRevision);
        if (samples.size() > SAMPLES_MAX) {
            // As precise as possible, but with room for a while. A share of 64 suffices for ten years.
            for (int share = SAMPLES_MAX; samples.size() > SAMPLES_MAX - SAMPLES_MAX / 16; share /= 2) {
                thin(batch, share);
            }
        }
    }

    /**
     * The entry that was last passed to {@link #sample} wrote the revisions {@code first} to {@code last}, if any.
     *
     * @param wallTimeMillis the entry's stamp; 0 if its leader set none
     */
    public void stamp(StoreBatch batch, long first, long last, long wallTimeMillis) {
        if (wallTimeMillis != 0 && first <= last) {
            extend(batch, samples.lastEntry(), new Span(first, last, wallTimeMillis, wallTimeMillis));
        }
    }

    /** The newest sampled revision that was already reached at a log time; 0 if none is known. */
    public long revisionAt(long logTimeMillis) {
        Map.Entry<Long, Sample> sample = samples.floorEntry(logTimeMillis);
        return sample == null ? 0 : sample.getValue().revision();
    }

    /** The revisions whose wall-clock time is known, in ascending order. */
    public List<Span> spans() {
        return samples.values().stream()
                .map(Sample::span)
                .filter(Objects::nonNull)
                .toList();
    }

    int size() {
        return samples.size();
    }

    private void extend(StoreBatch batch, Map.Entry<Long, Sample> sample, Span next) {
        put(batch, sample.getKey(), sample.getValue().extendedBy(next));
    }

    private void put(StoreBatch batch, long logTimeMillis, Sample sample) {
        samples.put(logTimeMillis, sample);
        batch.put(Family.META, KeyLayout.row(ROW, logTimeMillis), sample.encode());
    }

    private void forget(StoreBatch batch, long compactRevision) {
        while (samples.size() > 1 && isOldestObsolete(compactRevision)) {
            batch.delete(
                    Family.META, KeyLayout.row(ROW, samples.pollFirstEntry().getKey()));
        }
    }

    /** The span of the compact revision stays: it tells whether history reaches back to a given time. */
    private boolean isOldestObsolete(long compactRevision) {
        Sample oldest = samples.firstEntry().getValue();
        if (oldest.revision() >= compactRevision) {
            return false;
        }
        if (oldest.span() == null) {
            return true;
        }
        for (Sample later : samples.tailMap(samples.firstKey(), false).values()) {
            Span span = later.span();
            if (span != null) {
                return span.first() <= compactRevision;
            }
        }
        return false;
    }

    /**
     * Drops samples where the resulting gap is at most 1/{@code share} of its age. The others keep their revisions, so
     * thinning can delay a compaction but never advance it.
     */
    private void thin(StoreBatch batch, int share) {
        List<Long> times = List.copyOf(samples.keySet());
        for (int position = 1; position < times.size() - SAMPLES_MAX / 2; position++) {
            long time = times.get(position);
            long next = times.get(position + 1);
            if ((next - samples.lowerKey(time)) * share > samples.lastKey() - next) {
                continue;
            }
            Span span = requireNonNull(samples.remove(time)).span();
            batch.delete(Family.META, KeyLayout.row(ROW, time));
            if (span != null) {
                extend(batch, samples.lowerEntry(time), span);
            }
        }
    }

    private static boolean isSample(byte[] key, byte[] first) {
        return key.length == first.length && key[0] == ROW;
    }
}
