package io.ratiskv.jepsen.nemesis;

import io.ratiskv.jepsen.cluster.LocalCluster;
import io.ratiskv.jepsen.cluster.Member;
import io.ratiskv.protocol.StatusResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;

/** Selects the members for a fault, restarts them, and checks that they have recovered. */
final class Processes {
    private Processes() {}

    /** Runs and is not paused. */
    static boolean isUp(Member member) {
        return member.process().isAlive() && !member.process().isPaused();
    }

    static List<Member> up(LocalCluster cluster) {
        return cluster.members().stream().filter(Processes::isUp).toList();
    }

    /** Chooses up to this many members that are up. It consumes the same random numbers whichever members are up. */
    static List<Member> some(LocalCluster cluster, int count, Random random) {
        List<Member> shuffled = new ArrayList<>(cluster.members());
        Collections.shuffle(shuffled, random);
        return shuffled.stream().filter(Processes::isUp).limit(count).toList();
    }

    /** Chooses the leader, or any member that is up if there is none. */
    static List<Member> leader(LocalCluster cluster, Random random) {
        List<Member> otherwise = some(cluster, 1, random);
        Optional<Member> leader = cluster.leader();
        return leader.map(List::of).orElse(otherwise);
    }

    /** Resumes the process if it is paused, starts it if it has ended. */
    static void revive(Member member) {
        if (member.process().isPaused()) {
            member.process().resume();
        }
        if (!member.process().isAlive()) {
            member.start();
        }
    }

    /** Restarts and resumes all members and waits until they serve. */
    static void reviveAll(LocalCluster cluster, Duration timeout) {
        cluster.members().forEach(Processes::revive);
        cluster.awaitServing(timeout);
    }

    /** Returns the reason why the cluster has no majority without one member, or empty. */
    static Optional<String> unlessThree(LocalCluster cluster) {
        return cluster.members().size() < 3 ? Optional.of("needs three members") : Optional.empty();
    }

    static String names(List<Member> members) {
        return members.isEmpty()
                ? "nobody"
                : String.join(", ", members.stream().map(Member::id).toList());
    }

    /**
     * Returns a value if these members agree on the leader and term, and each has applied everything that was committed
     * when the check started.
     */
    static Optional<Boolean> agreed(List<Member> members) {
        List<StatusResponse> before = statuses(members);
        List<StatusResponse> after = statuses(members);
        if (before.size() < members.size() || after.size() < members.size()) {
            return Optional.empty();
        }
        Set<Long> terms = after.stream().map(StatusResponse::getTerm).collect(Collectors.toSet());
        Set<String> leaders = after.stream().map(StatusResponse::getLeaderId).collect(Collectors.toSet());
        boolean led = after.stream().anyMatch(s -> s.getRole() == StatusResponse.Role.LEADER);
        long committed =
                before.stream().mapToLong(StatusResponse::getCommitIndex).max().orElse(0);
        boolean caughtUp = after.stream().allMatch(s -> s.getAppliedIndex() >= committed);
        return led && terms.size() == 1 && leaders.size() == 1 && caughtUp ? Optional.of(true) : Optional.empty();
    }

    static List<StatusResponse> statuses(List<Member> members) {
        return members.stream().flatMap(member -> member.status().stream()).toList();
    }
}
