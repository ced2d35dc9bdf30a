package io.ratiskv.server.storage;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The store's directory, and the files that mark the store as damaged. */
final class StoreDirectory {
    private static final Logger LOG = LoggerFactory.getLogger(StoreDirectory.class);

    /** Holds the reason. See {@link StoreDamage#discardAtNextStart}. */
    static final String CORRUPT_FLAG = "CORRUPT";

    /** Holds the finding. See {@link StoreDamage#report}. */
    private static final String DAMAGE_RECORD = "DAMAGED";

    private static final String WHAT_TO_DO = ": " + StoreException.REFILL;

    private final Path path;
    private final StoreDamage damage;
    private final TableSum size = new TableSum(System::nanoTime);
    private volatile @Nullable FileStore disk;

    StoreDirectory(Path path) {
        this.path = path;
        this.damage = new StoreDamage(path.resolve(DAMAGE_RECORD), path.resolve(CORRUPT_FLAG));
    }

    StoreDamage damage() {
        return damage;
    }

    Path path() {
        return path;
    }

    void prepare() {
        try {
            Files.createDirectories(path);
            Path flag = path.resolve(CORRUPT_FLAG);
            if (Files.exists(flag)) {
                throw new StoreException(
                        StoreException.Kind.CORRUPT,
                        "the store in " + path + " was found damaged earlier ("
                                + Files.readString(flag).strip() + ")" + WHAT_TO_DO);
            }
            damage.load();
        } catch (IOException e) {
            throw new StoreException(StoreException.Kind.IO, "cannot use " + path + " for the store: " + e, e);
        }
    }

    /** 0 if it is not known: a question about the size must not stop a member. */
    long sizeBytes() {
        return size.of(this::fileSizes);
    }

    private long[] fileSizes() {
        try (Stream<Path> files = Files.list(path)) {
            return files.mapToLong(StoreDirectory::sizeOf).toArray();
        } catch (IOException | UncheckedIOException e) {
            LOG.warn("The size of the store in {} is not known: {}", path, e.toString());
            return new long[0];
        }
    }

    /** What its disk has left. */
    long freeBytes() throws IOException {
        FileStore known = disk;
        if (known == null) {
            // Finding out which disk it is reads the list of all that are mounted: not for every moment.
            known = Files.getFileStore(path);
            disk = known;
        }
        return known.getUsableSpace();
    }

    /** A failure after which the store cannot continue. */
    StoreException fault(String doing, RocksDBException cause) {
        return describe(doing, cause, WHAT_TO_DO);
    }

    /** A failure of one read. */
    StoreException readFault(RocksDBException cause) {
        return describe("read", cause, "");
    }

    private StoreException describe(String doing, RocksDBException cause, String remedyForDamage) {
        String sentence = "cannot " + doing + " the store in " + path + ": " + cause.getMessage();
        StoreException.Kind kind = kindOf(cause);
        if (kind != StoreException.Kind.CORRUPT) {
            return new StoreException(kind, sentence, cause);
        }
        damage.report(String.valueOf(cause.getMessage()));
        return new StoreException(kind, sentence + remedyForDamage, cause);
    }

    private static StoreException.Kind kindOf(RocksDBException cause) {
        Status status = cause.getStatus();
        if (status == null) {
            return StoreException.Kind.IO;
        }
        if (status.getCode() == Status.Code.Corruption) {
            return StoreException.Kind.CORRUPT;
        }
        if (status.getSubCode() == Status.SubCode.NoSpace) {
            return StoreException.Kind.NO_SPACE;
        }
        String state = status.getState() == null ? "" : status.getState().toLowerCase(Locale.ROOT);
        // RocksDB has no code of its own for this; the text is that of env/io_posix and env_posix.cc.
        return state.contains("lock") && status.getCode() == Status.Code.IOError
                ? StoreException.Kind.IN_USE
                : StoreException.Kind.IO;
    }

    private static long sizeOf(Path file) {
        try {
            return Files.size(file);
        } catch (NoSuchFileException e) {
            return 0; // compacted away meanwhile
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public String toString() {
        return path.toString();
    }
}
