package io.ratiskv.junit;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.jar.JarFile;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import org.jspecify.annotations.Nullable;

/**
 * The class path of members. Their jars are embedded in this library's jar, and are unpacked once for all test runs,
 * into the cache directory that {@code kvctl} also uses.
 *
 * @param directory contains the jars, and other files that are created only once
 * @param classPath the class path of a member
 * @param packed whether the class path consists only of jars
 */
record MemberJars(Path directory, String classPath, boolean packed) {
    /** The path at which the build embeds the jars. */
    private static final String ENTRIES = "META-INF/ratis-kv/";

    private static final String PREFIX = "junit-";
    private static final Duration KEPT_UNUSED = Duration.ofDays(1);

    private static @Nullable MemberJars found;

    /** @throws IllegalStateException if they cannot be unpacked */
    static synchronized MemberJars find() {
        if (found == null) {
            found = locate();
        }
        return found;
    }

    private static MemberJars locate() {
        try {
            Path own = Path.of(MemberJars.class
                    .getProtectionDomain()
                    .getCodeSource()
                    .getLocation()
                    .toURI());
            if (Files.isDirectory(own)) {
                // In this project's own build there is no jar yet, and the server is on the class path of the tests.
                String classPath = Arrays.stream(
                                System.getProperty("java.class.path").split(File.pathSeparator))
                        .map(path -> Path.of(path).toAbsolutePath().toString())
                        .collect(Collectors.joining(File.pathSeparator));
                return new MemberJars(cache(), classPath, false);
            }
            return in(own);
        } catch (URISyntaxException | IOException e) {
            throw new IllegalStateException("cannot unpack the members' jars: " + e, e);
        }
    }

    private static MemberJars in(Path own) throws IOException {
        try (JarFile jar = new JarFile(own.toFile())) {
            List<ZipEntry> inside = jar.stream()
                    .filter(entry -> entry.getName().startsWith(ENTRIES)
                            && entry.getName().endsWith(".jar"))
                    .map(ZipEntry.class::cast)
                    .toList();
            StringBuilder content = new StringBuilder();
            inside.forEach(entry -> content.append(entry.getName()).append(entry.getCrc()));
            UUID id = UUID.nameUUIDFromBytes(content.toString().getBytes(StandardCharsets.UTF_8));
            Path directory = cache().resolve(PREFIX + id);
            if (!Files.isDirectory(directory)) {
                deleteUnused(directory.resolveSibling("."), Instant.now().minus(KEPT_UNUSED));
                unpack(jar, inside, directory);
            }
            Files.setLastModifiedTime(directory, FileTime.from(Instant.now()));
            List<String> classPath = new ArrayList<>();
            inside.forEach(entry -> classPath.add(directory.resolve(name(entry)).toString()));
            classPath.add(own.toString());
            return new MemberJars(directory, String.join(File.pathSeparator, classPath), true);
        }
    }

    /** Deletes the unused jars of other versions, because snapshot builds would otherwise fill the disk. */
    static void deleteUnused(Path cache, Instant since) throws IOException {
        try (Stream<Path> all = Files.list(cache)) {
            for (Path directory : (Iterable<Path>) all::iterator) {
                if (String.valueOf(directory.getFileName()).startsWith(PREFIX)
                        && Files.getLastModifiedTime(directory).toInstant().isBefore(since)) {
                    DataDirectories.delete(directory);
                }
            }
        }
    }

    /** Unpacks atomically, because another JVM may be doing the same. */
    private static void unpack(JarFile jar, List<ZipEntry> inside, Path directory) throws IOException {
        Path draft = Files.createTempDirectory(directory.resolveSibling("."), "draft-");
        try {
            for (ZipEntry entry : inside) {
                try (InputStream in = jar.getInputStream(entry)) {
                    Files.copy(in, draft.resolve(name(entry)));
                }
            }
            Files.move(draft, directory, StandardCopyOption.ATOMIC_MOVE);
        } catch (FileSystemException e) {
            if (!Files.isDirectory(directory)) {
                throw e;
            }
            // Another JVM finished first.
        } finally {
            DataDirectories.delete(draft);
        }
    }

    /**
     * Returns the cache directory. Users without a home directory, as in many containers, unpack the jars for each run.
     */
    private static Path cache() {
        String named = System.getenv("XDG_CACHE_HOME");
        Path parent =
                named == null || named.isEmpty() ? Path.of(System.getProperty("user.home"), ".cache") : Path.of(named);
        try {
            return Files.createDirectories(parent.resolve("ratis-kv"));
        } catch (IOException notWritable) {
            return DataDirectories.create();
        }
    }

    private static String name(ZipEntry entry) {
        return entry.getName().substring(ENTRIES.length());
    }
}
