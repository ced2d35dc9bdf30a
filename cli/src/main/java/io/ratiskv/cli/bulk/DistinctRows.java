package io.ratiskv.cli.bulk;

import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.nio.file.StandardOpenOption.DELETE_ON_CLOSE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.ratiskv.cli.text.Quoting;
import io.ratiskv.client.Bytes;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.util.List;
import java.util.Optional;

/**
 * Passes rows on, and refuses one that repeats a key, because it would overwrite the earlier row. Keeps a hash table of the keys' 64-bit
 * hashes, which moves to a temporary file beyond two million keys.
 */
public final class DistinctRows implements RowSource {
    private static final int SLOTS_IN_HEAP_MAX = 1 << 22;

    private final RowSource rows;
    private long slots = 1 << 12;
    private MemorySegment hashes = MemorySegment.ofArray(new long[(int) slots]);
    private long size;

    /** Reads from the source, and closes it. */
    public DistinctRows(RowSource rows) {
        this.rows = rows;
    }

    @Override
    public Optional<SourceRow> next() throws IOException {
        Optional<SourceRow> row = rows.next();
        if (row.isPresent()) {
            add(row.get());
        }
        return row;
    }

    @Override
    public List<String> notes() {
        return rows.notes();
    }

    @Override
    public void close() throws IOException {
        rows.close();
    }

    private void add(SourceRow row) throws IOException {
        if (!insert(hash(row.key()))) {
            throw new BadRowException(
                    row.line(),
                    "an earlier row also has the key '" + Quoting.escape(row.key())
                            + "': remove one of them, or make the keys distinct with --key-field A,B");
        }
        if (++size > slots / 2) {
            grow();
        }
    }

    /** Returns whether the hash is new. */
    private boolean insert(long hash) {
        for (long slot = hash & (slots - 1); ; slot = (slot + 1) & (slots - 1)) {
            long found = hashes.getAtIndex(JAVA_LONG, slot);
            if (found == 0 || found == hash) {
                hashes.setAtIndex(JAVA_LONG, slot, hash);
                return found == 0;
            }
        }
    }

    private void grow() throws IOException {
        MemorySegment old = hashes;
        slots *= 2;
        if (slots <= SLOTS_IN_HEAP_MAX) {
            hashes = MemorySegment.ofArray(new long[(int) slots]);
        } else {
            try (var file = FileChannel.open(Files.createTempFile("kvctl-keys-", null), READ, WRITE, DELETE_ON_CLOSE)) {
                hashes = file.map(FileChannel.MapMode.READ_WRITE, 0, slots * Long.BYTES, Arena.ofAuto());
            }
        }
        for (long slot = 0; slot < slots / 2; slot++) {
            long hash = old.getAtIndex(JAVA_LONG, slot);
            if (hash != 0) {
                insert(hash);
            }
        }
    }

    /** FNV-1a with an extra mixing step. Never returns 0, which marks an empty slot. */
    private static long hash(Bytes key) {
        long hash = 0xcbf29ce484222325L;
        for (byte each : key.toArray()) {
            hash = (hash ^ (each & 0xff)) * 0x100000001b3L;
        }
        hash ^= hash >>> 32;
        return hash == 0 ? 1 : hash;
    }
}
