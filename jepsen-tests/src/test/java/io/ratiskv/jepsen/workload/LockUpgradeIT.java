package io.ratiskv.jepsen.workload;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ratiskv.client.KeyRange;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Range;
import io.ratiskv.jepsen.checker.LockChecks;
import io.ratiskv.jepsen.checker.Verdict;
import io.ratiskv.jepsen.cluster.ClusterSpec;
import io.ratiskv.jepsen.cluster.Distribution;
import io.ratiskv.jepsen.cluster.LocalCluster;
import io.ratiskv.jepsen.cluster.Member;
import io.ratiskv.jepsen.cluster.ServerCommand;
import io.ratiskv.jepsen.holder.HolderHistory;
import io.ratiskv.jepsen.holder.HolderProcess;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Clients of {@code -Dold.build} and of this build share locks. The members begin on the old build, and are killed and
 * upgraded one at a time, while holders are paused beyond their leases.
 */
@Tag("soak")
class LockUpgradeIT {
    private static final Duration TTL = Duration.ofSeconds(2);
    private static final int LOCKS = 2;
    private static final int HOLDERS = 4;

    @Test
    void clients_of_two_releases_exclude_each_other_on_members_of_either_release() throws Exception {
        Path oldBuild = Path.of(requireNonNull(System.getProperty("old.build"), "-Dold.build"));
        long began = System.nanoTime();
        List<HolderProcess> holders = new ArrayList<>();
        try (LocalCluster cluster = LocalCluster.prepare(ClusterSpec.named("lock-upgrade"));
                KvClient db = KvClient.builder()
                        .endpoints(cluster.endpoints().split(",", -1))
                        .deadline(TIMEOUT)
                        .build()) {
            List<ServerCommand> upgraded =
                    cluster.members().stream().map(Member::command).toList();
            cluster.members()
                    .forEach(member -> member.startNextAs(
                                    Distribution.in(oldBuild).command(member.command()))
                            .start());
            cluster.awaitServing(TIMEOUT);
            for (int i = 0; i < LOCKS; i++) {
                db.admin().protect(KeyRange.key("data/" + i));
            }
            HolderProcess.Plan plan = new HolderProcess.Plan(
                    cluster.endpoints(), "lock/", "data/", LOCKS, TTL, true, cluster.directory());
            try (LockEffects effects = new LockEffects(db, "lock/", "data/", began, () -> {})) {
                for (int i = 0; i < HOLDERS; i++) {
                    String first = i % 2 == 0 ? clientOf(oldBuild) + File.pathSeparator : "";
                    holders.add(HolderProcess.start(plan, "holder-" + i, i, first + ServerCommand.ownClassPath()));
                }
                failOverAndPause(cluster, db, holders);
                for (int i = 0; i < upgraded.size(); i++) {
                    restart(cluster, cluster.members().get(i).startNextAs(upgraded.get(i)));
                    awaitWritesOfAll(db);
                }
                failOverAndPause(cluster, db, holders);

                holders.forEach(HolderProcess::stop);
                long end = effects.readFinally(db, LOCKS);
                List<Verdict> verdicts = LockChecks.verdicts(HolderHistory.of(holders, began, effects.finish(end)));
                System.out.println(verdicts.stream().map(Verdict::summary).toList());
                assertThat(verdicts).allMatch(Verdict::valid);
            }
        } finally {
            holders.forEach(HolderProcess::close);
        }
    }

    private static Path clientOf(Path build) throws IOException {
        try (Stream<Path> files = Files.find(
                build,
                4,
                (file, any) -> file.getFileName().toString().matches("kv-client-[\\d.]+(-SNAPSHOT)?\\.jar"))) {
            return files.findFirst().orElseThrow();
        }
    }

    private static void failOverAndPause(LocalCluster cluster, KvClient db, List<HolderProcess> holders)
            throws InterruptedException {
        awaitWritesOfAll(db);
        restart(cluster, cluster.awaitLeader(TIMEOUT));
        for (HolderProcess holder : holders) {
            holder.pause();
            Thread.sleep(TTL.toMillis() * 3 / 2); // The duration is the fault itself.
            holder.resume();
        }
        awaitWritesOfAll(db);
    }

    private static void restart(LocalCluster cluster, Member member) {
        member.kill();
        member.start();
        cluster.awaitServing(member, TIMEOUT);
    }

    /** Each value names the thread that has written it. */
    private static void awaitWritesOfAll(KvClient db) {
        Set<String> writers = new HashSet<>();
        await().until(() -> {
            db.range(Range.prefix("data/"))
                    .entries()
                    .forEach(entry -> writers.add(entry.valueText().split(":", -1)[1]));
            return writers.size() == HOLDERS * LOCKS;
        });
    }
}
