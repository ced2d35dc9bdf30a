package io.ratiskv.server.membership;

import io.ratiskv.protocol.MembershipRequest;
import io.ratiskv.protocol.MembershipResponse;
import io.ratiskv.protocol.platform.Futures;
import io.ratiskv.server.consensus.MemberId;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Starts the readmission of members that have lost their disks. The leader starts it for every new incarnation that it
 * finds at a member's address. A member that has its addresses in {@code cluster.peers} also asks for it, because it may
 * have returned at other addresses.
 *
 * <p>Thread: {@link #check} on one thread, about every half second; the rest on any.
 */
public final class Readmissions {
    private final Group group;
    private final GroupMember self;
    private final List<String> endpoints;
    private final AddressProbe others;
    private final Function<MembershipRequest, CompletableFuture<MembershipResponse>> asLeader;
    private final Consumer<String> note;
    // By member name.
    private final Map<String, MemberId> found = new ConcurrentHashMap<>();
    private final Map<String, String> noted = new ConcurrentHashMap<>();
    private final AtomicBoolean asking = new AtomicBoolean();
    private boolean wasMember;
    private int turn;

    /**
     * @param self this member; without addresses if none are configured
     * @param endpoints the client addresses of the other configured members
     */
    public Readmissions(
            Group group,
            GroupMember self,
            List<String> endpoints,
            AddressProbe others,
            Function<MembershipRequest, CompletableFuture<MembershipResponse>> asLeader,
            Consumer<String> note) {
        this.group = group;
        this.self = self;
        this.endpoints = List.copyOf(endpoints);
        this.others = others;
        this.asLeader = asLeader;
        this.note = note;
    }

    /** Records a process that has responded at the address of the member of its name. */
    public void found(MemberId newIncarnation) {
        found.put(newIncarnation.name(), newIncarnation);
    }

    /** Sends at most one request. Never blocks. */
    public void check() {
        Group.Configuration now = group.configuration();
        if (!wasMember && now.contains(self.id()) && !now.changing()) {
            wasMember = true;
            noteOnce("", "This member is in the cluster.");
        }
        List<GroupMember> empty = now.members().stream()
                .map(member -> member.as(found.getOrDefault(member.name(), member.id())))
                .filter(member -> !now.contains(member.id()))
                .toList();
        found.clear();
        if (!wasMember) {
            askOthers(now);
        } else if (!empty.isEmpty() && group.status().leaderReady()) {
            // In turn, so that a member that is refused does not keep another one out.
            GroupMember member = empty.get(Math.floorMod(turn++, empty.size()));
            request(member, member.name(), asLeader);
        }
    }

    private void askOthers(Group.Configuration now) {
        if (self.raftAddress().isEmpty() || endpoints.isEmpty()) {
            noteOnce(
                    "",
                    now.changing()
                            ? "This member waits for a membership change to be committed."
                            : "This member is in no cluster yet. If a cluster has a member of this name at this address, its"
                                    + " leader readmits it; otherwise it waits for 'member add'.");
        } else if (!asking.get()) {
            String endpoint = endpoints.get(Math.floorMod(turn++, endpoints.size()));
            request(
                    self,
                    endpoint,
                    request -> others.ask(endpoint, request).exceptionallyCompose(failure -> {
                        String leader = Futures.cause(failure) instanceof AddressProbe.NotAnswered no
                                ? no.leaderAddress()
                                : null;
                        return leader == null ? CompletableFuture.failedFuture(failure) : others.ask(leader, request);
                    }));
        }
    }

    private void request(
            GroupMember member, String subject, Function<MembershipRequest, CompletableFuture<MembershipResponse>> to) {
        if (!asking.compareAndSet(false, true)) {
            return;
        }
        // Start from a completed stage, so that a synchronous exception also ends the request.
        CompletableFuture.completedFuture(MembershipRequest.newBuilder()
                        .setReadmit(member.toMessage())
                        .build())
                .thenCompose(to)
                .whenComplete((response, failure) -> {
                    asking.set(false);
                    noteOnce(
                            subject,
                            failure == null
                                    ? "Requested readmission to the cluster: " + response.getWhat() + "."
                                    : "Member " + member.name() + " has not been admitted yet: "
                                            + Futures.cause(failure).getMessage() + ". The request is repeated.");
                });
    }

    private void noteOnce(String subject, String sentence) {
        if (!sentence.equals(noted.put(subject, sentence))) {
            note.accept(sentence);
        }
    }
}
