package io.ratiskv.server.membership;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ratiskv.protocol.Introduction;
import io.ratiskv.protocol.OtherHistory;
import io.ratiskv.protocol.Welcome;
import io.ratiskv.server.consensus.Leadership.Peer;
import io.ratiskv.server.consensus.MemberId;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Knows the id of this member's history, and compares it with that of every member that it greets or is greeted by.
 *
 * <p>The id is a digest of the founders' incarnations, which are random. The founders therefore know it before the first
 * entry, also in a cluster that an earlier release has founded. The others learn it from them, and the leader stores it
 * in the state. If no member knows it, the leader draws one.
 *
 * <p>Thread: any; never blocks.
 */
public final class HistoryCheck implements Introductions {
    /** Members greet each other twice a second while they disagree, so this only bridges restarts and pauses. */
    static final Duration REPORTED_FOR = Duration.ofSeconds(30);

    private static final int OTHERS_MAX = 16;
    private static final Pattern ID = Pattern.compile("[0-9a-f]{16}");
    private static final Logger LOG = LoggerFactory.getLogger(HistoryCheck.class);

    /**
     * Shows that a cluster of this name has another incarnation of this member in its configuration.
     *
     * @param isOtherLiveHistory whether the sender is known to lead another history, which therefore has a majority
     */
    public record Claim(MemberId sender, MemberId addressee, boolean isOtherLiveHistory) {
        @Override
        public String toString() {
            return "member " + sender.name() + " of a cluster of the same name knows this member as " + addressee;
        }
    }

    /** The member in which the check runs. No method may block. */
    public interface LocalMember {
        /** Returns the id in the replicated state; empty if it has none, or Raft does not run yet. */
        String storedId();

        boolean leads();

        /** Called for each greeting and request that makes a claim. */
        void claimed(Claim claim);

        /** Called for a process that responds at a member's address with its name, but not with its disk. */
        void foundIncarnation(MemberId found);
    }

    private record Contact(String historyId, long nanos) {}

    private final MemberId self;
    private final boolean startedEmpty;
    private final LocalMember local;
    private final LongSupplier nanoTime;
    // By member name. Guarded by this object's lock.
    private final Map<String, Contact> others = new TreeMap<>();
    private volatile boolean isFounder;
    private volatile String known = "";

    /** @param startedEmpty whether this process has started on an empty disk */
    public HistoryCheck(MemberId self, boolean startedEmpty, LocalMember local, LongSupplier nanoTime) {
        this.startedEmpty = startedEmpty;
        this.self = self;
        this.local = local;
        this.nanoTime = nanoTime;
    }

    /**
     * Called once Raft runs.
     *
     * @param founders the members that formed the group with this one; empty if it has joined
     */
    public synchronized void started(List<MemberId> founders) {
        if (!founders.isEmpty()
                && founders.stream().noneMatch(id -> id.incarnation().isEmpty())) {
            String all = founders.stream().map(MemberId::raftId).sorted().collect(Collectors.joining(","));
            known = digits(UUID.nameUUIDFromBytes(all.getBytes(UTF_8)));
        }
        this.isFounder = !founders.isEmpty();
    }

    /** Returns the id of this member's history; empty if it is not known. */
    public String id() {
        String inState = local.storedId();
        return inState.isEmpty() ? known : inState;
    }

    public boolean isFounder() {
        return isFounder;
    }

    /**
     * Returns the id that the leader's next entry must store. It is empty if the state has one, and while a member that
     * may know the id has not been asked: clients would take a second id for another cluster.
     *
     * @param hasGreetedAll whether all other members have responded to this one's greeting
     */
    public String idToStore(BooleanSupplier hasGreetedAll) {
        if (!local.storedId().isEmpty()) {
            return "";
        }
        boolean mayDraw = hasGreetedAll.getAsBoolean();
        String learned = known;
        return learned.isEmpty() && mayDraw ? digits(UUID.randomUUID()) : learned;
    }

    @Override
    public Introduction to(Peer peer) {
        return Introduction.newBuilder()
                .setSender(self.raftId())
                .setAddressee(peer.memberId())
                .setHistoryId(id())
                .setSenderLeads(local.leads())
                .build();
    }

    @Override
    public void welcomed(Peer peer, Welcome welcome) {
        MemberId expected = MemberId.parse(peer.memberId());
        MemberId found = new MemberId(welcome.getMemberId(), welcome.getIncarnation());
        boolean isOther = compare(found.name(), welcome.getTopology().getHistoryId(), found.equals(expected));
        if (!isOther && isOtherIncarnation(found, expected)) {
            local.foundIncarnation(found);
        }
    }

    /** Handles the greeting of another member, which the caller has authenticated as one. */
    public void introduced(Introduction introduction) {
        MemberId sender = MemberId.parse(introduction.getSender());
        MemberId addressee = MemberId.parse(introduction.getAddressee());
        if (startedEmpty && introduction.getSenderLeads() && isOtherIncarnation(addressee, self)) {
            // That leader is about to readmit this member. The leader of a second cluster must not do so too.
            learn(introduction.getHistoryId());
        }
        boolean isOther = compare(sender.name(), introduction.getHistoryId(), addressee.equals(self));
        if (isOtherIncarnation(addressee, self)) {
            local.claimed(new Claim(sender, addressee, isOther && introduction.getSenderLeads()));
        }
    }

    /** Handles a Raft request that is not for this member. It may arrive before any greeting. */
    public void misaddressed(MemberId sender, MemberId addressee) {
        if (isOtherIncarnation(addressee, self)) {
            local.claimed(new Claim(sender, addressee, false));
        }
    }

    /** Returns the members of other histories that were in contact with this one recently. */
    public synchronized List<OtherHistory> otherHistories() {
        long now = nanoTime.getAsLong();
        others.values().removeIf(contact -> now - contact.nanos() >= REPORTED_FOR.toNanos());
        return others.entrySet().stream()
                .map(other -> OtherHistory.newBuilder()
                        .setMemberId(other.getKey())
                        .setHistoryId(other.getValue().historyId())
                        .build())
                .toList();
    }

    /**
     * Returns whether a member belongs to another history.
     *
     * @param sharesConfiguration whether one of the two has the other's incarnation in its configuration
     */
    private synchronized boolean compare(String name, String theirs, boolean sharesConfiguration) {
        if (sharesConfiguration) {
            learn(theirs);
        }
        String ours = id();
        if (sharesConfiguration || theirs.isEmpty() || ours.isEmpty() || theirs.equals(ours)) {
            // A former member may have the name of a current one, whose greeting says nothing about it.
            if (!sharesConfiguration) {
                others.remove(name);
            }
            return false;
        }
        report(name, theirs);
        return true;
    }

    private synchronized void report(String name, String theirs) {
        boolean isNews =
                otherHistories().stream().noneMatch(other -> other.getMemberId().equals(name));
        if (!isNews || others.size() < OTHERS_MAX) {
            others.put(name, new Contact(theirs, nanoTime.getAsLong()));
            if (isNews) {
                LOG.error(
                        "Two clusters have one name: this member has history {}, and a member {} has history {}.",
                        id(),
                        name,
                        theirs);
            }
        }
    }

    /** Adopts an id unless this member knows one. Anything else than an id is ignored. */
    public synchronized void learn(String id) {
        if (id().isEmpty() && ID.matcher(id).matches()) {
            known = id;
        }
    }

    private static boolean isOtherIncarnation(MemberId one, MemberId other) {
        return one.name().equals(other.name()) && !one.equals(other);
    }

    private static String digits(UUID uuid) {
        return HexFormat.of().toHexDigits(uuid.getMostSignificantBits() ^ uuid.getLeastSignificantBits());
    }
}
