package io.ratiskv.release;

import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Removes from a jar the native libraries that the release does not need: RocksDB's for Linux on other processor
 * architectures, and Netty's optional ones for macOS and Windows. RocksDB's builds for glibc and for musl both stay.
 */
final class NativeLibraries {
    private static final Pattern OPTIONAL = Pattern.compile(".*netty.*\\.(dll|jnilib|dylib)");
    private static final Pattern ROCKSDB = Pattern.compile("/librocksdbjni-linux-?(\\w+)(-musl)?\\.so");

    private final List<String> architectures;

    /** @param architectures as {@code uname -m} prints them */
    NativeLibraries(List<String> architectures) {
        this.architectures = List.copyOf(architectures);
    }

    /** Edits the jar in place. The remaining entries keep their bytes and times, and a jar without such libraries is not touched. */
    void removeUnusable(Path jar) throws IOException {
        try (FileSystem zip = FileSystems.newFileSystem(jar);
                Stream<Path> entries = Files.walk(zip.getPath("/"))) {
            for (Path entry :
                    entries.filter(path -> isUnusable(path.toString())).toList()) {
                Files.delete(entry);
            }
        }
    }

    private boolean isUnusable(String entry) {
        Matcher rocksdb = ROCKSDB.matcher(entry);
        if (!rocksdb.matches()) {
            return OPTIONAL.matcher(entry).matches();
        }
        return !architectures.contains(
                switch (rocksdb.group(1)) {
                    case "64" -> "x86_64";
                    case "32" -> "i686";
                    default -> rocksdb.group(1);
                });
    }
}
