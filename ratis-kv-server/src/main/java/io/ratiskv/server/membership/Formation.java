package io.ratiskv.server.membership;

import io.ratiskv.protocol.IdentifyResponse;
import io.ratiskv.protocol.IdentifyResponse.Phase;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;

/**
 * Forms one cluster from members that start on empty disks, in any order. Each member asks all the others for their
 * identity and for the group that they propose. The group is formed once all of them propose the same members with the
 * same incarnations. A member that learns of a group formed without it never forms another one. Members form a group
 * only if their disks have the same initial state: all empty, or all restored from the same backup.
 *
 * <p>Safety (at most one group is formed): a member forms the group that it proposes only after all members have
 * proposed exactly that group to it. A different group would need this member's proposal, which it makes only in a
 * later round and only if it has not formed the first one. Once it has formed a group it reports that group, also after
 * a restart.
 *
 * <p>Liveness (a group is formed, whichever processes crash and when): a member's identity and the group that it has
 * decided on are on its disk before another member learns of them. It restarts as that member of that group, whether or
 * not Raft had started there. Undecided members learn the group from one that has decided, or propose again. Only a
 * lost disk gives a member a new identity, which the others then admit. If a majority loses its disks, no group is
 * formed in its place, because the old one may have acknowledged writes.
 *
 * <p>Thread: {@link #round} on one thread; {@link #proposal} on any.
 */
public final class Formation {
    private final GroupMember self;
    private final List<GroupMember> peers;
    private final String origin;
    private final AddressProbe others;
    private final Consumer<String> note;
    private volatile List<GroupMember> proposal = List.of();
    private String noted = "";

    /**
     * The result of a round.
     *
     * @param group the members that form the group, including this one; if empty, this member takes no part in forming
     *     a group and waits to be admitted
     */
    public record Decision(List<GroupMember> group) {
        public boolean forms() {
            return !group.isEmpty();
        }
    }

    /**
     * @param peers the names and addresses of all initial members, including this one; their incarnations are requested
     *     from them
     * @param origin the backup from which this member's disk was restored; empty if none
     * @param note receives a message about the members that this one waits for, whenever they change
     */
    public Formation(
            GroupMember self, List<GroupMember> peers, String origin, AddressProbe others, Consumer<String> note) {
        this.self = self;
        this.peers = List.copyOf(peers);
        this.origin = origin;
        this.others = others;
        this.note = note;
    }

    GroupMember self() {
        return self;
    }

    /** The group that this member proposes; empty until all its members are known. */
    public List<GroupMember> proposal() {
        return proposal;
    }

    /**
     * Polls every member once, and blocks until the slowest response. An empty result means that another round is
     * needed.
     */
    public Optional<Decision> round() {
        Map<GroupMember, CompletableFuture<IdentifyResponse>> asked = new LinkedHashMap<>();
        for (GroupMember peer : peers) {
            if (!peer.name().equals(self.name())) {
                asked.put(peer, others.identify(peer.clientAddress()));
            }
        }
        List<String> missing = new ArrayList<>();
        Map<String, IdentifyResponse> answers = new LinkedHashMap<>();
        asked.forEach((peer, answer) -> {
            try {
                IdentifyResponse found = answer.join();
                if (found.getMember().getId().equals(peer.name())) {
                    answers.put(peer.name(), found);
                } else {
                    missing.add(peer.name() + " (at " + peer.clientAddress() + " is "
                            + found.getMember().getId() + ")");
                }
            } catch (CompletionException silent) {
                Throwable why = silent.getCause() == null ? silent : silent.getCause();
                missing.add(peer.name() + " (" + why.getMessage() + ")");
            }
        });
        return decide(answers, missing);
    }

    private Optional<Decision> decide(Map<String, IdentifyResponse> answers, List<String> missing) {
        for (IdentifyResponse answer : answers.values()) {
            if (answer.getPhase() == Phase.MEMBER && answer.getMembersCount() > 0) {
                return Optional.of(formedAlready(answer));
            }
        }
        answers.forEach((name, answer) -> {
            if (answer.getPhase() != Phase.FORMING) {
                missing.add(name + " (is waiting to be admitted to a cluster)");
            } else if (!answer.getOrigin().equals(origin)) {
                // Members with different initial states would never converge.
                missing.add(name + " (" + otherOrigin(answer.getOrigin()) + ")");
            }
        });
        if (!missing.isEmpty()) {
            proposal = List.of();
            noteOnce("To form the cluster, this member waits for " + String.join(", ", missing) + ".");
            return Optional.empty();
        }
        List<GroupMember> all = allMembers(answers);
        boolean agreed = all.equals(proposal)
                && answers.values().stream()
                        .allMatch(answer -> proposedBy(answer).equals(all));
        proposal = all;
        answers.forEach((name, answer) -> {
            if (answer.getMembersCount() > 0 && !places(proposedBy(answer)).equals(places(all))) {
                noteOnce("To form the cluster, all members must be given the same ones at the same addresses, but "
                        + name + " was given " + places(proposedBy(answer)) + ", this member " + places(all)
                        + ": make cluster.peers the same everywhere.");
            }
        });
        return agreed || all.size() == 1 ? Optional.of(new Decision(all)) : Optional.empty();
    }

    /**
     * Handles a group that other members have formed, either with this incarnation, which has not started yet, or
     * without it.
     */
    private Decision formedAlready(IdentifyResponse answer) {
        List<GroupMember> group = proposedBy(answer);
        boolean withUs = group.stream().anyMatch(m -> m.id().equals(self.id()));
        if (!withUs) {
            noteOnce("The cluster already exists, according to "
                    + answer.getMember().getId() + ", and this member is new to it: it is waiting to be admitted.");
        }
        return new Decision(withUs ? group : List.of());
    }

    private List<GroupMember> allMembers(Map<String, IdentifyResponse> answers) {
        return peers.stream()
                .map(peer -> peer.name().equals(self.name())
                        ? peer.as(self.id())
                        : peer.as(
                                GroupMember.of(answers.getOrDefault(peer.name(), IdentifyResponse.getDefaultInstance())
                                                .getMember())
                                        .id()))
                .sorted(Comparator.comparing(GroupMember::name))
                .toList();
    }

    private String otherOrigin(String theirs) {
        if (theirs.isEmpty()) {
            return "has an empty disk, this member a restored one: restore there, too";
        }
        return origin.isEmpty()
                ? "has a restored disk, this member an empty one: restore here, too"
                : "was restored from another backup, or otherwise: restore all from the same, with the same options";
    }

    private static List<GroupMember> proposedBy(IdentifyResponse answer) {
        return answer.getMembersList().stream().map(GroupMember::of).toList();
    }

    private static List<String> places(List<GroupMember> members) {
        return members.stream()
                .map(m -> m.name() + "=" + m.raftAddress() + "/" + m.clientAddress())
                .toList();
    }

    private void noteOnce(String sentence) {
        if (!sentence.equals(noted)) {
            noted = sentence;
            note.accept(sentence);
        }
    }
}
