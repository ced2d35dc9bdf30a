package io.ratiskv.jepsen.liveness;

import io.ratiskv.jepsen.cluster.LocalCluster;
import io.ratiskv.jepsen.cluster.Member;
import io.ratiskv.jepsen.fault.Commands;
import io.ratiskv.jepsen.fault.FileDamage;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;

/** Starts and ends the faults of the members of one cluster. Not thread-safe. */
final class FaultInjector {
    private static final Duration SLOW_SYNC = Duration.ofMillis(400);
    private static final long FULL_SEGMENT_BYTES = 5 << 20;

    private final LocalCluster cluster;
    private final List<Member> members;

    /** @param members those of the cluster whose hosts run members, as opposed to clients */
    FaultInjector(LocalCluster cluster, List<Member> members) {
        this.cluster = cluster;
        this.members = members;
    }

    /** @param duration how long a sync of a hung disk takes; {@link #heal} cannot end one that has begun */
    void inject(Member member, MemberFault fault, Duration duration) {
        String others = members.stream()
                .filter(other -> other != member)
                .map(other -> cluster.host(other).address())
                .collect(Collectors.joining(", ", "ip saddr { ", " }"));
        String ports = "{ " + member.clientPort() + ", " + member.raftPort() + " }";
        switch (fault) {
            case DEAD -> member.kill();
            case FROZEN -> {
                // A member whose removal was committed has exited.
                if (member.isUp()) {
                    member.process().pause();
                }
            }
            case ISOLATED -> cut(member, "meta l4proto tcp");
            case CUT_FROM_MEMBERS -> cut(member, others);
            case CUT_INBOUND -> cut(member, others + " tcp dport " + ports);
            case CUT_OUTBOUND -> cut(member, others + " tcp sport " + ports);
            case RECEIVES_NOTHING -> drop(member, "input", others);
            case CUT_RAFT_PORT -> {
                cut(member, "tcp dport " + member.raftPort());
                cut(member, "tcp sport " + member.raftPort());
            }
            case CUT_CLIENT_PORT -> cut(member, "tcp dport " + member.clientPort());
            case CUT_OTHERS_CLIENT_PORTS -> cut(member, "tcp sport " + member.clientPort());
            case HUNG_DISK -> member.disk().orElseThrow().slowSyncs(duration);
            case SLOW_DISK -> member.disk().orElseThrow().slowSyncs(SLOW_SYNC);
            case DAMAGED_LOG -> FileDamage.flipBit(fullSegment(member));
        }
    }

    /** Ends the member's fault, but does not restart it. */
    void heal(Member member) {
        nft(member, "delete table inet liveness");
        member.disk().orElseThrow().heal();
        if (member.process().isPaused()) {
            member.process().resume();
        }
    }

    private static Path fullSegment(Member member) {
        return FileDamage.find(member.dataDirectory().resolve("raft"), "log_\\d+-\\d+").stream()
                .filter(file -> file.toFile().length() > FULL_SEGMENT_BYTES)
                .findFirst()
                .orElseThrow(() -> new IllegalStateException(member.id() + " has no full log segment"));
    }

    /** Drops the incoming packets that match, and the outgoing packets of the same connections. */
    private void cut(Member member, String incoming) {
        drop(member, "input", incoming);
        String mirrored =
                incoming.contains("dport") ? incoming.replace("dport", "sport") : incoming.replace("sport", "dport");
        drop(member, "output", mirrored.replace("saddr", "daddr"));
    }

    private void drop(Member member, String hook, String match) {
        nft(
                member,
                "add chain inet liveness on_" + hook + " { type filter hook " + hook + " priority 0; }\n"
                        + "add rule inet liveness on_" + hook + " " + match + " drop");
    }

    private void nft(Member member, String commands) {
        Commands.feed(
                "add table inet liveness\n" + commands + "\n",
                List.of("ip", "netns", "exec", cluster.host(member).namespace(), "nft", "-f", "-"));
    }
}
