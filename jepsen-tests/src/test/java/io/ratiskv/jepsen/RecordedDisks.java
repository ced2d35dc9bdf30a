package io.ratiskv.jepsen;

import static io.ratiskv.testing.Timeouts.TIMEOUT;

import io.ratiskv.jepsen.cluster.ClusterSpec;
import io.ratiskv.jepsen.cluster.Directories;
import io.ratiskv.jepsen.cluster.LocalCluster;
import io.ratiskv.jepsen.cluster.Member;
import io.ratiskv.jepsen.cluster.Poll;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;

/**
 * Archives the members' data directories in one file, without RocksDB's own logs and lock files, and starts clusters on
 * them.
 */
final class RecordedDisks {
    static final Path RELEASES = Path.of("src", "test", "resources", "compat");
    static final String CLUSTER = "recorded";

    private static final String NAME = "disks.zip";
    // The disks record their members' addresses. Only they use this address, and concurrent builds take turns.
    private static final String HOST = "127.83.17.5";
    private static final int FIRST_PORT = 17_100;
    private static final Duration TURN = Duration.ofMinutes(15);

    private RecordedDisks() {}

    /** Puts a cluster named {@link #CLUSTER} on these disks. It needs a {@linkplain #awaitTurn turn}. */
    static ClusterSpec on(Path data, ClusterSpec spec) {
        for (String member : List.of("n1", "n2", "n3")) {
            spec.dataDirectory(member, data.resolve(member));
        }
        return spec.at(HOST, FIRST_PORT);
    }

    /** The same for the disks of release 0.2, which have log format 4 until a member of this build leads. */
    static ClusterSpec onFormat4(ClusterSpec spec) throws IOException {
        Path data = fresh("format-4-data");
        unpack(RELEASES.resolve("0.2"), data);
        return on(data, spec);
    }

    static void awaitLogFormat(LocalCluster cluster, int format) {
        for (Member member : cluster.members()) {
            Poll.until(
                    member.id() + " to have log format " + format,
                    TIMEOUT,
                    () -> member.status().filter(status -> status.getLogFormat() == format));
        }
    }

    /** Returns an empty directory for the disks. */
    static Path fresh(String name) throws IOException {
        Path data = Path.of(System.getProperty("jepsen.runs", "target/jepsen-runs"))
                .toAbsolutePath()
                .resolve(name);
        Directories.delete(data);
        return Files.createDirectories(data);
    }

    /**
     * Waits until no other build uses the disks' addresses, and reserves them until the result is closed. The members'
     * own ports cannot do that, because they are free during a restart.
     */
    static Closeable awaitTurn() {
        return Poll.until("the addresses " + HOST + ":" + FIRST_PORT + " and following", TURN, () -> {
            try {
                return Optional.of(new ServerSocket(FIRST_PORT - 1, 1, InetAddress.getByName(HOST)));
            } catch (IOException taken) {
                return Optional.empty();
            }
        });
    }

    static void pack(Path data, Path release) throws IOException {
        try (OutputStream file = Files.newOutputStream(release.resolve(NAME));
                ZipOutputStream zip = new ZipOutputStream(file)) {
            zip.setLevel(9);
            for (Path path : Directories.files(data)) {
                String name = path.getFileName().toString();
                if (!name.startsWith("LOG") && !name.equalsIgnoreCase("lock")) {
                    ZipEntry entry =
                            new ZipEntry(data.relativize(path).toString().replace('\\', '/'));
                    entry.setTime(0);
                    zip.putNextEntry(entry);
                    Files.copy(path, zip);
                    zip.closeEntry();
                }
            }
        }
    }

    static void unpack(Path release, Path data) throws IOException {
        try (InputStream file = Files.newInputStream(release.resolve(NAME));
                ZipInputStream zip = new ZipInputStream(file)) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                Path path = data.resolve(entry.getName()).normalize();
                if (!path.startsWith(data)) {
                    throw new IOException("leads out of the directory: " + entry.getName());
                }
                Files.createDirectories(path.getParent());
                Files.copy(zip, path);
            }
        }
    }
}
