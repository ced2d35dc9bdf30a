package io.ratiskv.cli.command.backup;

import io.ratiskv.cli.archive.Replica;
import io.ratiskv.cli.local.RestoreTool.NewCluster;
import io.ratiskv.cli.local.RestoreTool.Restored;
import io.ratiskv.cli.output.Format;
import io.ratiskv.cli.output.Row;
import io.ratiskv.cli.session.Session;
import io.ratiskv.protocol.units.Units;
import java.time.Duration;
import java.time.Instant;
import java.util.Locale;
import java.util.function.UnaryOperator;

/** Prints the result of a restore or a promotion. It measures the time from its creation. */
final class RestoreReport {
    private final Session session;
    private final NewCluster cluster;
    private final long startedNanos = System.nanoTime();

    RestoreReport(Session session, NewCluster cluster) {
        this.session = session;
        this.cluster = cluster;
    }

    void unchanged() {
        session.console()
                .note("left unchanged: the directory already holds the data of "
                        + String.join(", ", cluster.directories().keySet()) + " of cluster " + cluster.id());
    }

    void ofBackup(String file, Restored restored) {
        print("restored " + file, restored, row -> row, "");
    }

    /** @param completeAt the state holds every write that was acknowledged before; 0 if that is not known */
    void ofArchive(String did, Restored restored, Replica.Position old, long completeAt) {
        String time = completeAt == 0 ? "" : Instant.ofEpochMilli(completeAt).toString();
        print(
                did,
                restored,
                row -> row.number("oldRevision", old.revision())
                        .text("completeAt", time)
                        .number("oldIndex", old.index()),
                "; it holds the old cluster's log index " + old.index() + " and revision " + old.revision()
                        + (time.isEmpty() ? "" : ", with all writes up to " + time));
    }

    private void print(String did, Restored restored, UnaryOperator<Row> more, String ending) {
        Duration took = Duration.ofNanos(System.nanoTime() - startedNanos);
        Row row = new Row()
                .text("cluster", cluster.id())
                .text("members", String.join(",", cluster.directories().keySet()))
                .number("revision", restored.revision())
                .number("keys", restored.keys())
                .text("origin", restored.origin())
                .number("tookMillis", took.toMillis(), Units.time(took));
        session.output(Format.SIMPLE)
                .one(
                        more.apply(row),
                        String.format(
                                Locale.ROOT,
                                "%s for cluster %s: members %s, %,d keys, in %s%s",
                                did,
                                cluster.id(),
                                String.join(", ", cluster.directories().keySet()),
                                restored.keys(),
                                Units.time(took),
                                ending));
        session.console()
                .note("the cluster is paused, and delivers no messages. Once it runs, check what 'kvctl restore report'"
                        + " lists, and then run 'kvctl restore accept'");
    }
}
