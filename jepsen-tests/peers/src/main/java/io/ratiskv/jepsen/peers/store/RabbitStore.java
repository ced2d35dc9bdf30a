package io.ratiskv.jepsen.peers.store;

import io.ratiskv.cli.bench.load.Kind;
import io.ratiskv.jepsen.cluster.Directories;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Starts three nodes of the RabbitMQ that is installed on this machine, for measuring a quorum queue. */
public final class RabbitStore implements Store {
    /** The error message for a missing installation. */
    public static final String MISSING =
            "RabbitMQ was not found. Install it (Debian: apt-get install --no-install-recommends"
                    + " rabbitmq-server), or name the directory that contains sbin/rabbitmq-server with"
                    + " --rabbitmq=DIR.";

    private static final Path DEBIAN = Path.of("/usr/lib/rabbitmq/lib");
    private static final String DIRECTORY_PREFIX = "rabbitmq_server-";

    private final Path home;

    /**
     * Uses the installation in this directory.
     *
     * @throws IllegalArgumentException if it does not contain {@code sbin/rabbitmq-server}
     */
    public RabbitStore(Path home) {
        if (!Files.isExecutable(RabbitCluster.program(home, "rabbitmq-server"))) {
            throw new IllegalArgumentException(home + " does not contain sbin/rabbitmq-server. " + MISSING);
        }
        this.home = home.toAbsolutePath().normalize();
    }

    /** Finds the installation of the Debian package. If there are several versions, returns the last by name. */
    public static Optional<Path> installed() {
        if (!Files.isDirectory(DEBIAN)) {
            return Optional.empty();
        }
        try (Stream<Path> versions = Files.list(DEBIAN)) {
            return versions.filter(
                            directory -> directory.getFileName().toString().startsWith(DIRECTORY_PREFIX))
                    .max(Comparator.naturalOrder());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public String name() {
        return "rabbitmq";
    }

    @Override
    public String version() {
        return "RabbitMQ " + home.getFileName().toString().replace(DIRECTORY_PREFIX, "");
    }

    @Override
    public List<String> settings() {
        return List.of(
                "defaults; one quorum queue over three nodes, led by the node that clients are connected to",
                "client: the official Java client; persistent messages with publisher confirms, on "
                        + RabbitTarget.CHANNELS
                        + " channels; a channel per consumer, manual acknowledgements one by one");
    }

    @Override
    public boolean supports(Optional<Kind> kind) {
        return kind.equals(Optional.of(Kind.QUEUE));
    }

    @Override
    public StoreCluster start(Path directory) {
        try {
            Directories.delete(directory);
            Files.createDirectories(directory);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return RabbitCluster.started(home, directory);
    }
}
