package io.ratiskv.cli.command.common;

import io.ratiskv.cli.local.ClusterDirectory;
import io.ratiskv.cli.local.ClusterLayout;
import io.ratiskv.cli.local.ClusterProcesses;
import io.ratiskv.cli.local.LocalClusterException;
import io.ratiskv.cli.session.Session;
import io.ratiskv.cli.session.UsageException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The option that selects a local cluster. */
public final class ClusterOptions {
    @Option(
            names = "--dir",
            paramLabel = "DIRECTORY",
            description = "Directory of the local cluster. Default: $KVCTL_DIR, or .ratis-kv in the working directory.")
    private @Nullable Path directory;

    /** Rejects an invalid number of members or base port. */
    public static void check(int nodes, int basePort) {
        try {
            new ClusterLayout("new", nodes, basePort, false);
        } catch (LocalClusterException wrong) {
            throw new UsageException(String.valueOf(wrong.getMessage()));
        }
    }

    public boolean isGiven() {
        return directory != null;
    }

    public ClusterDirectory directory(Session session) {
        return session.clusterDirectory(directory);
    }

    /** Returns the cluster in the selected directory, which must exist. */
    public ClusterProcesses cluster(Session session) {
        if (session.givenOptions().containsKey("--endpoints")) {
            throw new UsageException("nothing was done: this command stops local processes, which --endpoints does not"
                    + " select; omit it, or name the cluster's directory with --dir instead");
        }
        return clusterIn(directory(session), "--dir");
    }

    /**
     * Returns the cluster in a directory.
     *
     * @param option the option to mention if there is no cluster
     */
    public static ClusterProcesses clusterIn(ClusterDirectory place, String option) {
        return place.read()
                .map(layout -> new ClusterProcesses(place, layout))
                .orElseThrow(() -> new LocalClusterException("there is no cluster in " + place.path()
                        + "; create one with 'kvctl up', or specify another directory with " + option));
    }
}
