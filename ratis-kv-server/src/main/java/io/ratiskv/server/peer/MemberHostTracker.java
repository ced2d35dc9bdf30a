package io.ratiskv.server.peer;

import io.ratiskv.protocol.IdentifyResponse;
import io.ratiskv.server.config.ClusterConfig;
import io.ratiskv.server.membership.AddressProbe;
import io.ratiskv.server.membership.Group;
import io.ratiskv.server.membership.GroupMember;
import io.ratiskv.server.tls.ClusterHosts;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps {@link ClusterHosts} up to date with the Raft configuration.
 *
 * <p>A member that was down while the current leader was added would reject that leader, and so never receive the
 * configuration that contains it. Therefore, after a peer was rejected because of its name, this class asks the known
 * members for their configuration. Their responses are authenticated, because TLS has verified the host that was asked.
 *
 * <p>Thread: {@link #update} must not be called concurrently. It never blocks.
 */
public final class MemberHostTracker {
    public static final long UPDATE_MILLIS = 250;

    private static final Logger LOG = LoggerFactory.getLogger(MemberHostTracker.class);

    private final ClusterHosts hosts;
    private final ClusterConfig cluster;
    private final Group group;
    private final AddressProbe others;
    private final Set<String> beingAsked = ConcurrentHashMap.newKeySet();
    private boolean waitsToBeAdded;

    /** @param joins whether this member has founded no cluster on its disk */
    public MemberHostTracker(
            ClusterHosts hosts, ClusterConfig cluster, boolean joins, Group group, AddressProbe others) {
        this.hosts = hosts;
        this.cluster = cluster;
        this.group = group;
        this.others = others;
        this.waitsToBeAdded = joins;
    }

    public void update() {
        Group.Configuration configuration = group.configuration();
        for (GroupMember member : configuration.members()) {
            List<String> its = hostsOf(member.raftAddress(), member.clientAddress());
            hosts.add(its);
            if (member.id().equals(group.self())) {
                hosts.setOwnHosts(its);
            }
        }
        waitsToBeAdded &= !configuration.contains(group.self());
        hosts.setWaitsToBeAdded(waitsToBeAdded);
        if (hosts.takeUnknownCaller()) {
            otherMembers(configuration).filter(beingAsked::add).forEach(this::ask);
        }
    }

    private Stream<String> otherMembers(Group.Configuration configuration) {
        String self = group.self().name();
        return Stream.concat(
                        configuration.members().stream()
                                .filter(member -> !member.name().equals(self))
                                .map(GroupMember::clientAddress),
                        cluster.members().stream()
                                .filter(member -> !member.id().equals(self))
                                .map(member -> member.client().toString()))
                .filter(address -> !address.isEmpty())
                .distinct();
    }

    private void ask(String address) {
        // Started from a stage, so that a synchronous exception also completes the request.
        CompletableFuture.completedFuture(address).thenCompose(others::identify).whenComplete((answer, failure) -> {
            beingAsked.remove(address);
            if (failure == null) {
                learn(answer);
            } else {
                LOG.debug("{} did not report the members; it is asked again after the next refusal", address, failure);
            }
        });
    }

    private void learn(IdentifyResponse answer) {
        answer.getMembersList()
                .forEach(member -> hosts.add(hostsOf(member.getRaftAddress(), member.getClientAddress())));
    }

    /** @param addresses {@code host:port}, or empty if unknown */
    private static List<String> hostsOf(String... addresses) {
        return Stream.of(addresses)
                .filter(address -> address.contains(":"))
                .map(address -> address.substring(0, address.lastIndexOf(':')).replaceAll("[\\[\\]]", ""))
                .toList();
    }
}
