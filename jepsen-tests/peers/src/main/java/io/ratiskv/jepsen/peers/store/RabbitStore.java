package io.ratiskv.jepsen.peers.store;

import io.ratiskv.cli.bench.load.Kind;
import io.ratiskv.jepsen.cluster.Directories;
import io.ratiskv.testing.rabbitmq.RabbitInstallation;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Starts three nodes of the RabbitMQ that is installed on this machine, for measuring a quorum queue. */
public final class RabbitStore implements Store {
    /** The error message for a missing installation. */
    public static final String MISSING = RabbitInstallation.MISSING
            + " Or name the directory that contains sbin/rabbitmq-server with --rabbitmq=DIR.";

    private final RabbitInstallation installation;

    public RabbitStore(RabbitInstallation installation) {
        this.installation = installation;
    }

    @Override
    public String name() {
        return "rabbitmq";
    }

    @Override
    public String version() {
        return "RabbitMQ " + installation.version();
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
        return launch(directory, false);
    }

    @Override
    public StoreCluster startOnHosts(Path directory) {
        return launch(directory, true);
    }

    private StoreCluster launch(Path directory, boolean onHosts) {
        try {
            Directories.delete(directory);
            Files.createDirectories(directory);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return RabbitCluster.started(installation, directory, onHosts);
    }
}
