package io.ratiskv.cli.command;

import io.ratiskv.cli.local.ClusterDirectory;
import io.ratiskv.cli.local.ClusterLayout;
import io.ratiskv.cli.local.ClusterProcesses;
import io.ratiskv.cli.local.LocalClusterException;
import io.ratiskv.cli.session.Session;
import io.ratiskv.cli.session.UsageException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Which local cluster. */
final class ClusterOptions {
    @Option(
            names = "--dir",
            paramLabel = "DIRECTORY",
            description = "Directory of the cluster. Else $KVCTL_DIR, else .ratis-kv in the working directory.")
    private @Nullable Path directory;

    /** Refuses what no cluster can be made with. */
    static void check(int nodes, int basePort) {
        try {
            new ClusterLayout("new", nodes, basePort, false);
        } catch (LocalClusterException wrong) {
            throw new UsageException(String.valueOf(wrong.getMessage()));
        }
    }

    ClusterDirectory directory(Session session) {
        return session.clusterDirectory(directory);
    }

    /** The cluster that was made there. */
    ClusterProcesses cluster(Session session) {
        return clusterIn(directory(session), "--dir");
    }

    /** @param option names the place */
    static ClusterProcesses clusterIn(ClusterDirectory place, String option) {
        return place.read()
                .map(layout -> new ClusterProcesses(place, layout))
                .orElseThrow(() -> new LocalClusterException("there is no cluster in " + place.path()
                        + "; 'kvctl up' makes one, " + option + " names another place"));
    }
}
