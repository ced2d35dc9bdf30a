package io.ratiskv.client.internal.kv;

import io.ratiskv.client.Bytes;
import io.ratiskv.client.InvalidArgumentException;
import io.ratiskv.client.KeyValue;
import io.ratiskv.client.Range;
import io.ratiskv.client.RangeResult;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;

/** Converts the arguments and results of {@code getAll} and {@code ranges}, for all their implementations. */
public final class ManyReads {
    private ManyReads() {}

    public static void requireOneSnapshot(List<Range> ranges) {
        for (Range range : ranges) {
            Range first = ranges.get(0);
            if (range.revision() != first.revision()
                    || range.minRevision() != first.minRevision()
                    || !range.consistency().equals(first.consistency())
                    || range.waiters().isPresent()) {
                throw new InvalidArgumentException(
                        "ranges",
                        "must agree in revision, minimum revision and consistency, and select no waiters, got "
                                + range);
            }
        }
    }

    /** Returns the request that reads a range at the revision of earlier results, also on a member that lags. */
    public static Range following(List<RangeResult> earlier, Range range) {
        if (earlier.isEmpty()) {
            return range;
        }
        long revision = earlier.get(0).revision();
        return range.atRevision(revision).minRevision(revision);
    }

    public static List<Range> ranges(Bytes[] keys) {
        return Arrays.stream(keys).distinct().map(Range::key).toList();
    }

    public static Bytes[] encoded(Collection<String> keys) {
        return keys.stream().map(Bytes::of).toArray(Bytes[]::new);
    }

    public static Map<Bytes, KeyValue> entries(List<RangeResult> results) {
        return byKey(results.stream().flatMap(result -> result.entries().stream()));
    }

    public static Map<Bytes, KeyValue> byKey(Stream<KeyValue> entries) {
        Map<Bytes, KeyValue> found = new LinkedHashMap<>();
        entries.forEachOrdered(entry -> found.put(entry.key(), entry));
        return Collections.unmodifiableMap(found);
    }

    public static Map<String, KeyValue> byText(Map<Bytes, KeyValue> entries) {
        Map<String, KeyValue> found = new LinkedHashMap<>();
        entries.forEach((key, entry) -> found.put(key.utf8(), entry));
        return Collections.unmodifiableMap(found);
    }

    /** Waits for a read, and throws what its blocking form would. */
    public static <T> T await(CompletableFuture<T> read) {
        try {
            return read.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }
}
