package io.ratiskv.server.storage;

import java.io.IOException;
import java.io.InputStream;
import java.net.JarURLConnection;
import java.net.URL;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Optional;
import java.util.jar.JarEntry;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDB;
import org.rocksdb.util.Environment;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads RocksDB's native library, which must be a separate file. On its own, RocksDB unpacks 17 MB at every start and
 * deletes them at exit, unless the process is killed. This class unpacks the library once, and later processes reuse
 * it.
 *
 * <p>Thread: any.
 */
public final class NativeCode {
    private static final Logger LOG = LoggerFactory.getLogger(NativeCode.class);

    /** What RocksDB looks for in a directory that it is given; in its jar the name is another. */
    static final String FILE = Environment.getJniLibraryFileName("rocksdbjni");

    private NativeCode() {}

    /**
     * Loads the library. Call it before the first store is opened. If the directory cannot be used, this is logged and
     * RocksDB unpacks its own copy.
     *
     * @param directory caches the library for any number of processes, and is created if missing. It must not be
     *     writable by untrusted users
     */
    public static void load(Path directory) {
        Path kept = keptIn(directory);
        if (kept == null) {
            return;
        }
        try {
            RocksDB.loadLibrary(List.of(kept.toString()));
        } catch (UnsatisfiedLinkError e) {
            // From a file system that executes nothing, for instance.
            LOG.warn("RocksDB's native code cannot be loaded from {}: {}", kept, e.getMessage());
        }
    }

    /**
     * Why this process has none, and what helps; empty: it is loaded. To be asked before any data is touched: without
     * it every store seems to be damaged.
     */
    public static Optional<String> missing() {
        try {
            RocksDB.loadLibrary();
            return Optional.empty();
        } catch (RuntimeException | LinkageError e) {
            return Optional.of(explain(e) + " The member's data was not touched.");
        }
    }

    /** Returns the cause and the remedy of a failure to load the library. */
    public static String explain(Throwable failure) {
        String library = Environment.getJniLibraryFileName("rocksdb");
        if (RocksDB.class.getClassLoader().getResource(library) == null) {
            return "This build has no RocksDB library for this platform (" + library
                    + "). docs/operate/install.md lists the supported platforms, and explains how to build a"
                    + " release for another architecture.";
        }
        String cause = String.valueOf(failure.getCause() == null ? failure : failure.getCause());
        return "RocksDB's native library cannot be loaded: " + cause + ". " + remedy(cause);
    }

    /** Returns the remedy for an error of the system's dynamic linker, or of unpacking the library. */
    private static String remedy(String error) {
        if (error.contains("GLIBC") || error.contains("CXXABI") || error.contains("newer than running OS")) {
            return "The system's C or C++ library is too old: use a newer release of the operating system.";
        }
        if (error.contains("libstdc++") || error.contains("libgcc_s")) {
            return "Install the C++ library: 'apk add libstdc++' on Alpine, 'apt install libstdc++6' on Debian.";
        }
        if (error.contains("dependent libraries")) {
            return "Install the Microsoft Visual C++ Redistributable for x64.";
        }
        if (error.contains("ld-linux") || error.contains("libc.musl")) {
            return "It was built for another C library: set ROCKSDB_MUSL_LIBC to true on Alpine, otherwise to false.";
        }
        return "Java unpacks it into its directory for temporary files, which must exist, have 20 MB free and allow"
                + " execution; -Djava.io.tmpdir=DIRECTORY names another one (for 'kvctl up', in"
                + " KVCTL_SERVER_JAVA_OPTS).";
    }

    /** The directory below this one that holds it; null: it cannot be kept. */
    static @Nullable Path keptIn(Path directory) {
        URL packed = RocksDB.class.getClassLoader().getResource(Environment.getJniLibraryFileName("rocksdb"));
        try {
            return packed != null && packed.openConnection() instanceof JarURLConnection jar
                    ? unpacked(jar, directory)
                    : null;
        } catch (IOException e) {
            LOG.warn(
                    "RocksDB's native code is unpacked again, since it cannot be kept in {}: {}",
                    directory,
                    e.toString());
            return null;
        }
    }

    /** Named by what is in it, so that another version finds another one. */
    private static Path unpacked(JarURLConnection jar, Path directory) throws IOException {
        jar.setUseCaches(false);
        try (InputStream in = jar.getInputStream()) {
            JarEntry entry = jar.getJarEntry();
            Path home = directory.toAbsolutePath().resolve("rocksdb-" + Long.toHexString(entry.getCrc()));
            Path file = home.resolve(FILE);
            if (!Files.exists(file) || Files.size(file) != entry.getSize()) {
                Files.createDirectories(home);
                Path draft = Files.createTempFile(home, FILE, ".part");
                try {
                    Files.copy(in, draft, StandardCopyOption.REPLACE_EXISTING);
                    Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE);
                } catch (FileSystemException e) {
                    // Windows cannot replace the copy that another member has unpacked and loaded in the meantime.
                    if (file.toFile().length() != entry.getSize()) {
                        throw e;
                    }
                } finally {
                    Files.deleteIfExists(draft);
                }
            }
            return home;
        }
    }
}
