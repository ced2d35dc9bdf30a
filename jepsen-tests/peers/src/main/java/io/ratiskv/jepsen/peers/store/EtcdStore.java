package io.ratiskv.jepsen.peers.store;

import io.ratiskv.jepsen.cluster.Directories;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** Starts etcd clusters from a binary that is installed on this machine. */
public final class EtcdStore implements Store {
    /** The error message for a missing binary. */
    public static final String MISSING =
            "etcd was not found. Install it (Debian: apt-get install etcd-server) and put it on the"
                    + " PATH, name it with --etcd=FILE, or omit it with --stores=ours,zookeeper.";

    private final Path binary;
    private final String version;

    /**
     * Uses this etcd server binary.
     *
     * @throws IllegalArgumentException if it cannot be run
     */
    public EtcdStore(Path binary) {
        this.binary = binary.toAbsolutePath();
        this.version = askVersion(this.binary);
    }

    /** Finds etcd on the {@code PATH}. */
    public static Optional<Path> onPath() {
        String path = System.getenv().getOrDefault("PATH", "");
        return Arrays.stream(path.split(":"))
                .filter(directory -> !directory.isEmpty())
                .map(directory -> Path.of(directory, "etcd"))
                .filter(Files::isExecutable)
                .findFirst();
    }

    private static String askVersion(Path binary) {
        try {
            Process asked = new ProcessBuilder(binary.toString(), "--version")
                    .redirectErrorStream(true)
                    .start();
            String output = new String(asked.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            if (asked.waitFor() != 0 || !output.contains("etcd Version: ")) {
                throw new IllegalArgumentException(binary + " --version does not look like etcd: " + output);
            }
            return "etcd "
                    + output.lines()
                            .filter(line -> line.startsWith("etcd Version: "))
                            .findFirst()
                            .orElseThrow()
                            .substring("etcd Version: ".length());
        } catch (IOException e) {
            throw new IllegalArgumentException(binary + " cannot be run: " + e.getMessage() + "; " + MISSING, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while asking etcd for its version", e);
        }
    }

    @Override
    public String name() {
        return "etcd";
    }

    @Override
    public String version() {
        return version;
    }

    @Override
    public List<String> settings() {
        return List.of(
                "defaults, so fsync on, plus: " + String.join(" ", EtcdCluster.FLAGS)
                        + " (a run may exceed the default quota of 2 GiB)",
                "client: plain gRPC, direct executor, no retries; 3 channels to the leader, one to each member for"
                        + " local reads and watches; a stream per watcher; linearizable reads are Range, local ones"
                        + " serializable Range; compare-and-set is Txn on the mod revision");
    }

    @Override
    public boolean compilesWhileRunning() {
        return false;
    }

    @Override
    public StoreCluster start(Path directory) {
        return start(directory, false);
    }

    @Override
    public StoreCluster startOnHosts(Path directory) {
        return start(directory, true);
    }

    private StoreCluster start(Path directory, boolean onHosts) {
        try {
            Directories.delete(directory);
            Files.createDirectories(directory);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return ClusterStarter.started(new EtcdCluster(binary, directory, onHosts));
    }
}
