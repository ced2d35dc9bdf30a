package io.ratiskv.cli;

import io.ratiskv.client.Bytes;
import io.ratiskv.client.Delete;
import io.ratiskv.client.KeyValue;
import io.ratiskv.client.Op;
import io.ratiskv.client.Put;
import io.ratiskv.client.Range;
import io.ratiskv.client.RangeResult;
import io.ratiskv.client.Transaction;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** Collects the writes of a transaction of {@link MemoryKv}. Its reads do not see them. */
final class MemoryTransaction implements Transaction {
    final List<Op> writes = new ArrayList<>();
    private final MemoryKv db;

    MemoryTransaction(MemoryKv db) {
        this.db = db;
    }

    @Override
    public Optional<KeyValue> get(Bytes key) {
        return db.get(key);
    }

    @Override
    public RangeResult range(Range range) {
        return db.range(range);
    }

    @Override
    public void put(Bytes key, Bytes value) {
        writes.add(Put.of(key, value));
    }

    @Override
    public void delete(Bytes key) {
        writes.add(Delete.key(key));
    }

    @Override
    public OptionalLong snapshotRevision() {
        return OptionalLong.of(db.revision());
    }
}
