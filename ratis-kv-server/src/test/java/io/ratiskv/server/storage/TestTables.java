package io.ratiskv.server.storage;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.rocksdb.EnvOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileWriter;

/** Writes and damages real tables, for tests of snapshots that need no store. */
public final class TestTables {
    /** RocksDB gives each table a random id, so equal rows result in equal files only if those are remembered. */
    private static final Map<String, byte[]> WRITTEN = new HashMap<>();

    private TestTables() {}

    /** Writes a table of one row. Rows of equal length result in tables of equal size. */
    public static synchronized Path write(Path table, String row) throws IOException {
        byte[] known = WRITTEN.get(row);
        if (known != null) {
            return Files.write(table, known);
        }
        RocksDB.loadLibrary();
        try (EnvOptions environment = new EnvOptions();
                Options options = new Options();
                SstFileWriter writer = new SstFileWriter(environment, options)) {
            writer.open(table.toString());
            writer.put("key".getBytes(UTF_8), row.getBytes(UTF_8));
            writer.finish();
        } catch (RocksDBException e) {
            throw new IOException(e);
        }
        WRITTEN.put(row, Files.readAllBytes(table));
        return table;
    }

    /** Flips a bit of the first data block, in place. */
    public static void damage(Path table) throws IOException {
        byte[] bytes = Files.readAllBytes(table);
        bytes[5] ^= 1;
        Files.write(table, bytes);
    }
}
