package io.ratiskv.server.compare;

import io.ratiskv.protocol.ComparisonRequest;
import io.ratiskv.protocol.ComparisonResponse;
import io.ratiskv.protocol.KnownDifference.Subject;
import io.ratiskv.protocol.ReportedDifference;
import io.ratiskv.server.config.CompareConfig;
import io.ratiskv.server.consensus.Leadership.Peer;
import io.ratiskv.server.consensus.Leadership.Voters;
import io.ratiskv.server.consensus.LogStatus;
import io.ratiskv.server.consensus.MemberId;
import io.ratiskv.server.consensus.NotAppendedException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import java.util.function.BinaryOperator;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes this member's part in the comparison, and draws the consequences. The leader compares ({@link LeaderRounds}),
 * and the followers fetch its {@link Findings}. A member is <em>outvoted</em> if it differs from a majority of the
 * voters that agree with each other.
 *
 * <p>Thread: {@link #round} on {@code compare}; everything else on any.
 */
public final class MemberComparison {
    private static final Logger LOG = LoggerFactory.getLogger(MemberComparison.class);

    /** The pause between two calls of {@link #round}. */
    public static final Duration ROUND_INTERVAL = Duration.ofSeconds(1);

    /** Writes wait during an attempt to transfer leadership. */
    private static final Duration TRANSFER_INTERVAL = Duration.ofSeconds(10);

    private final CompareConfig config;
    private final ComparedMember member;
    private final LongSupplier nanoTime;
    private final Findings findings;
    private final ComparisonResponder responder;
    private @Nullable LeaderRounds leading;
    private List<ReportedDifference> logged = List.of();
    private long transferDueNanos;
    private int transfers;

    /** The last term in which this member, as the leader, has completed a round with a majority. */
    private volatile long comparedTerm = -1;

    /** @param rowReader has one thread, and may discard all but the newest task that waits */
    public MemberComparison(CompareConfig config, ComparedMember member, Executor rowReader, LongSupplier nanoTime) {
        this.config = config;
        this.member = member;
        this.nanoTime = nanoTime;
        this.findings = new Findings(nanoTime);
        this.responder = new ComparisonResponder(
                member, findings, config.enabled() ? new RowDigester(member::state, rowReader) : null);
        this.transferDueNanos = nanoTime.getAsLong();
    }

    /** Responds to another member. May block briefly. */
    public ComparisonResponse respond(ComparisonRequest request) {
        return responder.respond(request);
    }

    /** Runs one round, and blocks until the other members have responded or timed out. */
    public void round() {
        if (!config.enabled()) {
            return;
        }
        LogStatus status = member.leadership().status();
        Voters voters = member.leadership().voters();
        Map<String, Peer> peers = peers(voters);
        try {
            // Not only a ready leader: it may have to send a snapshot before it can commit anything.
            if (status.isLeader()) {
                lead(status.term(), voters, peers);
            } else {
                follow(status.leaderId() == null ? null : peers.get(status.leaderId()));
                findings.retain(peers.keySet());
            }
        } catch (NotAppendedException noState) {
            LOG.debug("The round of the comparison ends, because a snapshot is being installed.", noState);
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
            return;
        }
        logChanges();
    }

    private void lead(long term, Voters voters, Map<String, Peer> peers) throws InterruptedException {
        LeaderRounds rounds = leading;
        if (rounds == null || rounds.term() != term) {
            rounds = new LeaderRounds(config, member, responder, findings, nanoTime);
            leading = rounds;
        }
        if (rounds.run(voters, peers)) {
            comparedTerm = term;
        }
        if (outvoted(voters).contains(voters.self()) && nanoTime.getAsLong() - transferDueNanos >= 0) {
            transferDueNanos = nanoTime.getAsLong() + TRANSFER_INTERVAL.toNanos();
            transferLeadership(voters);
        }
    }

    private void follow(@Nullable Peer leader) throws InterruptedException {
        if (leader != null) {
            Responses.await(Map.of(leader.memberId(), member.ask(leader, ComparisonRequest.getDefaultInstance())))
                    .values()
                    .forEach(response ->
                            findings.adoptIfNewer(response.getComparison().getFindings()));
        }
    }

    /** Tries the successors in turn, because one may be down. */
    private void transferLeadership(Voters voters) {
        List<String> successors = voters.current().stream()
                .map(Peer::memberId)
                .filter(id -> isInEveryMajority(id, voters))
                .toList();
        if (successors.isEmpty()) {
            return;
        }
        String successor = successors.get(Math.floorMod(transfers++, successors.size()));
        LOG.warn("This leader differs from the majority: transferring leadership to {}.", MemberId.nameOf(successor));
        member.transferLeadership(successor).exceptionally(failure -> {
            LOG.warn("{} did not take over; retrying: {}", MemberId.nameOf(successor), failure.toString());
            return null;
        });
    }

    private void logChanges() {
        List<ReportedDifference> now = differences();
        now.stream()
                .filter(difference -> !logged.contains(difference))
                .forEach(difference -> LOG.error(
                        "The members differ: {}. Keep their data directories, and see 'Members differ' in"
                                + " docs/operate/corruption.md.",
                        difference.getDescription()));
        if (now.isEmpty() && !logged.isEmpty()) {
            LOG.info("No difference between the members is known any more.");
        }
        logged = now;
    }

    /** The known differences between the current members. One that follows from another is omitted. */
    public List<ReportedDifference> differences() {
        Voters voters = member.leadership().voters();
        List<Difference> all = current(voters);
        return all.stream()
                .filter(difference -> all.stream().noneMatch(other -> other.explains(difference)))
                .map(difference -> difference.report(voters))
                .sorted(Comparator.comparing(ReportedDifference::getDescription))
                .toList();
    }

    /** Returns why this leader must not overwrite the member with this Raft id with its snapshot; empty if it may. */
    public Optional<String> objectionToSnapshot(String follower) {
        if (!config.enabled()) {
            return Optional.empty();
        }
        if (comparedTerm != member.leadership().status().term()) {
            return Optional.of("this leader has not yet compared itself with a majority over their client ports");
        }
        Voters voters = member.leadership().voters();
        if (!isInEveryMajority(voters.self(), voters)) {
            return Optional.of("the members differ, and no majority agrees with this leader. A member that needs a"
                    + " snapshot cannot decide, because it would only copy the leader. Find out which member is right,"
                    + " restart it with compare.enabled=false, and move the leadership to it");
        }
        return current(voters).stream()
                        .anyMatch(difference -> mayBeFork(difference)
                                && difference.outvoted(voters).contains(follower))
                ? Optional.of("it differs from the majority, and may have the last copy of acknowledged writes")
                : Optional.empty();
    }

    /** Whether clients should avoid this member: it is outvoted, and a majority of the members is not. */
    public boolean isUnfitToServe() {
        Voters voters = member.leadership().voters();
        Set<String> outvoted = outvoted(voters);
        Set<String> others = new TreeSet<>(peers(voters).keySet());
        others.removeAll(outvoted);
        return outvoted.contains(voters.self()) && voters.isMajority(others);
    }

    /** The time since the state hash of each member, by name, was last compared with that of another. */
    public Map<String, Duration> hashAges() {
        return byName(findings.hashAges());
    }

    /** The time since each member, by name, last completed a pass over all rows with another. */
    public Map<String, Duration> rowsAges() {
        return byName(findings.rowsAges());
    }

    /** Two incarnations share a name while one replaces the other. */
    private static Map<String, Duration> byName(Map<String, Duration> ages) {
        Map<String, Duration> named = new TreeMap<>();
        ages.forEach((id, age) ->
                named.merge(MemberId.parse(id).name(), age, BinaryOperator.minBy(Comparator.naturalOrder())));
        return named;
    }

    /** A fork within one term shows only in the state hashes. */
    private static boolean mayBeFork(Difference difference) {
        Subject subject = difference.where().getSubject();
        return subject == Subject.LOG_ENTRY || subject == Subject.STATE_HASH;
    }

    private boolean isInEveryMajority(String id, Voters voters) {
        return current(voters).stream()
                .allMatch(difference ->
                        difference.majority(voters).orElse(Set.of()).contains(id));
    }

    private Set<String> outvoted(Voters voters) {
        Set<String> outvoted = new TreeSet<>();
        current(voters).forEach(difference -> outvoted.addAll(difference.outvoted(voters)));
        return outvoted;
    }

    private List<Difference> current(Voters voters) {
        return findings.differences().stream()
                .map(difference -> difference.among(peers(voters).keySet()))
                .filter(Difference::exists)
                .toList();
    }

    private static Map<String, Peer> peers(Voters voters) {
        Map<String, Peer> peers = new TreeMap<>();
        Stream.concat(voters.previous().stream(), voters.current().stream())
                .forEach(peer -> peers.put(peer.memberId(), peer));
        return peers;
    }
}
