package io.ratiskv.gateway.tests;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.protobuf.ByteString;
import io.ratiskv.gateway.wire.KvWire.Compare;
import io.ratiskv.gateway.wire.KvWire.DeleteRangeRequest;
import io.ratiskv.gateway.wire.KvWire.PutRequest;
import io.ratiskv.gateway.wire.KvWire.RangeRequest;
import io.ratiskv.gateway.wire.KvWire.RangeResponse;
import io.ratiskv.gateway.wire.KvWire.RequestOp;
import io.ratiskv.gateway.wire.KvWire.TxnRequest;
import io.ratiskv.gateway.wire.WatchWire.WatchCreateRequest;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/**
 * Generates valid and invalid requests over a few keys, so that they collide. It leaves out only the cases that
 * docs/reference/etcd-api.md lists as differences.
 */
final class RandomRequests {
    /** At most twelve, because etcd's sort is stable only up to that length. */
    private static final List<ByteString> KEYS = Stream.of(
                    "\0", "a", "a\0", "a/1", "a/2", "ab", "b", "b/1", "c", "\377", "\377\377")
            .map(key -> ByteString.copyFrom(key, ISO_8859_1))
            .toList();

    private static final ByteString TO_THE_LAST = KEYS.get(0);
    private static final int LEASES = 4;

    final Random random;

    /** The store's revision, and that of its last compaction. */
    long revision = 1;

    long compacted;

    RandomRequests(long seed) {
        random = new Random(seed);
    }

    boolean oneIn(int n) {
        return random.nextInt(n) == 0;
    }

    ByteString key() {
        return oneIn(150) ? ByteString.EMPTY : KEYS.get(random.nextInt(KEYS.size()));
    }

    private ByteString end() {
        return oneIn(2) ? ByteString.EMPTY : oneIn(3) ? TO_THE_LAST : key();
    }

    private ByteString value() {
        return ByteString.copyFromUtf8("xyz".substring(random.nextInt(4)));
    }

    long lease() {
        return 1L + random.nextInt(LEASES);
    }

    /** Returns a recent, compacted, future or negative revision. */
    long someRevision() {
        return oneIn(30)
                ? -1
                : oneIn(4) ? Math.max(1, compacted + random.nextInt(-2, 3)) : revision + random.nextInt(-12, 3);
    }

    RangeRequest range() {
        RangeRequest.Builder range = RangeRequest.newBuilder()
                .setKey(key())
                .setRangeEnd(end())
                .setLimit(oneIn(2) ? random.nextInt(-1, 5) : 0)
                .setRevision(oneIn(4) ? someRevision() : 0)
                .setSerializable(oneIn(4))
                .setKeysOnly(oneIn(5))
                .setCountOnly(oneIn(8));
        if (oneIn(2)) {
            range.setSortOrderValue(random.nextInt(3)).setSortTargetValue(random.nextInt(5));
        }
        if (oneIn(4)) {
            range.setMinModRevision(filter())
                    .setMaxModRevision(filter())
                    .setMinCreateRevision(filter())
                    .setMaxCreateRevision(filter());
        }
        return range.build();
    }

    private long filter() {
        return oneIn(3) ? someRevision() : 0;
    }

    PutRequest put() {
        boolean keepsValue = oneIn(10);
        boolean keepsLease = oneIn(10);
        return PutRequest.newBuilder()
                .setKey(key())
                .setValue(keepsValue && !oneIn(8) ? ByteString.EMPTY : value())
                .setLease(oneIn(keepsLease ? 10 : 4) ? lease() : 0)
                .setPrevKv(oneIn(2))
                .setIgnoreValue(keepsValue)
                .setIgnoreLease(keepsLease)
                .build();
    }

    DeleteRangeRequest delete() {
        return DeleteRangeRequest.newBuilder()
                .setKey(key())
                .setRangeEnd(oneIn(2) ? end() : ByteString.EMPTY)
                .setPrevKv(oneIn(2))
                .build();
    }

    TxnRequest txn() {
        TxnRequest txn = txn(0, true);
        // With a second fault, either error would be correct.
        return oneIn(100) ? manyCompares() : txn;
    }

    /** Returns a transaction that has only ranges, and no comparison. */
    TxnRequest readOnlyTxn() {
        return oneIn(15) ? manyRanges() : readOnlyTxn(0);
    }

    private TxnRequest readOnlyTxn(int depth) {
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        for (int i = random.nextInt(depth == 0 && oneIn(5) ? 20 : 5); i > 0; i--) {
            RequestOp.Builder operation = depth < 2 && oneIn(5)
                    ? RequestOp.newBuilder().setRequestTxn(readOnlyTxn(depth + 1))
                    : RequestOp.newBuilder().setRequestRange(rangeInTxn());
            if (oneIn(5)) {
                txn.addFailure(operation);
            } else {
                txn.addSuccess(operation);
            }
        }
        return txn.build();
    }

    /** Like {@link #manyCompares}, with ranges in either branch. */
    private TxnRequest manyRanges() {
        RequestOp get = RequestOp.newBuilder()
                .setRequestRange(RangeRequest.newBuilder().setKey(KEYS.get(1)))
                .build();
        List<RequestOp> gets = Collections.nCopies(random.nextInt(125, 131), get);
        TxnRequest.Builder txn = oneIn(3)
                ? TxnRequest.newBuilder().addAllFailure(gets)
                : TxnRequest.newBuilder().addAllSuccess(gets);
        return oneIn(2)
                ? txn.build()
                : TxnRequest.newBuilder()
                        .addSuccess(RequestOp.newBuilder().setRequestTxn(txn))
                        .build();
    }

    private RangeRequest rangeInTxn() {
        RangeRequest range = range();
        boolean isStillReadable = range.getRevision() == compacted - 1 || range.getRevision() < 0;
        return isStillReadable ? range.toBuilder().clearRevision().build() : range;
    }

    /** Returns the first page of a list in either direction, with any other options. */
    RangeRequest firstPage() {
        return range().toBuilder()
                .setKey(KEYS.get(random.nextInt(3)))
                .setRangeEnd(oneIn(2) ? TO_THE_LAST : KEYS.get(random.nextInt(7, KEYS.size())))
                .setLimit(random.nextInt(1, 4))
                .setCountOnly(false)
                .setSortOrderValue(random.nextInt(3))
                .setSortTargetValue(oneIn(5) ? random.nextInt(5) : 0)
                .build();
    }

    /** Continues after the last key as etcd's mirror does, after an earlier one as kube-apiserver may, or at one. */
    RangeRequest nextPage(RangeRequest request, RangeResponse page) {
        ByteString key = page.getKvs(oneIn(3) ? random.nextInt(page.getKvsCount()) : page.getKvsCount() - 1)
                .getKey();
        RangeRequest.Builder next = request.toBuilder().setLimit(request.getLimit() + random.nextInt(2));
        if (request.getRevision() <= 0 && !oneIn(4)) {
            next.setRevision(page.getHeader().getRevision());
        }
        return (request.getSortOrder() == RangeRequest.SortOrder.DESCEND
                        ? next.setRangeEnd(key)
                        : next.setKey(oneIn(5) ? key : key.concat(TO_THE_LAST)))
                .build();
    }

    /** Returns a nested transaction that is near the limit of 128 operations, on either side. */
    private TxnRequest manyCompares() {
        Compare compare = Compare.newBuilder().setKey(KEYS.get(1)).build();
        TxnRequest.Builder inner =
                TxnRequest.newBuilder().addAllCompare(Collections.nCopies(random.nextInt(124, 130), compare));
        return TxnRequest.newBuilder()
                .addAllCompare(Collections.nCopies(random.nextInt(3), compare))
                .addSuccess(RequestOp.newBuilder().setRequestTxn(inner))
                .build();
    }

    private TxnRequest txn(int depth, boolean mayDelete) {
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        for (int i = random.nextInt(3); i > 0; i--) {
            txn.addCompare(compare());
        }
        txn.addAllSuccess(branch(depth, mayDelete)).addAllFailure(branch(depth, mayDelete));
        return txn.build();
    }

    /** etcd overlooks that a nested transaction deletes what an earlier one puts, so only the first may delete. */
    private List<RequestOp> branch(int depth, boolean mayDelete) {
        Stream.Builder<RequestOp> operations = Stream.builder();
        boolean nestedBefore = false;
        for (int i = random.nextInt(4); i > 0; i--) {
            RequestOp.Builder operation = RequestOp.newBuilder();
            int kind = random.nextInt(10);
            if (kind < 4) {
                operation.setRequestPut(put());
            } else if (kind < 6 && mayDelete) {
                DeleteRangeRequest delete = delete();
                // It also overlooks a put inside a delete without an upper bound.
                boolean isOpen = delete.getRangeEnd().equals(TO_THE_LAST);
                operation.setRequestDeleteRange(
                        isOpen ? delete.toBuilder().clearRangeEnd().build() : delete);
            } else if (kind < 8 && depth < 2) {
                operation.setRequestTxn(txn(depth + 1, mayDelete && !nestedBefore));
                nestedBefore = true;
            } else if (!oneIn(100)) {
                operation.setRequestRange(rangeInTxn());
            }
            operations.add(operation.build());
        }
        return operations.build().toList();
    }

    private Compare compare() {
        Compare.Builder compare = Compare.newBuilder()
                .setKey(key())
                .setRangeEnd(oneIn(3) ? end() : ByteString.EMPTY)
                .setResultValue(random.nextInt(4))
                .setTargetValue(random.nextInt(5));
        long someRevision = oneIn(3) ? 0 : someRevision();
        return (switch (oneIn(20) ? random.nextInt(6) : compare.getTargetValue()) {
                    case 0 -> compare.setVersion(random.nextInt(-1, 4));
                    case 1 -> compare.setCreateRevision(someRevision);
                    case 2 -> compare.setModRevision(someRevision);
                    case 3 -> compare.setValue(value());
                    case 4 -> compare.setLease(lease() - 1);
                    default -> compare;
                })
                .build();
    }

    WatchCreateRequest watch() {
        long start = oneIn(2) ? 0 : Math.max(0, someRevision());
        WatchCreateRequest.Builder watch = WatchCreateRequest.newBuilder()
                .setKey(key())
                .setRangeEnd(end())
                // From the compacted revision itself, etcd loses deletions and previous values, and the gateway does
                // not.
                .setStartRevision(start > 0 && start == compacted ? start + 1 : start)
                .setPrevKv(oneIn(2))
                .setWatchId(oneIn(4) ? random.nextInt(1, 30) : 0);
        if (oneIn(4)) {
            watch.addFilters(WatchCreateRequest.FilterType.NOPUT);
        }
        if (oneIn(4)) {
            watch.addFilters(WatchCreateRequest.FilterType.NODELETE);
        }
        return watch.build();
    }
}
