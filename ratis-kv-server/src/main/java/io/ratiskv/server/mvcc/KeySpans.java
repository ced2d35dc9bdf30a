package io.ratiskv.server.mvcc;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A set of keys in bounded memory. It may also contain keys that were not added: long keys are truncated, and when
 * there are too many spans, the neighbors with the longest common prefixes are joined.
 *
 * <p>Not thread-safe.
 */
public final class KeySpans {
    static final int SPANS_MAX = 4_096;
    private static final int KEY_BYTES_MAX = 128;

    /** From the first key of a span to its last one. Spans do not overlap. */
    private final NavigableMap<byte[], byte[]> spans = new TreeMap<>(Arrays::compareUnsigned);

    /** Adds the keys in [first, last]; null means no upper bound. */
    public void add(byte[] first, byte @Nullable [] last) {
        byte[] from = truncated(first);
        byte[] to = truncated(last);
        Map.Entry<byte[], byte[]> met = spans.floorEntry(to);
        while (met != null && Arrays.compareUnsigned(met.getValue(), from) >= 0) {
            boolean beginsEarlier = Arrays.compareUnsigned(met.getKey(), from) <= 0;
            boolean endsLater = Arrays.compareUnsigned(met.getValue(), to) >= 0;
            if (beginsEarlier && endsLater) {
                return;
            }
            from = beginsEarlier ? met.getKey() : from;
            to = endsLater ? met.getValue() : to;
            spans.remove(met.getKey());
            met = spans.floorEntry(to);
        }
        spans.put(from, to);
        if (spans.size() > SPANS_MAX) {
            joinHalf();
        }
    }

    /** Whether it contains a key in [first, last]; null means no upper bound. */
    public boolean intersects(byte[] first, byte @Nullable [] last) {
        Map.Entry<byte[], byte[]> span = spans.floorEntry(truncated(last));
        return span != null && Arrays.compareUnsigned(span.getValue(), truncated(first)) >= 0;
    }

    int spans() {
        return spans.size();
    }

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Gap(byte[] nextSpan, int commonBytes) {}

    private void joinHalf() {
        List<Gap> gaps = new ArrayList<>();
        byte[] previous = null;
        for (Map.Entry<byte[], byte[]> span : spans.entrySet()) {
            if (previous != null) {
                gaps.add(new Gap(span.getKey(), Arrays.mismatch(previous, span.getKey())));
            }
            previous = span.getValue();
        }
        gaps.sort(Comparator.comparingInt(Gap::commonBytes).reversed());
        for (Gap gap : gaps.subList(0, gaps.size() / 2)) {
            spans.put(spans.lowerKey(gap.nextSpan()), spans.remove(gap.nextSpan()));
        }
    }

    private static byte[] truncated(byte @Nullable [] key) {
        if (key == null) {
            byte[] highest = new byte[KEY_BYTES_MAX];
            Arrays.fill(highest, (byte) 0xFF);
            return highest;
        }
        return key.length <= KEY_BYTES_MAX ? key : Arrays.copyOf(key, KEY_BYTES_MAX);
    }
}
