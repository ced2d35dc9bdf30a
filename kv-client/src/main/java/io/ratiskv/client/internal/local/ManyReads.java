package io.ratiskv.client.internal.local;

import io.ratiskv.client.Bytes;
import io.ratiskv.client.InvalidArgumentException;
import io.ratiskv.client.KeyValue;
import io.ratiskv.client.Range;
import io.ratiskv.client.RangeResult;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/** Converts the arguments and results of {@code getAll}, {@code ranges} and {@code scan}, for all implementations. */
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

    /** Starts the reads of all keys before it waits for one. */
    public static Map<Bytes, KeyValue> getAll(
            Bytes[] keys, Function<Bytes, CompletableFuture<Optional<KeyValue>>> get) {
        List<CompletableFuture<Optional<KeyValue>>> reads =
                Arrays.stream(keys).map(get).toList();
        return byKey(reads.stream().flatMap(read -> await(read).stream()));
    }

    /** Waits for a read, and throws what its blocking form would. */
    public static <T> T await(CompletableFuture<T> read) {
        try {
            return read.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }

    public static Stream<KeyValue> stream(Iterator<RangeResult> pages) {
        int traits = Spliterator.ORDERED | Spliterator.NONNULL | Spliterator.IMMUTABLE;
        return StreamSupport.stream(Spliterators.spliteratorUnknownSize(pages, traits), false)
                .flatMap(page -> page.entries().stream());
    }

    /** Returns what is left of a range and its limit after a page. */
    public static Optional<Range> rest(Range read, RangeResult page) {
        long left = read.limit() - page.entries().size();
        if ((read.limit() > 0 && left <= 0) || read.cursorAfter(page).isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(
                read.limit() == 0 ? read.after(page) : read.after(page).limit(left));
    }

    public static int keyBytes(Range range) {
        return range.keys().start().length() + range.keys().end().length();
    }
}
