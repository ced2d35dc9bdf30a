package io.ratiskv.jepsen.system;

import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;

/** The procedures that concern the whole store: filling and freeing it, restoring it, and upgrading it. */
final class StoreProcedures {
    static final int QUOTA_MIB = 48;

    private static final int BALLAST_BYTES = 512 * 1024;
    private static final int PUTS_PER_COMMAND = 16;
    private static final int NEWEST_LOG_FORMAT = 9;

    /** The load continues after the loss of the cluster for long enough to leave a transfer in doubt. */
    private static final int UNNOTICED_SECONDS = 5;

    private final Site site;
    private final SecuredCluster cluster;

    StoreProcedures(Site site) {
        this.site = site;
        this.cluster = site.cluster();
    }

    List<Procedure> all() {
        return List.of(
                new Procedure("fill-and-free", this::fillAndFree),
                new Procedure("restore-backup", this::restoreBackup),
                new Procedure("restore-archive", this::restoreArchive));
    }

    /** Returns the procedures that lead from the previous release to this one, in their order. */
    List<Procedure> upgradeTo(Release next) {
        return List.of(
                new Procedure("upgrade", random -> upgrade(next)),
                new Procedure("activate-format", random -> activateFormat()));
    }

    /** "A disk is full": another client uses up the quota, and the operator deletes its keys. */
    private void fillAndFree(Random random) {
        byte[] noise = new byte[BALLAST_BYTES];
        random.nextBytes(noise);
        Path value = TextFiles.write(
                cluster.directory().resolve("ballast"), Base64.getEncoder().encodeToString(noise));
        fill(value);
        Instant end = Instant.now().plusSeconds(5 + random.nextInt(20));
        site.judge().awaitWorkingOrRed();
        Await.time(end);
        cluster.kvctl().batch(List.of("del ballast/ --prefix"));
    }

    /** Takes several commands, each with its own time limit: without the optimizing compiler, TLS is slow. */
    private void fill(Path value) {
        for (int first = 0; first < 4 * QUOTA_MIB * 1024 * 1024 / BALLAST_BYTES; first += PUTS_PER_COMMAND) {
            List<String> puts = IntStream.range(first, first + PUTS_PER_COMMAND)
                    .mapToObj(i -> "put ballast/" + i + " --file " + value)
                    .toList();
            Kvctl.Result result = cluster.kvctl().with("KVCTL_TIMEOUT", "15s").attemptBatch(puts);
            if (result.err().contains("storage.quota-bytes")) {
                return;
            }
        }
        throw new Finding("the store has not reported its quota, although it was sent four times as much");
    }

    private void restoreBackup(Random random) {
        Instant saved = Instant.now();
        String backup = save();
        workInLostInterval(random);
        loseCluster();
        cluster.kvctl().run("snapshot", "verify", backup);
        cluster.kvctl().run("snapshot", "inspect", backup);
        restore(List.of(backup), saved, random);
    }

    /** Restores to the end of the archive, or to a point in time. */
    private void restoreArchive(Random random) {
        Instant point = Instant.now().truncatedTo(ChronoUnit.SECONDS);
        List<String> source = new ArrayList<>(List.of(cluster.archive().toString(), "--heap", "512m"));
        if (random.nextBoolean()) {
            source.addAll(List.of("--to", point.toString()));
            workInLostInterval(random);
        }
        Await.until("the archive to be complete up to " + point, () -> site.isArchived(point.plusSeconds(2)));
        loseCluster();
        restore(source, point, random);
    }

    /** The restored store will know neither this migration nor the orders and transfers of this time. */
    private void workInLostInterval(Random random) {
        MemberProcedures.any(site.application().migrations(), random).steps().accept(random);
        site.judge().awaitGreen();
    }

    private String save() {
        String backup = cluster.directory()
                .resolve(Instant.now().toEpochMilli() + ".backup")
                .toString();
        cluster.kvctl().run("snapshot", "save", backup);
        return backup;
    }

    private void loseCluster() {
        site.journal().note("kill all members, the gateway and the archiver");
        cluster.kill();
        Await.seconds(UNNOTICED_SECONDS);
        site.application().stopForRestore();
    }

    /** "Restore", to one or three of the hosts, and "After a restore". */
    private void restore(List<String> source, Instant restored, Random random) {
        List<Member> former = cluster.members();
        List<String> report = new ArrayList<>(List.of("restore", "report"));
        for (Member member : former) {
            report.addAll(
                    List.of("--audit", member.setDiskAside().resolve("audit").toString()));
        }
        cluster.configureNewCluster(former.subList(0, Math.min(former.size(), random.nextBoolean() ? 1 : 3)));
        for (Member member : cluster.members()) {
            List<String> command = new ArrayList<>(List.of("snapshot", "restore"));
            command.addAll(source);
            command.addAll(List.of("--data-dir", member.data().toString(), "--member", member.name()));
            command.addAll(List.of("--new-cluster-id", cluster.id()));
            cluster.kvctl().run(command.toArray(String[]::new));
        }
        cluster.startMembers();
        cluster.kvctl().run("status");
        if (cluster.members().size() > 1) {
            cluster.kvctl().run("check");
        }
        cluster.kvctl().run(report.toArray(String[]::new));
        cluster.restartGateway();
        cluster.restartArchiver();
        site.application().reconnect(restored);
        cluster.kvctl().run("restore", "report");
        cluster.kvctl().run("restore", "accept");
        site.application().finishRestore();
    }

    /** "Upgrade a cluster", up to the activation. The judge has just run {@code kvctl doctor}. */
    private void upgrade(Release next) {
        save();
        cluster.use(next);
        new MemberProcedures(cluster).rollingRestart();
        cluster.archiveClassesOfKvctl();
        cluster.kvctl().run("status");
        cluster.restartGateway();
        cluster.restartArchiver();
        site.application().upgrade(next);
    }

    private void activateFormat() {
        String isActive = "min(ratiskv_raft_used_log_format) == " + NEWEST_LOG_FORMAT;
        if (site.measures(isActive)) {
            site.journal().note("the previous release has already used log format " + NEWEST_LOG_FORMAT);
            return;
        }
        cluster.set("raft.log-format", Integer.toString(NEWEST_LOG_FORMAT));
        new MemberProcedures(cluster).rollingRestart();
        Await.until("all members to use log format " + NEWEST_LOG_FORMAT, () -> site.measures(isActive));
    }
}
