package io.ratiskv.gateway.etcd;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.ratiskv.client.Bytes;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.KeyValue;
import io.ratiskv.gateway.rpc.EtcdError;
import io.ratiskv.gateway.wire.Mvcc;

/** Converts keys, ranges and entries between the protocol and the client. */
final class Keys {
    private Keys() {}

    static Bytes bytes(ByteString bytes) {
        return Bytes.of(bytes.asReadOnlyByteBuffer());
    }

    static ByteString wire(Bytes bytes) {
        return UnsafeByteOperations.unsafeWrap(bytes.toArray());
    }

    /** Returns the key of a request, which must not be empty. */
    static Bytes key(ByteString key) {
        if (key.isEmpty()) {
            throw EtcdError.EMPTY_KEY.exception();
        }
        return bytes(key);
    }

    static KeyRange range(ByteString key, ByteString end) {
        return KeyRange.of(key(key), bytes(end));
    }

    /** Returns whether the range ends at or before its start. etcd finds nothing there, and members reject it. */
    static boolean isEmptyInterval(KeyRange range) {
        return !range.isSingleKey() && !range.isOpenEnded() && range.start().compareTo(range.end()) >= 0;
    }

    static Mvcc.KeyValue wire(KeyValue entry) {
        return Mvcc.KeyValue.newBuilder()
                .setKey(wire(entry.key()))
                .setValue(wire(entry.value()))
                .setCreateRevision(entry.createRevision())
                .setModRevision(entry.modRevision())
                .setVersion(entry.version())
                .setLease(entry.lease())
                .build();
    }
}
