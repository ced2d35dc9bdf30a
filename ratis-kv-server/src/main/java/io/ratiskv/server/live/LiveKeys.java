package io.ratiskv.server.live;

import io.ratiskv.server.mvcc.KeyInterval;
import io.ratiskv.server.mvcc.KeyVersion;
import io.ratiskv.server.mvcc.RangeCursor;
import io.ratiskv.server.mvcc.RangeQuery;
import io.ratiskv.server.mvcc.RangeQuery.SortBy;
import io.ratiskv.server.mvcc.ReadView;
import io.ratiskv.server.raft.LiveState;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Reads a few keys of this member's latest state, for monitoring. */
public final class LiveKeys {
    /** The maximum number of keys, including deleted ones, that one scan visits. */
    private static final int STEPS_MAX = 100_000;

    private LiveKeys() {}

    /**
     * Returns the modification revisions of the keys in a directory, in key order.
     *
     * @param directory the prefix of the keys, including the final slash
     */
    public static List<Long> revisionsBelow(LiveState state, String directory, int keysMax) {
        byte[] from = directory.getBytes(StandardCharsets.UTF_8);
        try (ReadView view = state.get().readAt(0)) {
            return keys(view, from, endOf(from), keysMax).stream()
                    .map(KeyVersion::modRevision)
                    .toList();
        }
    }

    /**
     * Returns the distinct directories below a prefix, each up to and including its first slash. Reads one key per
     * directory.
     */
    public static List<String> directories(LiveState state, String prefix, int max) {
        byte[] from = prefix.getBytes(StandardCharsets.UTF_8);
        byte[] to = endOf(from);
        List<String> found = new ArrayList<>();
        try (ReadView view = state.get().readAt(0)) {
            for (int step = 0; step < max; step++) {
                List<KeyVersion> first = keys(view, from, to, 1);
                if (first.isEmpty()) {
                    break;
                }
                byte[] key = first.get(0).key();
                int slash = new String(key, StandardCharsets.ISO_8859_1).indexOf('/');
                if (slash < 0) {
                    from = Arrays.copyOf(key, key.length + 1);
                } else {
                    found.add(new String(key, 0, slash + 1, StandardCharsets.UTF_8));
                    from = endOf(Arrays.copyOf(key, slash + 1));
                }
            }
        }
        return found;
    }

    /** @param prefix ends with an ASCII character */
    private static byte[] endOf(byte[] prefix) {
        byte[] end = prefix.clone();
        end[end.length - 1]++;
        return end;
    }

    private static List<KeyVersion> keys(ReadView view, byte[] from, byte[] to, int max) {
        RangeQuery query =
                new RangeQuery(KeyInterval.of(from, to), max, SortBy.KEY, false, true, false, false, 0, 0, 0, 0);
        try (RangeCursor keys = view.range(query)) {
            return keys.next(Integer.MAX_VALUE, STEPS_MAX).keyVersions();
        }
    }
}
