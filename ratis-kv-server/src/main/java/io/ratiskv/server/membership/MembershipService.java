package io.ratiskv.server.membership;

import io.ratiskv.protocol.IdentifyResponse;
import io.ratiskv.protocol.Member;
import io.ratiskv.protocol.MembershipRequest;
import io.ratiskv.protocol.MembershipResponse;
import io.ratiskv.protocol.platform.Futures;
import io.ratiskv.server.consensus.Leadership.Peer;
import io.ratiskv.server.consensus.LogStatus;
import io.ratiskv.server.consensus.MemberId;
import io.ratiskv.server.consensus.NotAppendedException;
import io.ratiskv.server.membership.Group.Configuration;
import io.ratiskv.server.membership.MembershipRefused.Reason;
import io.ratiskv.server.read.TermProbe;
import java.net.URI;
import java.net.URISyntaxException;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Performs membership changes on the leader, one at a time. A request does not wait for its change: the response says
 * that the change is done, in progress, or refused, and then what to do instead. The caller polls by repeating the
 * request, which also resumes the change after a leader change.
 *
 * <p>A change starts only if the members that currently respond are a majority both before and after it. A new member
 * is added only if its process responds with the expected identity. While it catches up, its removal cancels the
 * change, and so do other addresses for it if it makes no progress.
 *
 * <p>Thread: any; never blocks.
 */
public final class MembershipService {
    /** Writes wait during an attempt to transfer leadership. */
    private static final Duration HAND_OVER = Duration.ofSeconds(3);

    /** Writes continue while the target of a transfer catches up, but other membership changes are refused. */
    private static final Duration CATCH_UP = Duration.ofMinutes(1);

    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,63}");
    private static final Pattern ADDRESS = Pattern.compile("(\\[[0-9A-Fa-f:.]+]|[^\\s:/,\\[\\]]+):[1-9][0-9]{0,4}");

    private final Group group;
    private final AddressProbe others;
    private final TermProbe terms;
    private final IntSupplier formatInUse;
    private final Supplier<String> historyId;
    private final CurrentChange changes;

    /**
     * @param formatInUse the newest log format that may be proposed; a member that cannot read it is not admitted
     * @param historyId supplies the id of this cluster's history; empty if it is not known
     */
    public MembershipService(
            Group group, AddressProbe others, TermProbe terms, IntSupplier formatInUse, Supplier<String> historyId) {
        this.historyId = historyId;
        this.group = group;
        this.others = others;
        this.terms = terms;
        this.formatInUse = formatInUse;
        this.changes = new CurrentChange(() -> group.status().term());
    }

    /** Handles a request of this member itself. */
    public CompletableFuture<MembershipResponse> handle(MembershipRequest request) {
        return handle(request, this);
    }

    /**
     * Fails with {@link MembershipRefused}, or {@link NotAppendedException} if this member does not lead.
     *
     * @param caller the connection on which the request is repeated
     */
    public CompletableFuture<MembershipResponse> handle(MembershipRequest request, Object caller) {
        try {
            LogStatus status = group.status();
            if (!status.leaderReady()) {
                throw new NotAppendedException(
                        status.isLeader()
                                ? NotAppendedException.Reason.UNAVAILABLE
                                : NotAppendedException.Reason.NOT_LEADER,
                        "this member does not lead, or not yet");
            }
            CurrentChange.Change running = changes.takeEnded(request, caller);
            return (running != null ? progressOf(request, running) : begin(request)).thenApply(response -> {
                changes.follow(request, caller);
                return response;
            });
        } catch (MembershipRefused | NotAppendedException refused) {
            return CompletableFuture.failedFuture(refused);
        }
    }

    private CompletableFuture<MembershipResponse> progressOf(MembershipRequest request, CurrentChange.Change running) {
        GroupMember awaited = running.awaited();
        GroupMember newcomer = running.handsOver() ? null : awaited;
        Optional<Group.Stall> stall = group.stall();
        if (newcomer != null && request.getRemove().equals(newcomer.name())) {
            changes.cancel(running, false, () -> group.cancelChange("'member remove' has cancelled it"));
            return CompletableFuture.completedFuture(
                    answer(false, "cancelling: " + running.what()).build());
        }
        Member wanted = request.hasAdd() ? request.getAdd() : request.getReplace();
        if (newcomer != null && GroupMember.of(wanted).name().equals(newcomer.name())) {
            if (!wellFormed(wanted).isAt(newcomer)
                    && stall.filter(Group.Stall::isCorrectable).isPresent()) {
                changes.cancel(running, false, () -> group.cancelChange("another command has given other addresses"));
            }
        } else if (!running.asked().equals(request)
                && (request.hasReadmit() || !running.asked().hasReadmit())) {
            // No operator has started a readmission, so an operator's request waits for that instead.
            throw new MembershipRefused(
                    Reason.IN_PROGRESS,
                    running.what() + " is in progress; wait until it is done"
                            + (running.asked().hasAdd()
                                            && newcomer != null
                                            && group.configuration()
                                                    .named(newcomer.name())
                                                    .isEmpty()
                                    ? ", or cancel it with 'member remove'"
                                    : "")
                            + ", then retry");
        }
        String obstacle = stall.filter(Group.Stall::isLasting)
                .map(s -> " (no progress: " + s.cause() + ")")
                .orElse("");
        MembershipResponse.Builder answer = answer(false, running.what() + obstacle);
        if (awaited == null) {
            return CompletableFuture.completedFuture(answer.build());
        }
        return others.identify(awaited.clientAddress()).handle((state, silent) -> {
            if (state == null) {
                return answer.build();
            }
            if (newcomer != null && !GroupMember.of(state.getMember()).id().equals(newcomer.id())) {
                changes.cancel(running, true, () -> group.cancelChange("another process has taken its address"));
            }
            return progress(answer, state).build();
        });
    }

    private MembershipResponse.Builder progress(MembershipResponse.Builder answer, IdentifyResponse state) {
        boolean snapshot = state.getReceivedBytes() > 0;
        return answer.setProgressInBytes(snapshot)
                .setProgress(snapshot ? state.getReceivedBytes() : state.getAppliedIndex())
                .setGoal(snapshot ? group.snapshotBytes() : group.status().commitIndex());
    }

    private CompletableFuture<MembershipResponse> begin(MembershipRequest request) {
        Configuration now = group.configuration();
        if (now.changing()) {
            // A former leader may have started it for this very request, so a refusal could be wrong.
            throw new NotAppendedException(
                    NotAppendedException.Reason.UNAVAILABLE, "a membership change is being committed");
        }
        return switch (request.getChangeCase()) {
            case ADD -> add(request, now, wellFormed(request.getAdd()));
            case REPLACE -> replace(request, now, wellFormed(request.getReplace()));
            case READMIT -> readmit(request, now, wellFormed(request.getReadmit()));
            case REMOVE -> remove(request, now, request.getRemove());
            case MOVE_LEADER -> moveLeader(request, now, request.getMoveLeader());
            case CHANGE_NOT_SET -> throw new MembershipRefused(Reason.MALFORMED, "the request names no change");
        };
    }

    // ---- each kind of change ------------------------------------------------------------------------------------

    private CompletableFuture<MembershipResponse> add(
            MembershipRequest request, Configuration now, GroupMember wanted) {
        GroupMember known = now.named(wanted.name()).filter(wanted::isAt).orElse(null);
        if (known != null) {
            return addAgain(request, now, known);
        }
        // The only member of a cluster may have any host name, because no other member has had to connect to it.
        now.members().forEach(member -> requireHostForGrpc(member.raftAddress()));
        ChangePlan.adding(now, wanted);
        return identified(wanted, false).thenCompose(found -> {
            Supplier<ChangePlan> plan = () -> ChangePlan.adding(group.configuration(), found);
            return change(request, plan, "adding member " + found.name());
        });
    }

    /** The configuration has this name at these addresses, but the process there may have lost its disk. */
    private CompletableFuture<MembershipResponse> addAgain(
            MembershipRequest request, Configuration now, GroupMember known) {
        String isMember = "member " + known.name() + " is in the cluster";
        if (known.id().equals(group.self())) {
            return done(isMember);
        }
        return others.identify(known.clientAddress())
                .handle((process, silent) -> Optional.ofNullable(process))
                .thenCompose(process -> {
                    if (process.isEmpty()) {
                        return done(isMember + ", but does not respond at " + known.clientAddress()
                                + ": start it, with its disk or on an empty one");
                    }
                    return GroupMember.of(process.get().getMember()).id().equals(known.id())
                            ? done(isMember)
                            : replace(request, now, known);
                });
    }

    private CompletableFuture<MembershipResponse> replace(
            MembershipRequest request, Configuration now, GroupMember wanted) {
        ChangePlan.replacing(now, wanted);
        GroupMember known = ChangePlan.requireMember(now, wanted.name(), "");
        return identified(wanted, false).thenCompose(found -> {
            if (found.id().equals(known.id()) && found.isAt(known)) {
                return done("member " + found.name() + " is the one at these addresses");
            }
            if (found.id().equals(known.id())) {
                throw new MembershipRefused(
                        Reason.STILL_ALIVE,
                        "the process at " + found.clientAddress() + " has the disk of " + known.name()
                                + " as the cluster knows it at " + known.raftAddress() + "/" + known.clientAddress()
                                + ". Start it on an empty data directory, then retry: the other members will send it the data");
            }
            Supplier<ChangePlan> plan = () -> ChangePlan.replacing(group.configuration(), found);
            return change(request, plan, "replacing member " + found.name());
        });
    }

    /** Readmits a member that has lost its disk, and with it the right to vote under its old identity. */
    private CompletableFuture<MembershipResponse> readmit(
            MembershipRequest request, Configuration now, GroupMember newIncarnation) {
        if (now.contains(newIncarnation.id())) {
            return done("member " + newIncarnation.name() + " is in the cluster");
        }
        GroupMember known = ChangePlan.requireMember(now, newIncarnation.name(), "add it with 'member add'");
        ChangePlan.replacing(now, newIncarnation);
        return answers(known).thenCompose(alive -> {
            if (alive) {
                throw new MembershipRefused(
                        Reason.STILL_ALIVE,
                        "member " + known.name() + " runs already, with its disk, at " + known.clientAddress()
                                + ": two processes have its name. Stop one of them");
            }
            return identified(newIncarnation, true).thenCompose(found -> {
                Supplier<ChangePlan> plan = () -> ChangePlan.replacing(group.configuration(), found);
                return change(request, plan, "readmitting member " + found.name() + ", which has lost its disk");
            });
        });
    }

    private CompletableFuture<MembershipResponse> remove(MembershipRequest request, Configuration now, String name) {
        GroupMember member = now.named(name).orElse(null);
        if (member == null) {
            return done("there is no member " + name);
        }
        return change(request, () -> ChangePlan.removing(group.configuration(), member), "removing member " + name);
    }

    private CompletableFuture<MembershipResponse> moveLeader(
            MembershipRequest request, Configuration now, String name) {
        GroupMember member = ChangePlan.requireMember(now, name, "choose one of them");
        if (member.id().equals(group.self())) {
            return done("member " + name + " leads");
        }
        return answers(member).thenCompose(alive -> {
            if (!alive) {
                throw new MembershipRefused(
                        Reason.UNREACHABLE,
                        "member " + name + " does not answer at " + member.clientAddress()
                                + ": start it first, or choose another one");
            }
            return CompletableFuture.completedFuture(transfer(request, member, "moving leadership to " + name));
        });
    }

    // ---- what they share ----------------------------------------------------------------------------------------

    private CompletableFuture<MembershipResponse> change(
            MembershipRequest request, Supplier<ChangePlan> plan, String what) {
        return answering(plan.get().from()).thenCompose(alive -> {
            // Plan again: the configuration may have changed while the members were polled.
            ChangePlan checked = plan.get();
            checked.requireQuorum(alive);
            if (checked.to().stream().noneMatch(m -> m.id().equals(group.self()))) {
                return handOver(
                        request,
                        checked.to().stream()
                                .filter(m -> alive.contains(m.id().raftId()))
                                .toList());
            }
            GroupMember newcomer = checked.newcomers().stream().findFirst().orElse(null);
            changes.start(request, what, newcomer, () -> group.change(checked.from(), checked.to()));
            return CompletableFuture.completedFuture(answer(false, what).build());
        });
    }

    /**
     * Lets another leader remove or replace this one, which could not be elected again if it lost leadership halfway.
     * The successor that has applied most is tried first.
     */
    private CompletableFuture<MembershipResponse> handOver(MembershipRequest request, List<GroupMember> successors) {
        Map<GroupMember, Long> applied = new ConcurrentHashMap<>();
        return CompletableFuture.allOf(successors.stream()
                        .map(m -> others.identify(m.clientAddress())
                                .handle((state, silent) ->
                                        applied.put(m, state == null ? -1 : state.getAppliedIndex())))
                        .toArray(CompletableFuture[]::new))
                .thenApply(all -> {
                    GroupMember successor = successors.stream()
                            .sorted(Comparator.comparingLong(m -> -applied.getOrDefault(m, -1L)))
                            .toList()
                            .get(changes.failedHandOvers() % successors.size());
                    String what = "moving leadership from " + group.self().name() + ", which is to be removed, to "
                            + successor.name();
                    return transfer(request, successor, what);
                });
    }

    private MembershipResponse transfer(MembershipRequest request, GroupMember target, String what) {
        CatchUpWait catchUp = new CatchUpWait(group::status, () -> appliedIndexOf(target), CATCH_UP);
        changes.startHandOver(
                request,
                what,
                target,
                () -> catchUp.reached().thenCompose(reached -> group.transferLeadership(target.id(), HAND_OVER)));
        return answer(false, what).build();
    }

    /** Returns -1 for a member that is too busy to tell, and fails for one that does not respond at all. */
    private CompletableFuture<Long> appliedIndexOf(GroupMember member) {
        return others.identify(member.clientAddress())
                .thenApply(IdentifyResponse::getAppliedIndex)
                .exceptionallyCompose(busy -> terms.termOf(new Peer(member.id().raftId(), member.clientAddress()))
                        .thenApply(term -> -1L));
    }

    /**
     * Returns the identity of the process at the member's addresses, and refuses any other process there.
     *
     * @param mustBeEmpty whether a process that takes itself for a member is refused too
     */
    private CompletableFuture<GroupMember> identified(GroupMember wanted, boolean mustBeEmpty) {
        return others.identify(wanted.clientAddress()).handle((answer, failure) -> {
            if (failure != null) {
                String why = String.valueOf(Futures.cause(failure).getMessage());
                throw new MembershipRefused(
                        Futures.cause(failure).getCause() instanceof AddressProbe.WrongCluster
                                ? Reason.WRONG_CLUSTER
                                : Reason.UNREACHABLE,
                        "no member " + wanted.name() + " of this cluster answers at " + wanted.clientAddress() + ": "
                                + why
                                + ". Start its process on an empty data directory with cluster.bootstrap=false and the same"
                                + " cluster.id, then retry");
            }
            if (!answer.getMember().getId().equals(wanted.name())) {
                throw new MembershipRefused(
                        Reason.UNREACHABLE,
                        "the process at " + wanted.clientAddress() + " identifies itself as "
                                + answer.getMember().getId() + ", not " + wanted.name()
                                + ". Give the address and the name of the same member");
            }
            if (answer.getPhase() == IdentifyResponse.Phase.FORMING) {
                throw new MembershipRefused(
                        Reason.UNREACHABLE,
                        "the process at " + wanted.clientAddress()
                                + " waits to form a cluster of its own. Start it with cluster.bootstrap=false, then retry");
            }
            requireSameHistory(wanted, answer);
            if (mustBeEmpty && answer.getPhase() == IdentifyResponse.Phase.MEMBER) {
                throw new MembershipRefused(
                        Reason.STILL_ALIVE,
                        "the process at " + wanted.clientAddress() + " has an earlier disk of " + wanted.name()
                                + ". Start it on an empty data directory");
            }
            FormatCheckingGroup.requireReads(wanted, answer, formatInUse.getAsInt());
            return wanted.as(new MemberId(wanted.name(), answer.getMember().getIncarnation()));
        });
    }

    /** Raft would take the other history's entries for this one's wherever their terms and indexes are equal. */
    private void requireSameHistory(GroupMember wanted, IdentifyResponse process) {
        String ours = historyId.get();
        Configuration now = group.configuration();
        boolean isOther;
        if (now.contains(GroupMember.of(process.getMember()).id())) {
            isOther = false;
        } else if (!ours.isEmpty() && !process.getHistoryId().isEmpty()) {
            isOther = !ours.equals(process.getHistoryId());
        } else if (process.getPhase() == IdentifyResponse.Phase.MEMBER && process.getMembersCount() == 0) {
            throw new MembershipRefused(
                    Reason.UNREACHABLE,
                    "the process at " + wanted.clientAddress() + " has data, and has not reported yet of which cluster."
                            + " Retry once it has started. If this persists, save what you need of its data,"
                            + " and start it on an empty data directory with cluster.bootstrap=false");
        } else {
            isOther = process.getPhase() == IdentifyResponse.Phase.MEMBER
                    && process.getMembersList().stream()
                            .noneMatch(member ->
                                    now.contains(GroupMember.of(member).id()));
        }
        if (isOther) {
            throw new MembershipRefused(
                    Reason.WRONG_CLUSTER,
                    "the process at " + wanted.clientAddress() + " has the data of another cluster of the same name."
                            + " Save what you need of it, start it on an empty data directory with"
                            + " cluster.bootstrap=false, then retry");
        }
    }

    /** The Raft ids of the members whose Raft server currently responds, including this one. */
    private CompletableFuture<Set<String>> answering(Collection<GroupMember> members) {
        Map<String, CompletableFuture<Boolean>> asked =
                members.stream().collect(Collectors.toMap(m -> m.id().raftId(), this::answers));
        Set<String> there = ConcurrentHashMap.newKeySet();
        return CompletableFuture.allOf(asked.values().toArray(CompletableFuture[]::new))
                .thenApply(all -> {
                    asked.forEach((id, alive) -> {
                        if (alive.join()) {
                            there.add(id);
                        }
                    });
                    return there;
                });
    }

    private CompletableFuture<Boolean> answers(GroupMember member) {
        if (member.id().equals(group.self())) {
            return CompletableFuture.completedFuture(true);
        }
        return terms.termOf(new Peer(member.id().raftId(), member.clientAddress()))
                .handle((term, silent) -> silent == null);
    }

    private CompletableFuture<MembershipResponse> done(String what) {
        return CompletableFuture.completedFuture(answer(true, what).build());
    }

    private MembershipResponse.Builder answer(boolean done, String what) {
        MembershipResponse.Builder answer =
                MembershipResponse.newBuilder().setDone(done).setWhat(what);
        group.configuration().members().forEach(m -> answer.addMembers(m.toMessage()));
        return answer;
    }

    private static GroupMember wellFormed(Member message) {
        require(NAME, message.getId(), "a member's name");
        require(ADDRESS, message.getRaftAddress(), "a Raft address, host:port,");
        require(ADDRESS, message.getClientAddress(), "a client address, host:port,");
        requireHostForGrpc(message.getRaftAddress());
        if (message.getRaftAddress().equals(message.getClientAddress())) {
            throw new MembershipRefused(
                    Reason.MALFORMED, "Raft and clients cannot share the address " + message.getRaftAddress());
        }
        return GroupMember.of(message);
    }

    private static void requireHostForGrpc(String raftAddress) {
        if (!isHostForGrpc(raftAddress)) {
            throw new MembershipRefused(
                    Reason.MALFORMED,
                    "members cannot connect for Raft at " + raftAddress
                            + ": gRPC takes host names of letters, digits, hyphens and dots, whose last part begins"
                            + " with a letter. Give the host such a name, or an alias");
        }
    }

    /** gRPC connects only to hosts that are valid in a URI, and merely logs the others. */
    private static boolean isHostForGrpc(String address) {
        try {
            return new URI("//" + address).getHost() != null;
        } catch (URISyntaxException noHost) {
            return false;
        }
    }

    private static void require(Pattern form, String text, String what) {
        if (!form.matcher(text).matches()) {
            throw new MembershipRefused(Reason.MALFORMED, "\"" + text + "\" is not " + what + " as one must be given");
        }
    }
}
