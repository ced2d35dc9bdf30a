package io.ratiskv.jepsen.nemesis;

import io.ratiskv.jepsen.cluster.Host;
import io.ratiskv.jepsen.cluster.LocalCluster;
import io.ratiskv.jepsen.cluster.Member;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Random;

/**
 * A firewall that refuses connections between members instead of dropping their packets, so that a running member looks
 * like a crashed one. Clients reach all members. Evidence: rejected packets.
 */
final class RejectingPartition implements Nemesis {
    /** Connections from an address that a host refuses. */
    private record Rule(Host host, String from) {}

    private final LocalCluster cluster;
    private final Deque<Rule> rules = new ArrayDeque<>();
    private long rejected;

    RejectingPartition(LocalCluster cluster) {
        this.cluster = cluster;
    }

    @Override
    public String name() {
        return "partition-reject";
    }

    @Override
    public Optional<String> unavailable() {
        return Partition.needsHosts(cluster)
                .or(() -> cluster.members().size() < 2 ? Optional.of("needs two members") : Optional.empty());
    }

    @Override
    public String begin(Random random) {
        rejected = 0;
        List<Member> members = cluster.members();
        Member victim = members.get(random.nextInt(members.size()));
        List<Member> others =
                members.stream().filter(member -> member != victim).toList();
        return switch (random.nextInt(3)) {
            case 0 -> {
                others.forEach(other -> reject(victim, other));
                yield "the connections of " + victim.id() + " to all others are refused";
            }
            case 1 -> {
                others.forEach(other -> reject(other, victim));
                yield victim.id() + " refuses the connections of all others";
            }
            default -> {
                Member other = Processes.leader(cluster, random).stream()
                        .filter(others::contains)
                        .findFirst()
                        .orElse(others.get(0));
                reject(victim, other);
                reject(other, victim);
                yield victim.id() + " and " + other.id() + " refuse each other's connections";
            }
        };
    }

    private void reject(Member from, Member to) {
        Rule rule = new Rule(cluster.host(to), cluster.host(from).address());
        rule.host().rejectFrom(rule.from());
        rules.push(rule);
    }

    @Override
    public void end() {
        while (!rules.isEmpty()) {
            Rule rule = rules.pop();
            rejected += rule.host().stopRejecting(rule.from());
        }
    }

    @Override
    public Optional<String> evidence() {
        return rejected == 0 ? Optional.empty() : Optional.of(rejected + " packets rejected");
    }
}
