package io.ratiskv.server.storage;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntFunction;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

/**
 * A set of changes that are written atomically. It is encoded in RocksDB's own format, so that the whole batch needs
 * only one call into native code.
 *
 * <p>The format (RocksDB's {@code write_batch.cc}) is a sequence number (8 bytes, filled in by RocksDB) and a count (4
 * bytes, little-endian), followed for each record by a tag, the column family's number unless it is 0, and
 * length-prefixed parts.
 *
 * <p>A very large batch, such as that of a delete of many keys, continues in small chunks instead. The collector cannot
 * move large arrays, so a heap that has room for such a batch may not have it in one piece.
 */
public final class StoreBatch {
    private static final VarHandle INT = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);
    private static final int COUNT_OFFSET = 8;
    private static final int HEADER_BYTES = 12;
    private static final int LENGTH_BYTES_MAX = 5;

    private static final byte DELETION = 0x0;
    private static final byte VALUE = 0x1;
    private static final byte FAMILY_DELETION = 0x4;
    private static final byte FAMILY_VALUE = 0x5;
    private static final byte FAMILY_RANGE_DELETION = 0xE;
    private static final byte RANGE_DELETION = 0xF;
    private static final byte NO_ROW = 0x3;

    /** The minimum size of a padding record: its tag and its length. */
    private static final int FILL_BYTES_MIN = 1 + LENGTH_BYTES_MAX;

    /** The padding is at most one part in this many of the content. */
    private static final int FILLED_PART = 4;

    private static final int LARGE_BYTES = 1024 * 1024;

    /** The size beyond which a buffer does not grow. */
    static final int CONTIGUOUS_BYTES_MAX = 16 * 1024 * 1024;

    /** Four chunks with their headers fill the smallest region of the heap. */
    private static final int CHUNK_BYTES = 256 * 1024 - 64;

    private final int[] familyIds;
    /** The whole records that precede those in {@link #bytes}. */
    private final List<ByteBuffer> chunks = new ArrayList<>();

    private long chunkBytes;
    private byte[] bytes;
    private int size = HEADER_BYTES;
    private int count;

    /**
     * @param familyIds RocksDB's number of each {@link Family}, by position
     * @param buffer to be overwritten, and grown if need be
     */
    StoreBatch(int[] familyIds, byte[] buffer) {
        this.familyIds = familyIds;
        this.bytes = buffer;
        Arrays.fill(buffer, 0, HEADER_BYTES, (byte) 0);
    }

    public void put(Family family, byte[] key, byte[] row) {
        begin(family, VALUE, FAMILY_VALUE, key.length + row.length);
        append(key);
        append(row);
    }

    /** A row of several parts, which are put one after the other. */
    public void put(Family family, byte[] key, byte[] head, byte[] middle, byte[] tail) {
        int rowBytes = Math.addExact(head.length, Math.addExact(middle.length, tail.length));
        begin(family, VALUE, FAMILY_VALUE, Math.addExact(key.length, rowBytes));
        append(key);
        appendVarint(rowBytes);
        copy(head);
        copy(middle);
        copy(tail);
    }

    public void delete(Family family, byte[] key) {
        begin(family, DELETION, FAMILY_DELETION, key.length);
        append(key);
    }

    /** Deletes the rows in [from, to). */
    public void deleteRange(Family family, byte[] from, byte[] to) {
        begin(family, RANGE_DELETION, FAMILY_RANGE_DELETION, from.length + to.length);
        append(from);
        append(to);
    }

    /** Puts in everything that another batch holds, after what is here. */
    void append(StoreBatch other) {
        if (!other.chunks.isEmpty()) {
            beginChunk(0);
            chunks.addAll(other.chunks);
            chunkBytes += other.chunkBytes;
        }
        int more = other.size - HEADER_BYTES;
        ensure(more);
        System.arraycopy(other.bytes, HEADER_BYTES, bytes, size, more);
        size += more;
        count += other.count;
    }

    /**
     * Empties the batch for reuse.
     *
     * @param bufferBytesMax a larger buffer is released
     */
    void clear(long bufferBytesMax) {
        if (bytes.length > bufferBytesMax) {
            bytes = new byte[HEADER_BYTES];
        }
        Arrays.fill(bytes, 0, HEADER_BYTES, (byte) 0);
        size = HEADER_BYTES;
        count = 0;
        chunks.clear();
        chunkBytes = 0;
    }

    /** Bytes that the batch has now. */
    public long sizeBytes() {
        return chunkBytes + size;
    }

    /** The buffer, which the batch must not be used with any more. */
    byte[] buffer() {
        return bytes;
    }

    /**
     * Copies the batch into native memory. The caller closes the result.
     *
     * @param families the column families by their numbers
     */
    WriteBatch toNative(IntFunction<ColumnFamilyHandle> families) throws RocksDBException {
        if (chunks.isEmpty()) {
            return new WriteBatch(encoded());
        }
        WriteBatch copy = new WriteBatch((int) Math.min(sizeBytes(), Integer.MAX_VALUE));
        try {
            for (ByteBuffer chunk : chunks) {
                copyRecords(chunk, copy, families);
            }
            copyRecords(records(), copy, families);
            return copy;
        } catch (RocksDBException | RuntimeException e) {
            copy.close();
            throw e;
        }
    }

    private static void copyRecords(ByteBuffer records, WriteBatch to, IntFunction<ColumnFamilyHandle> families)
            throws RocksDBException {
        ByteBuffer in = records.duplicate();
        while (in.hasRemaining()) {
            byte tag = in.get();
            boolean isDefault = tag == VALUE || tag == DELETION || tag == RANGE_DELETION;
            ColumnFamilyHandle family = families.apply(isDefault ? 0 : readVarint(in));
            switch (tag) {
                case VALUE, FAMILY_VALUE -> to.put(family, readPart(in), readPart(in));
                case DELETION, FAMILY_DELETION -> to.delete(family, readPart(in));
                case RANGE_DELETION, FAMILY_RANGE_DELETION -> to.deleteRange(family, readPart(in), readPart(in));
                default -> throw new IllegalStateException("a batch has a record with the tag " + tag);
            }
        }
    }

    private static byte[] readPart(ByteBuffer in) {
        byte[] part = new byte[readVarint(in)];
        in.get(part);
        return part;
    }

    private static int readVarint(ByteBuffer in) {
        int value = 0;
        for (int shift = 0; ; shift += 7) {
            byte next = in.get();
            value |= (next & 0x7F) << shift;
            if (next >= 0) {
                return value;
            }
        }
    }

    /**
     * A batch without chunks in RocksDB's format. A large one is not copied, but padded with a record that RocksDB
     * skips. The result is then the buffer itself, and is valid until the batch changes.
     */
    byte[] encoded() {
        INT.set(bytes, COUNT_OFFSET, count);
        int rest = bytes.length - size;
        if (rest == 0) {
            return bytes;
        }
        if (rest > size / FILLED_PART || rest < FILL_BYTES_MIN) {
            return Arrays.copyOf(bytes, size);
        }
        int end = size;
        bytes[size++] = NO_ROW;
        appendFixedVarint(rest - FILL_BYTES_MIN);
        size = end;
        return bytes;
    }

    private void begin(Family family, byte tag, byte familyTag, int partBytes) {
        ensure(1 + 3 * LENGTH_BYTES_MAX + partBytes);
        int id = familyIds[family.position()];
        count++;
        if (id == 0) {
            bytes[size++] = tag;
        } else {
            bytes[size++] = familyTag;
            appendVarint(id);
        }
    }

    private void append(byte[] part) {
        appendVarint(part.length);
        copy(part);
    }

    private void copy(byte[] part) {
        System.arraycopy(part, 0, bytes, size, part.length);
        size += part.length;
    }

    private void appendVarint(int value) {
        int rest = value;
        while (rest >= 0x80) {
            bytes[size++] = (byte) (rest | 0x80);
            rest >>>= 7;
        }
        bytes[size++] = (byte) rest;
    }

    /** As long as the longest, whatever the value. */
    private void appendFixedVarint(int value) {
        int rest = value;
        for (int i = 1; i < LENGTH_BYTES_MAX; i++) {
            bytes[size++] = (byte) (rest | 0x80);
            rest >>>= 7;
        }
        bytes[size++] = (byte) rest;
    }

    /** Makes room for this many more bytes, which must begin with a record. */
    private void ensure(int more) {
        int needed = Math.addExact(size, more);
        if (needed <= bytes.length) {
            return;
        }
        if (needed > CONTIGUOUS_BYTES_MAX || !chunks.isEmpty()) {
            beginChunk(more);
        } else {
            // A large buffer grows only a little, so that recurring batches nearly fill it; see encoded().
            int grown = bytes.length + bytes.length / (bytes.length < LARGE_BYTES ? 1 : FILLED_PART);
            bytes = Arrays.copyOf(bytes, Math.max(needed, Math.min(grown, CONTIGUOUS_BYTES_MAX)));
        }
    }

    private void beginChunk(int bytesMin) {
        chunks.add(records());
        chunkBytes += size - HEADER_BYTES;
        bytes = new byte[Math.max(CHUNK_BYTES, HEADER_BYTES + bytesMin)];
        size = HEADER_BYTES;
    }

    private ByteBuffer records() {
        return ByteBuffer.wrap(bytes, HEADER_BYTES, size - HEADER_BYTES);
    }
}
