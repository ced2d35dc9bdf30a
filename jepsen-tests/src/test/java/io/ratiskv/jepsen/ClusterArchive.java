package io.ratiskv.jepsen;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.client.KeyValue;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Range;
import io.ratiskv.jepsen.KvctlProcess.Jit;
import io.ratiskv.jepsen.KvctlProcess.Result;
import io.ratiskv.jepsen.cluster.ClusterSpec;
import io.ratiskv.jepsen.cluster.LocalCluster;
import io.ratiskv.jepsen.cluster.Member;
import io.ratiskv.jepsen.workload.Clients;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Runs the {@code kvctl} commands for one cluster's archive, which is kept in the cluster's directory. */
final class ClusterArchive {
    static final String COMPLETE = "ratiskv_archive_complete_timestamp_seconds";

    private final LocalCluster cluster;
    private final Jit jit;

    ClusterArchive(LocalCluster cluster, Jit jit) {
        this.cluster = cluster;
        this.jit = jit;
    }

    Path target() {
        return cluster.directory().resolve("archive");
    }

    KvctlProcess startArchiver(String... options) {
        return KvctlProcess.service(cluster.directory().resolve("archiver"), jit, archiveRun(options));
    }

    /** Archives what has been acknowledged, with a base if the last one is older than a second. */
    void addBase() {
        run("once", archiveRun("--once", "--base-every=1s"));
    }

    private String[] archiveRun(String... options) {
        return Stream.concat(
                        Stream.of("archive", "run", target().toString(), "--endpoints=" + cluster.endpoints()),
                        Stream.of(options))
                .toArray(String[]::new);
    }

    /** Waits until every write that was acknowledged by now can be restored. */
    static void awaitComplete(KvctlProcess archiver) {
        archiver.awaitMetric(COMPLETE, System.currentTimeMillis() / 1e3);
        archiver.awaitMetric("ratiskv_archive_restorable", 1);
    }

    /** Reads every object, and requires that none is missing or damaged. */
    Result verify() {
        return run("show", "archive", "show", target().toString(), "--verify", "--max-age=1h");
    }

    /** Prepares a cluster of one member, for a restore or a promotion to fill. */
    LocalCluster prepareSuccessor(String name) {
        return prepareSuccessor(name, false);
    }

    LocalCluster prepareSuccessor(String name, boolean keepsName) {
        ClusterSpec spec = Scenario.spec(name).root(cluster.directory()).members(1);
        return LocalCluster.prepare(keepsName ? spec.clusterId(cluster.clusterId()) : spec);
    }

    KvctlProcess startStandby(LocalCluster successor) {
        return KvctlProcess.service(
                successor.directory().resolve("standby"),
                jit,
                "standby",
                "run",
                target().toString(),
                dataOf(successor));
    }

    Result promote(LocalCluster successor) {
        return run(
                "promote", "standby", "promote", dataOf(successor), "--member=n1", idOf(successor), sameId(successor));
    }

    Result restore(LocalCluster successor, long revision) {
        return run(
                "restore-" + revision,
                "snapshot",
                "restore",
                target().toString(),
                "--before-revision=" + (revision + 1),
                dataOf(successor),
                "--member=n1",
                idOf(successor),
                sameId(successor));
    }

    /** Restores this revision, starts a member on the result, and compares it with the original's history. */
    void assertRestores(long revision, KvClient original) {
        try (LocalCluster restored = prepareSuccessor("restored-" + revision)) {
            assertThat(restore(restored, revision).number("oldRevision")).isEqualTo(revision);
            start(restored);
            try (KvClient client = Clients.open(restored.endpoints(), "restored")) {
                List<KeyValue> found = read(client, Range.all());
                assertSameKeys(found, original, revision);
                System.out.printf("revision %d: %d keys equal the original's%n", revision, found.size());
            }
        }
    }

    /** Compares keys, values, versions and revisions. */
    static void assertSameKeys(List<KeyValue> found, KvClient original, long revision) {
        Set<KeyValue> expected = new HashSet<>(read(original, Range.all().atRevision(revision)));
        assertThat(found.stream().filter(entry -> !expected.remove(entry)).toList())
                .as("keys that the original did not have at revision %d", revision)
                .isEmpty();
        assertThat(expected)
                .as("keys of revision %d that are missing", revision)
                .isEmpty();
    }

    static List<KeyValue> read(KvClient client, Range range) {
        try (Stream<KeyValue> entries = client.scan(range)) {
            return entries.toList();
        }
    }

    static void start(LocalCluster cluster) {
        cluster.members().forEach(Member::start);
        cluster.awaitServing(TIMEOUT);
    }

    private Result run(String name, String... words) {
        return KvctlProcess.run(cluster.directory().resolve(name), jit, words);
    }

    private static String dataOf(LocalCluster successor) {
        return "--data-dir=" + successor.member("n1").dataDirectory();
    }

    private String sameId(LocalCluster successor) {
        return "--same-cluster-id=" + successor.clusterId().equals(cluster.clusterId());
    }

    private static String idOf(LocalCluster successor) {
        return "--new-cluster-id=" + successor.clusterId();
    }
}
