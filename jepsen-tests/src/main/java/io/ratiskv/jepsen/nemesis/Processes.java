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

    /** So many members that are up, or fewer if there are not as many. Draws as often whoever is up. */
    static List<Member> some(LocalCluster cluster, int count, Random random) {
        List<Member> shuffled = new ArrayList<>(cluster.members());
        Collections.shuffle(shuffled, random);
        return shuffled.stream().filter(Processes::isUp).limit(count).toList();
    }

    /** The leader, or else somebody who is up. */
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

    /** Everybody is brought back and serves: before changes that want the whole cluster. */
    static void reviveAll(LocalCluster cluster, Duration timeout) {
        cluster.members().forEach(Processes::revive);
        cluster.awaitServing(timeout);
    }

    /** Why a fault that leaves a majority without one member cannot be; empty: it can. */
    static Optional<String> unlessThree(LocalCluster cluster) {
        return cluster.members().size() < 3 ? Optional.of("needs three members") : Optional.empty();
    }

    static String names(List<Member> members) {
        return members.isEmpty()
                ? "nobody"
                : String.join(", ", members.stream().map(Member::id).toList());
    }

    /** One leader and one term among them, and everybody has what the leader had committed when it was asked. */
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
