package io.ratiskv.gateway.etcd;

import io.ratiskv.client.Bytes;
import io.ratiskv.client.CompactedException;
import io.ratiskv.client.Consistency;
import io.ratiskv.client.InvalidRequestException;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.KeyValue;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.PermissionDeniedException;
import io.ratiskv.client.Range;
import io.ratiskv.client.RangeResult;
import io.ratiskv.gateway.call.BusyException;
import io.ratiskv.gateway.call.Call;
import io.ratiskv.gateway.call.Reservation;
import io.ratiskv.gateway.call.Turns;
import io.ratiskv.gateway.cluster.ClusterView;
import io.ratiskv.gateway.etcd.RangeCounts.Count;
import io.ratiskv.gateway.etcd.RangeCounts.Snapshot;
import io.ratiskv.gateway.rpc.EtcdError;
import io.ratiskv.protocol.platform.Futures;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * Reads ranges within the gateway's memory budget. A range in key order is read in pages at one revision, and each page
 * is charged to the call. Futures complete on the call's event loop.
 */
final class RangeReader {
    /** A read of the latest state must not fail because its revision was compacted between two pages. */
    private static final int ATTEMPTS_MAX = 4;

    /** More than the request of a range holds of the budget, with its two keys. */
    private static final int REQUEST_BYTES_MAX = 64 << 10;

    private final RangeCounts counts = new RangeCounts();
    private final ClusterView cluster;

    RangeReader(ClusterView cluster) {
        this.cluster = cluster;
    }

    /**
     * Returns the range as a serializable read, which sees this gateway's earlier responses while there is a leader.
     */
    Range serializable(Range range) {
        return range.consistency(Consistency.LOCAL).minRevision(cluster.isLeaderless() ? 0 : cluster.revision());
    }

    CompletableFuture<RangeResult> read(Range range, Call call) {
        return attempt(List.of(range), call, 1, read -> read.range(range, true));
    }

    /**
     * Reads linearizable ranges at one revision, except those that name an earlier one.
     *
     * @param combine gets that revision, and the results in the order of the ranges
     */
    <T> CompletableFuture<T> read(List<Range> ranges, Call call, BiFunction<Long, List<RangeResult>, T> combine) {
        return attempt(ranges, call, 1, read -> read.ranges(ranges, combine));
    }

    private <T> CompletableFuture<T> attempt(
            List<Range> ranges, Call call, int attempt, Function<Read, CompletableFuture<T>> reads) {
        return Reservation.run(call, memory -> {
                    Read read = new Read(call, memory);
                    return reads.apply(read).thenApply(read::ofOneHistory);
                })
                .exceptionallyCompose(failure -> Futures.cause(failure) instanceof CompactedException compacted
                                && ranges.stream()
                                        .noneMatch(range ->
                                                range.revision() > 0 && range.revision() < compacted.oldestRevision())
                                && attempt < ATTEMPTS_MAX
                        ? attempt(ranges, call, attempt + 1, reads)
                        : CompletableFuture.failedFuture(failure));
    }

    /** One attempt to read the ranges of a request. */
    private final class Read {
        private final Call call;
        private final Reservation memory;
        private final KvClient client;
        private final long history;

        Read(Call call, Reservation memory) {
            this.call = call;
            this.memory = memory;
            client = call.caller().client();
            history = client.historyChanges();
        }

        /** A rebuilt cluster uses the same revisions for other writes. */
        <T> T ofOneHistory(T result) {
            if (client.historyChanges() != history) {
                throw new CompactedException("the cluster was restored or rebuilt during the read", 0, null);
            }
            return result;
        }

        <T> CompletableFuture<T> ranges(List<Range> ranges, BiFunction<Long, List<RangeResult>, T> combine) {
            Range first = ranges.get(0);
            List<Range> all = new ArrayList<>(ranges);
            if (first.revision() != 0) {
                all.add(0, Range.key(first.keys().start()).withKeysOnly());
            }
            List<RangeResult> results = new ArrayList<>();
            return rest(all, results)
                    .thenApply(
                            latest -> combine.apply(latest, results.subList(all.size() - ranges.size(), all.size())));
        }

        /**
         * Reads the ranges that have no result yet, and returns the revision of the first. They are combined into few
         * requests, because a rate quota counts a transaction as one.
         */
        private CompletableFuture<Long> rest(List<Range> ranges, List<RangeResult> results) {
            int done = results.size();
            long latest = done == 0 ? 0 : results.get(0).revision();
            if (done == ranges.size()) {
                return CompletableFuture.completedFuture(latest);
            }
            long named = ranges.get(done).revision();
            if (named > latest) {
                throw EtcdError.FUTURE_REVISION.exception();
            }
            UnaryOperator<Range> fixed = range -> done == 0
                    ? range
                    : fixedAt(named == 0 ? latest : named, range).minRevision(latest);
            boolean scansWait = Turns.areScansBusy(call);
            List<Range> batch = ranges.stream()
                    .skip(done)
                    .takeWhile(range -> range.revision() == named && !(scansWait && Turns.isScan(range)))
                    .map(fixed)
                    .toList();
            Range next = fixed.apply(ranges.get(done));
            CompletableFuture<?> read =
                    batch.isEmpty() || (batch.size() == 1 && (next.keys().isSingleKey() || next.limit() > 0))
                            ? range(next, done + 1 == ranges.size()).thenAccept(results::add)
                            : inTurn(Turns.batch(call, batch))
                                    .thenAccept(served -> served.forEach(result ->
                                            results.add(charged(result, results.size() + 1 == ranges.size()))));
            return read.thenCompose(any -> rest(ranges, results));
        }

        CompletableFuture<RangeResult> range(Range range, boolean isLast) {
            boolean isPage = range.wantsCount()
                    && range.limit() > 0
                    && range.order().by() == Range.SortBy.KEY
                    && !range.keys().isSingleKey();
            if (!isPage) {
                return entries(range, isLast);
            }
            // A first page is one request, unless it would wait for scans that it may not need.
            return counts.mayHave(client, range) || Turns.areScansBusy(call)
                    ? entries(uncounted(range), isLast).thenCompose(page -> counted(range, page, isLast))
                    : entries(range, isLast)
                            .thenApply(
                                    page -> withCount(range, page, page.count().orElseThrow()));
        }

        private CompletableFuture<RangeResult> entries(Range range, boolean isLast) {
            if (range.keys().isSingleKey()
                    || range.countOnly()
                    || !range.order().equals(Range.Order.BY_KEY)) {
                return inTurn(Turns.range(call, range)).thenApply(result -> charged(result, isLast));
            }
            List<KeyValue> entries = new ArrayList<>();
            return scan(range, call, page -> {
                        entries.addAll(page.entries());
                        charged(page, isLast && (!page.more() || entries.size() == range.limit()));
                    })
                    .thenApply(all -> new RangeResult(
                            all.revision(), entries, all.more(), all.nextKey(), all.count(), all.age()));
        }

        private RangeResult charged(RangeResult result, boolean isLast) {
            long bytes = Turns.size(result);
            if (!call.couldEverReserve(REQUEST_BYTES_MAX + memory.needed() + bytes)) {
                throw EtcdError.REQUEST_TOO_LARGE.because(
                        "the range is larger than gateway.response-bytes allows; read it in pages, with a limit");
            }
            memory.add(bytes, isLast);
            return result;
        }

        /** Adds the count of the whole range to a page. */
        private CompletableFuture<RangeResult> counted(Range range, RangeResult page, boolean isLast) {
            if (!page.more() && !Turns.isFiltered(range)) {
                return CompletableFuture.completedFuture(
                        withCount(range, page, page.entries().size()));
            }
            boolean mayWait = Turns.areScansBusy(call);
            CompletableFuture<Long> counted = count(snapshot(page), range);
            if (counted.isDone() || !mayWait || !memory.tryRemove(Turns.size(page))) {
                return counted.thenApply(count -> withCount(range, page, count));
            }
            Range again = fixedAt(page.revision(), uncounted(range));
            return counted.thenCompose(
                    count -> entries(again, isLast).thenApply(same -> withCount(range, same, count)));
        }

        /** Also remembers the count for the pages that follow. */
        private RangeResult withCount(Range range, RangeResult page, long count) {
            List<KeyValue> entries = page.entries();
            KeyRange keys = range.keys();
            if (page.more()) {
                counts.add(new Count(snapshot(page), keys, count, false));
            }
            if (page.more() && !Turns.isFiltered(range)) {
                Bytes last = entries.get(entries.size() - 1).key();
                KeyRange rest = range.order().descending() ? keys.below(last) : keys.atOrAbove(last.next());
                counts.add(new Count(snapshot(page), rest, count - entries.size(), true));
            }
            return new RangeResult(
                    page.revision(), entries, page.more(), page.nextKey(), OptionalLong.of(count), page.age());
        }

        private Snapshot snapshot(RangeResult page) {
            return new Snapshot(new WeakReference<>(client), history, page.revision());
        }

        /**
         * Scans only the keys by which the range differs from an earlier one. Those are the keys of one page if it
         * names its revision, as a later page does. Otherwise they may be far more than its own.
         */
        private CompletableFuture<Long> count(Snapshot snapshot, Range range) {
            KeyRange keys = range.keys();
            Count known = counts.enclosing(snapshot, keys)
                    .filter(found -> range.revision() > 0 || found.keys().equals(keys))
                    .orElse(null);
            if (known == null) {
                return scanCount(snapshot, keys);
            } else if (known.keys().equals(keys)) {
                return CompletableFuture.completedFuture(known.count());
            }
            return scanCount(snapshot, known.without(keys))
                    .thenApply(passed -> known.count() - passed)
                    // The caller has not asked for those keys, and may have lost the permission for them.
                    .exceptionallyCompose(failure -> Futures.cause(failure) instanceof PermissionDeniedException
                                    || Futures.cause(failure) instanceof InvalidRequestException
                            ? scanCount(snapshot, keys)
                            : CompletableFuture.failedFuture(failure));
        }

        private CompletableFuture<Long> scanCount(Snapshot snapshot, KeyRange keys) {
            Range count = fixedAt(snapshot.revision(), Range.of(keys).withCountOnly());
            return inTurn(Turns.range(call, count))
                    .thenApply(result -> result.count().orElseThrow());
        }
    }

    /** Without a leader, reads keep their turns until they time out. Clients retry after "no leader", not overload. */
    private <T> CompletableFuture<T> inTurn(CompletableFuture<T> read) {
        return read.exceptionallyCompose(failure -> CompletableFuture.failedFuture(
                Futures.cause(failure) instanceof BusyException && cluster.isLeaderless()
                        ? EtcdError.NO_LEADER.exception()
                        : failure));
    }

    /** Passes each page of a range in key order to the consumer, and returns the result without its entries. */
    CompletableFuture<RangeResult> scan(Range range, Call call, Consumer<RangeResult> pages) {
        CompletableFuture<RangeResult> done = new CompletableFuture<>();
        page(range, Optional.empty(), call, pages, done);
        return done;
    }

    private void page(
            Range range,
            Optional<RangeResult> first,
            Call call,
            Consumer<RangeResult> pages,
            CompletableFuture<RangeResult> done) {
        inTurn(Turns.page(call, range))
                .thenAccept(page -> {
                    pages.accept(page);
                    RangeResult start = first.orElse(page);
                    RangeResult summary = new RangeResult(
                            start.revision(), List.of(), page.more(), page.nextKey(), start.count(), start.age());
                    if (page.more() && page.entries().size() != range.limit()) {
                        page(next(range, page), Optional.of(summary), call, pages, done);
                    } else {
                        done.complete(summary);
                    }
                })
                .exceptionally(failure -> {
                    done.completeExceptionally(failure);
                    return null;
                });
    }

    private static Range next(Range range, RangeResult page) {
        Range rest = uncounted(range.after(page));
        return fixedAt(
                page.revision(),
                range.limit() == 0
                        ? rest
                        : rest.limit(range.limit() - page.entries().size()));
    }

    /** Any member that has applied the revision can serve the read. */
    private static Range fixedAt(long revision, Range range) {
        return range.atRevision(revision).consistency(Consistency.LOCAL).minRevision(revision);
    }

    private static Range uncounted(Range range) {
        Range all = Range.of(range.keys());
        Range plain = (range.limit() == 0 ? all : all.limit(range.limit()))
                .atRevision(range.revision())
                .order(range.order())
                .modifiedBetween(range.minModRevision(), range.maxModRevision())
                .createdBetween(range.minCreateRevision(), range.maxCreateRevision())
                .minRevision(range.minRevision());
        Range fresh = range.consistency().map(plain::consistency).orElse(plain);
        return range.keysOnly() ? fresh.withKeysOnly() : fresh;
    }
}
