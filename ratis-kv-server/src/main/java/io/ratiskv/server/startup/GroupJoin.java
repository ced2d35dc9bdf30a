package io.ratiskv.server.startup;

import io.ratiskv.protocol.IdentifyResponse;
import io.ratiskv.server.config.ClusterMember;
import io.ratiskv.server.config.ServerConfig;
import io.ratiskv.server.consensus.MemberId;
import io.ratiskv.server.membership.AddressProbe;
import io.ratiskv.server.membership.Formation;
import io.ratiskv.server.membership.Formation.Decision;
import io.ratiskv.server.membership.GroupMember;
import io.ratiskv.server.membership.HistoryCheck.Claim;
import io.ratiskv.server.membership.MembershipParts;
import io.ratiskv.server.raft.disk.DataDirectory;
import io.ratiskv.server.raft.disk.MemberAddresses;
import io.ratiskv.server.raft.disk.StoredAddresses;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Determines how this member enters its Raft group. It resumes in the group recorded on its disk, forms a new group
 * with the other configured members, or waits to be added to a running group.
 *
 * <p>Thread: {@link #await} runs on {@code form}; the other methods on any thread.
 */
public final class GroupJoin {
    private static final Logger LOG = LoggerFactory.getLogger(GroupJoin.class);
    private static final long ROUND_PAUSE_MILLIS = 100;

    private final ServerConfig config;
    private final DataDirectory directory;
    private final MembershipParts parts;
    private final int logFormatMax;
    private final boolean hasEntries;
    private final boolean startedRemoved;
    private final Formation formation;
    private final CountDownLatch claimed = new CountDownLatch(1);

    /** @param logFormatMax the newest log format that this member supports */
    public GroupJoin(
            ServerConfig config, DataDirectory directory, AddressProbe others, MembershipParts parts, int logFormatMax)
            throws IOException {
        this.hasEntries = directory.begun() && directory.logEnd() >= 0;
        this.startedRemoved = directory.removed();
        this.config = config;
        this.directory = directory;
        this.parts = parts;
        this.logFormatMax = logFormatMax;
        this.formation = new Formation(self(), peers(), directory.origin(), others, LOG::info);
    }

    /** Returns this member with its advertised addresses, if they are configured. */
    public GroupMember self() {
        MemberId id = directory.memberId();
        return config.cluster().member(id.name()).map(m -> member(m, id)).orElseGet(() -> new GroupMember(id, "", ""));
    }

    /** Client addresses of the other configured members. */
    public List<String> endpoints() {
        return config.cluster().members().stream()
                .filter(m -> !m.id().equals(directory.memberId().name()))
                .map(m -> m.client().toString())
                .toList();
    }

    /** Members that have moved one at a time are replaced through the cluster; a majority that has moved cannot be. */
    public void warnIfMoved() throws IOException {
        if (!directory.begun()) {
            return;
        }
        List<MemberAddresses> stored = StoredAddresses.read(directory.root());
        List<String> differences = stored.stream()
                .flatMap(member -> config.cluster().member(member.id()).stream()
                        .filter(configured -> !configured.raft().toString().equals(member.raftAddress()))
                        .map(configured ->
                                member.id() + " at " + configured.raft() + " instead of " + member.raftAddress()))
                .toList();
        if (!differences.isEmpty() && 2 * differences.size() >= stored.size()) {
            LOG.warn(
                    "cluster.peers has other addresses than the cluster has recorded, and the recorded ones apply: {}. If"
                            + " the members have moved, stop them, keep their data, and run 'kvctl member relocate' on each"
                            + " data directory.",
                    String.join(", ", differences));
        }
    }

    /** Keeps a member with an empty disk from founding a cluster, because one exists. A restored disk is not empty. */
    public synchronized void claimed(Claim claim) {
        if (!directory.begun() && directory.origin().isEmpty() && mayForm() && !isClaimed()) {
            LOG.warn(
                    "This member founds no cluster, and waits to be readmitted: {}. To begin a new cluster instead,"
                            + " stop all members of that one, and empty this data directory again.",
                    claim);
            claimed.countDown();
        }
    }

    private boolean isClaimed() {
        return claimed.getCount() == 0;
    }

    /** Returns whether the other members must be consulted before Raft can start. */
    public boolean mustWait() {
        return !directory.begun() && mayForm() && config.cluster().members().size() > 1;
    }

    /** Polls the other members until it is decided with whom this member forms the group, or that it forms none. */
    public void await() throws InterruptedException, IOException {
        while (!round()) {
            Thread.sleep(ROUND_PAUSE_MILLIS);
        }
    }

    /** Polls the other members once, and returns whether a decision was reached and stored durably. */
    boolean round() throws IOException {
        Optional<Decision> decision = isClaimed() ? Optional.of(new Decision(List.of())) : parts.round(formation);
        if (decision.isEmpty()) {
            return false;
        }
        directory.begin(
                decision.get().group().stream().map(GroupJoin::raftMember).toList());
        return true;
    }

    /** Decides without polling. The only initial member first listens for a cluster that it has belonged to. */
    public void decideAlone() throws IOException, InterruptedException {
        if (directory.begun()) {
            return;
        }
        long millis = config.cluster().founderWait().toMillis();
        boolean founds = mayForm();
        if (founds && directory.origin().isEmpty() && millis > 0) {
            LOG.info("This member founds a cluster unless an existing one reaches it within {} ms.", millis);
            founds = !claimed.await(millis, TimeUnit.MILLISECONDS);
        }
        directory.begin(founds ? List.of(raftMember(self())) : List.of());
    }

    /** Returns the members that formed the group with this one; empty if it has joined an existing one. */
    public List<MemberId> founders() {
        return directory.group().stream().map(m -> MemberId.parse(m.id())).toList();
    }

    /** Returns the initial members for Raft; empty if this member joins a group or knows it from its log. */
    public List<MemberAddresses> group() {
        // A disk that predates incarnations has no member list. It used the configured members, identified by name.
        boolean old = directory.memberId().incarnation().isEmpty();
        return old && config.cluster().bootstrap()
                ? peers().stream().map(GroupJoin::raftMember).toList()
                : directory.group();
    }

    /** Returns the identity that this member reports before it is in a group. */
    public IdentifyResponse identity() {
        IdentifyResponse.Builder identity = IdentifyResponse.newBuilder()
                .setClusterId(config.cluster().id())
                .setMember(self().toMessage())
                .setPhase(phase())
                .setOrigin(directory.origin())
                .setLogFormatMax(logFormatMax);
        if (directory.begun()) {
            directory.group().forEach(m -> identity.addMembers(groupMember(m).toMessage()));
        } else {
            formation.proposal().forEach(m -> identity.addMembers(m.toMessage()));
        }
        return identity.build();
    }

    private IdentifyResponse.Phase phase() {
        if (directory.begun()) {
            // Until Raft has read them, entries may be of any history, so no leader may take the disk for an empty one.
            return directory.group().isEmpty() && !hasEntries
                    ? IdentifyResponse.Phase.JOINING
                    : IdentifyResponse.Phase.MEMBER;
        }
        if (directory.removed() && !startedRemoved) {
            return IdentifyResponse.Phase.MEMBER; // It is yielding, and still runs on the data of its own cluster.
        }
        return mayForm() ? IdentifyResponse.Phase.FORMING : IdentifyResponse.Phase.JOINING;
    }

    private boolean mayForm() {
        return config.cluster().bootstrap() && !directory.removed();
    }

    private List<GroupMember> peers() {
        return config.cluster().members().stream()
                .map(m -> member(m, new MemberId(m.id(), "")))
                .toList();
    }

    private static GroupMember member(ClusterMember member, MemberId id) {
        return new GroupMember(id, member.raft().toString(), member.client().toString());
    }

    private static GroupMember groupMember(MemberAddresses member) {
        return new GroupMember(MemberId.parse(member.id()), member.raftAddress(), member.clientAddress());
    }

    private static MemberAddresses raftMember(GroupMember member) {
        return new MemberAddresses(member.id().raftId(), member.raftAddress(), member.clientAddress());
    }
}
