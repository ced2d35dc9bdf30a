package io.ratiskv.jepsen;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ratiskv.client.Consume;
import io.ratiskv.client.ConsumeHandle;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Message;
import io.ratiskv.client.QueueSpec;
import io.ratiskv.client.Queues;
import io.ratiskv.jepsen.KvctlProcess.Jit;
import io.ratiskv.jepsen.cluster.ClusterSpec;
import io.ratiskv.jepsen.cluster.Distribution;
import io.ratiskv.jepsen.cluster.Hosts;
import io.ratiskv.jepsen.cluster.LocalCluster;
import io.ratiskv.jepsen.cluster.Member;
import io.ratiskv.jepsen.cluster.ServerCommand;
import io.ratiskv.jepsen.load.Load;
import io.ratiskv.jepsen.nemesis.Nemeses;
import io.ratiskv.jepsen.nemesis.Nemesis;
import io.ratiskv.jepsen.nemesis.Pace;
import io.ratiskv.jepsen.nemesis.Schedule;
import io.ratiskv.jepsen.nemesis.Timeline;
import io.ratiskv.testing.TestSeed;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Archives a cluster during faults and during an upgrade, and compares restores with the cluster's own history. */
@Tag("soak")
class ArchiveIT {
    private static final long SEED = Long.getLong("archive.seed", TestSeed.get());
    private static final Duration FAULT_TIME = Duration.ofSeconds(Long.getLong("archive.seconds", 180));
    private static final int RESTORES = Integer.getInteger("archive.restores", 5);

    /** Without {@code compact}, because the comparison needs the whole history. */
    private static final String FAULTS =
            System.getProperty("archive.faults", "process,partition,proxy-cut,wipe-one,remove-member,snapshot-now");

    private static final Pace PACE = new Pace(Duration.ofSeconds(6), Duration.ofSeconds(2), Duration.ofSeconds(5), 2);

    /** Without root there are no partitions. */
    @Test
    void an_archive_that_is_written_during_faults_restores_random_revisions() throws IOException {
        ClusterSpec spec = Scenario.specForElections("archive-faults").proxied(SEED);
        try (LocalCluster cluster = LocalCluster.start(Hosts.unavailable().isEmpty() ? spec.hosts() : spec);
                Scenario scenario = new Scenario()) {
            ClusterArchive archive = new ClusterArchive(cluster, Jit.QUICK);
            KvClient original = scenario.client(cluster);
            long first;
            long last;
            try (KvctlProcess archiver = archive.startArchiver("--base-every=1m")) {
                archiver.awaitMetric("ratiskv_archive_restorable", 1);
                first = original.put("first", "").revision();
                try (RunningWorkloads workloads =
                        new RunningWorkloads(cluster, SEED, "bank", "ledger", "append", "queue")) {
                    workloads.awaitCalls(20);
                    injectFaults(cluster, archiver);
                    cluster.awaitServing(TIMEOUT);
                    workloads.awaitCalls(20);
                    last = original.put("last", "").revision();
                    ClusterArchive.awaitComplete(archiver);
                    workloads.finish();
                }
            }
            System.out.println(archive.verify().output());
            // One revision from each part of the run. A gap fails the restores within it.
            Random random = new Random(SEED);
            long part = (last - first) / RESTORES;
            for (int i = 0; i < RESTORES; i++) {
                archive.assertRestores(first + i * part + random.nextLong(part), original);
            }
            archive.assertRestores(last, original);
        }
    }

    /** Continues beyond its time until every kind of fault has been started. */
    private static void injectFaults(LocalCluster cluster, KvctlProcess archiver) {
        Nemeses nemeses = Nemeses.of(cluster);
        List<Nemesis> kinds = new ArrayList<>(nemeses.select(FAULTS));
        kinds.removeIf(kind -> kind.unavailable().isPresent());
        kinds.add(new ArchiverKill(archiver));
        Timeline timeline = new Timeline(System.nanoTime());
        try (Schedule schedule = Schedule.start(kinds, PACE, SEED, timeline, nemeses::heal)) {
            await("every kind of fault")
                    .pollDelay(FAULT_TIME)
                    .atMost(FAULT_TIME.plus(TIMEOUT.multipliedBy(3)))
                    .until(() -> timeline.counts().size() == kinds.size());
        }
        System.out.println("faults: " + timeline.counts() + ", without evidence: " + timeline.unseen() + ", problems: "
                + timeline.problems());
        assertThat(timeline.violations()).isEmpty();
        assertThat(timeline.problems()).isEmpty();
        assertThat(timeline.unseen()).as("faults without evidence").isEmpty();
    }

    /** The old members are {@code -Dold.build}, on recorded disks. */
    @Test
    void a_restore_crosses_an_upgrade_and_the_change_from_log_format_4_to_8() throws IOException {
        Distribution old = Scenario.requireOldBuild();
        try (var _ = RecordedDisks.awaitTurn();
                LocalCluster cluster = LocalCluster.prepare(
                        RecordedDisks.onFormat4(Scenario.specForElections(RecordedDisks.CLUSTER)));
                Scenario scenario = new Scenario()) {
            Map<Member, ServerCommand> upgraded = new HashMap<>();
            for (Member member : cluster.members()) {
                upgraded.put(member, member.command());
                member.startNextAs(old.command(member.command()));
            }
            ClusterArchive.start(cluster);
            // The archive begins during the upgrade. The leader remains an old one.
            Member first = cluster.follower();
            Scenario.restartAs(cluster, first, upgraded.get(first));

            ClusterArchive archive = new ClusterArchive(cluster, Jit.QUICK);
            KvClient original = scenario.client(cluster);
            Queues queues = original.queues();
            queues.define(QueueSpec.of("jobs"));
            List<Long> revisions = new ArrayList<>();
            try (KvctlProcess archiver = archive.startArchiver()) {
                archiver.awaitMetric("ratiskv_archive_restorable", 1);
                // The queue workload needs format 5, which changes how messages are delivered.
                try (RunningWorkloads workloads = new RunningWorkloads(cluster, SEED, "bank", "ledger");
                        ConsumeHandle consumer = queues.consume(
                                Consume.from("jobs"), (message, tx) -> tx.put("done/" + message.bodyText(), ""));
                        Load messages = Load.sequential(
                                20,
                                n -> CompletableFuture.supplyAsync(
                                        () -> queues.send(Message.to("jobs").body(Long.toString(n)))))) {
                    workloads.awaitCalls(100);
                    RecordedDisks.awaitLogFormat(cluster, 4);
                    revisions.add(original.put("step", "one new member").revision());

                    for (Member member : cluster.members()) {
                        if (member != first) {
                            Scenario.restartAs(cluster, member, upgraded.get(member));
                            workloads.awaitCalls(40);
                        }
                    }
                    RecordedDisks.awaitLogFormat(cluster, 8);
                    queues.bind("events", "jobs", "a.*");
                    workloads.awaitCalls(100);
                    revisions.add(original.put("step", "format 8").revision());
                    ClusterArchive.awaitComplete(archiver);
                    workloads.finish();
                    assertThat(original.get("done/0")).isPresent();
                }
            }
            assertThat(archive.verify().number("bases"))
                    .as("bases, so that a restore replays the whole upgrade")
                    .isOne();
            revisions.forEach(revision -> archive.assertRestores(revision, original));
        }
    }

    /** Kills the archiver, and starts it again as a service manager would. It must not exit for any other reason. */
    private static final class ArchiverKill implements Nemesis {
        private final KvctlProcess archiver;
        private boolean isKilled;

        ArchiverKill(KvctlProcess archiver) {
            this.archiver = archiver;
        }

        @Override
        public String name() {
            return "kill-archiver";
        }

        @Override
        public Optional<String> unavailable() {
            return Optional.empty();
        }

        @Override
        public String begin(Random random) {
            if (!archiver.process().isAlive()) {
                throw new IllegalStateException(
                        "the archiver has exited:\n" + archiver.process().log());
            }
            archiver.process().kill();
            isKilled = true;
            return "kill -9 of the archiver";
        }

        @Override
        public void end() {
            if (isKilled) {
                isKilled = false;
                archiver.start();
            }
        }

        @Override
        public Optional<String> evidence() {
            return archiver.process().pid().stream()
                    .mapToObj(pid -> "new process " + pid)
                    .findFirst();
        }
    }
}
