package io.ratiskv.jepsen.nemesis;

import io.ratiskv.jepsen.cluster.LocalCluster;
import io.ratiskv.jepsen.cluster.Member;
import io.ratiskv.jepsen.cluster.MovingHosts;
import io.ratiskv.jepsen.cluster.Poll;
import io.ratiskv.jepsen.cluster.PollTimeoutException;
import io.ratiskv.protocol.StatusResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Random;

/**
 * Restarts members at different IP addresses while their host names stay the same. Within a minute of the restart, all
 * members must serve again, with one leader and one configuration. Runs alone, because it may also wipe a member.
 *
 * <p>Evidence: the new addresses, or the number of lookups that were delayed.
 */
final class AddressChange implements Nemesis {
    private static final Duration RECOVERY_TIMEOUT = Duration.ofSeconds(60);
    private static final Duration SLOW_LOOKUP = Duration.ofSeconds(2);

    /** The ways to lose an address. Successive faults take them in turn. */
    private enum Cause {
        /** The leader shuts down and is rescheduled. */
        LEADER_RESCHEDULED,
        /** The machine of one member fails. */
        MACHINE_LOST,
        /** The machines of two or more members, possibly of all, fail together. */
        SEVERAL_MACHINES_LOST,
        /** The machine of one member fails, and its disk is lost. */
        MACHINE_AND_DISK_LOST
    }

    private final LocalCluster cluster;
    private final boolean slowDns;
    private int turn;
    private String evidence = "";

    private AddressChange(LocalCluster cluster, boolean slowDns) {
        this.cluster = cluster;
        this.slowDns = slowDns;
    }

    static AddressChange plain(LocalCluster cluster) {
        return new AddressChange(cluster, false);
    }

    /** The same while each DNS lookup by a member takes two seconds. */
    static AddressChange withSlowDns(LocalCluster cluster) {
        return new AddressChange(cluster, true);
    }

    @Override
    public String name() {
        return slowDns ? "slow-dns" : "address-change";
    }

    @Override
    public boolean alone() {
        return true;
    }

    @Override
    public Optional<String> unavailable() {
        return cluster.movingHosts().isEmpty() ? Optional.of("needs --host-names") : Processes.unlessThree(cluster);
    }

    @Override
    public String begin(Random random) {
        evidence = "";
        Processes.reviveAll(cluster, RECOVERY_TIMEOUT);
        if (slowDns) {
            hosts().names().slowDown(SLOW_LOOKUP);
        }
        Cause cause = List.of(Cause.values()).get(turn++ % Cause.values().length);
        List<Member> victims = victims(cause, random);
        if (cause == Cause.LEADER_RESCHEDULED) {
            victims.get(0).process().terminate();
            victims.get(0).process().awaitExit(RECOVERY_TIMEOUT);
        }
        victims.forEach(hosts()::takeOffline);
        if (cause == Cause.MACHINE_AND_DISK_LOST) {
            victims.forEach(Member::killAndWipe);
        }
        List<String> moves = new ArrayList<>();
        victims.forEach(member -> moves.add(member.id() + " to " + hosts().startElsewhere(member, random)));
        if (!slowDns) {
            evidence = String.join(", ", moves);
        }
        return cause.name().toLowerCase(Locale.ROOT).replace('_', ' ') + ": " + Processes.names(victims)
                + ", recovered after " + awaitRecovery(victims).toMillis() + " ms";
    }

    private List<Member> victims(Cause cause, Random random) {
        return switch (cause) {
            case LEADER_RESCHEDULED -> Processes.leader(cluster, random);
            case MACHINE_LOST, MACHINE_AND_DISK_LOST -> Processes.some(cluster, 1, random);
            case SEVERAL_MACHINES_LOST ->
                Processes.some(cluster, 2 + random.nextInt(cluster.members().size() - 1), random);
        };
    }

    private Duration awaitRecovery(List<Member> moved) {
        // The time that a JVM needs to start depends on the machine and does not count.
        moved.forEach(member -> Poll.until(member.id() + " to listen", LocalCluster.START_TIMEOUT, member::greeting));
        long start = System.nanoTime();
        try {
            Poll.until(
                    "one leader and one configuration on all members",
                    RECOVERY_TIMEOUT,
                    () -> Processes.agreed(cluster.members()).filter(agreed -> hasOneCompleteConfiguration()));
            cluster.awaitServing(RECOVERY_TIMEOUT.minusNanos(System.nanoTime() - start));
        } catch (PollTimeoutException e) {
            Processes.up(cluster).forEach(member -> member.process().dumpThreads());
            throw new GuaranteeViolationException(
                    "the cluster did not recover after " + Processes.names(moved) + " moved: " + e.getMessage());
        }
        return Duration.ofNanos(System.nanoTime() - start);
    }

    private boolean hasOneCompleteConfiguration() {
        int size = cluster.members().size();
        List<StatusResponse> statuses = Processes.statuses(cluster.members());
        return statuses.size() == size
                && statuses.get(0).getMembersCount() == size
                && statuses.stream()
                                .map(StatusResponse::getMembersList)
                                .distinct()
                                .count()
                        == 1;
    }

    @Override
    public void end() {
        long delayed = slowDns
                ? cluster.movingHosts()
                        .map(hosts -> hosts.names().restoreSpeed())
                        .orElse(0L)
                : 0;
        if (delayed > 0) {
            evidence = delayed + " lookups delayed";
        }
    }

    @Override
    public Optional<String> evidence() {
        return evidence.isEmpty() ? Optional.empty() : Optional.of(evidence);
    }

    private MovingHosts hosts() {
        return cluster.movingHosts().orElseThrow();
    }
}
