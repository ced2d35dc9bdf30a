package io.ratiskv.gateway.etcd;

import io.ratiskv.client.KeyRange;
import io.ratiskv.client.KeyValue;
import io.ratiskv.client.Range;
import io.ratiskv.client.RangeResult;
import io.ratiskv.gateway.rpc.EtcdError;
import io.ratiskv.gateway.wire.HeaderWire.ResponseHeader;
import io.ratiskv.gateway.wire.KvWire.RangeRequest;
import io.ratiskv.gateway.wire.KvWire.RangeRequest.SortOrder;
import io.ratiskv.gateway.wire.KvWire.RangeRequest.SortTarget;
import io.ratiskv.gateway.wire.KvWire.RangeResponse;
import io.ratiskv.gateway.wire.Mvcc;
import java.util.Comparator;
import java.util.List;

/** Translates one range request into a read of the store, and its result into etcd's response. */
final class RangeQuery {
    private final RangeRequest request;
    private final KeyRange keys;
    private final long limit;
    private final boolean filtered;

    /**
     * With a sort target but no order, etcd takes the first {@code limit + 1} keys and only then sorts them. A filter
     * makes it sort all keys first.
     */
    private final boolean sortsAfterLimit;

    RangeQuery(RangeRequest request) {
        this.request = request;
        keys = Keys.range(request.getKey(), request.getRangeEnd());
        if (request.getSortOrder() == SortOrder.UNRECOGNIZED || request.getSortTarget() == SortTarget.UNRECOGNIZED) {
            throw EtcdError.INVALID_SORT_OPTION.exception();
        }
        // No result comes near this limit, which leaves room for one more.
        limit = Math.min(Math.max(0, request.getLimit()), Integer.MAX_VALUE - 1);
        filtered = request.getMinModRevision() != 0
                || request.getMaxModRevision() != 0
                || request.getMinCreateRevision() != 0
                || request.getMaxCreateRevision() != 0;
        sortsAfterLimit =
                request.getSortOrder() == SortOrder.NONE && request.getSortTarget() != SortTarget.KEY && !filtered;
    }

    Range read() {
        long revision = Math.max(0, request.getRevision());
        if (Keys.isEmptyInterval(keys)) {
            // Still gives the revision, and the errors of a compacted or future one.
            return Range.key(keys.start()).withCountOnly().atRevision(revision);
        }
        Range range = Range.of(keys).atRevision(revision);
        if (request.getCountOnly()) {
            return range.withCountOnly();
        }
        if (filtered) {
            range = range.modifiedBetween(Math.max(0, request.getMinModRevision()), max(request.getMaxModRevision()))
                    .createdBetween(Math.max(0, request.getMinCreateRevision()), max(request.getMaxCreateRevision()));
        }
        if (filtered || (limit > 0 && !keys.isSingleKey())) {
            range = range.withCount();
        }
        if (request.getKeysOnly() && !(sortsAfterLimit && request.getSortTarget() == SortTarget.VALUE)) {
            range = range.withKeysOnly();
        }
        if (limit > 0) {
            range = range.limit(sortsAfterLimit ? limit + 1 : limit);
        }
        return sortsAfterLimit
                ? range
                : range.order(new Range.Order(sortBy(), request.getSortOrder() == SortOrder.DESCEND));
    }

    /** A negative maximum excludes every key, and so does 1, because the first write has revision 2. */
    private static long max(long revision) {
        return revision < 0 ? 1 : revision;
    }

    private Range.SortBy sortBy() {
        return switch (request.getSortTarget()) {
            case KEY, UNRECOGNIZED -> Range.SortBy.KEY;
            case VERSION -> Range.SortBy.VERSION;
            case CREATE -> Range.SortBy.CREATE_REVISION;
            case MOD -> Range.SortBy.MOD_REVISION;
            case VALUE -> Range.SortBy.VALUE;
        };
    }

    private Comparator<KeyValue> ascending() {
        return switch (sortBy()) {
            case KEY -> Comparator.comparing(KeyValue::key);
            case VERSION -> Comparator.comparingLong(KeyValue::version);
            case CREATE_REVISION -> Comparator.comparingLong(KeyValue::createRevision);
            case MOD_REVISION -> Comparator.comparingLong(KeyValue::modRevision);
            case VALUE -> Comparator.comparing(KeyValue::value);
        };
    }

    RangeResponse response(RangeResult result, ResponseHeader header) {
        RangeResponse.Builder response = RangeResponse.newBuilder().setHeader(header);
        if (Keys.isEmptyInterval(keys)) {
            return response.build();
        }
        List<KeyValue> entries = result.entries();
        response.setCount(result.count().orElse(entries.size())).setMore(result.more() && !request.getCountOnly());
        if (sortsAfterLimit) {
            response.setMore(limit > 0 && entries.size() > limit);
            entries = entries.stream()
                    .sorted(ascending())
                    .limit(limit == 0 ? Long.MAX_VALUE : limit)
                    .toList();
        }
        for (KeyValue entry : entries) {
            Mvcc.KeyValue converted = Keys.wire(entry);
            boolean dropsValue = request.getKeysOnly() && !entry.value().isEmpty();
            response.addKvs(dropsValue ? converted.toBuilder().clearValue().build() : converted);
        }
        return response.build();
    }
}
