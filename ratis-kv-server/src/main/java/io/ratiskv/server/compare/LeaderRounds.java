package io.ratiskv.server.compare;

import io.ratiskv.protocol.AppliedMark;
import io.ratiskv.protocol.ComparisonRequest;
import io.ratiskv.protocol.ComparisonResponse;
import io.ratiskv.protocol.HashResponse;
import io.ratiskv.protocol.RowDigest;
import io.ratiskv.server.apply.ComparableRows;
import io.ratiskv.server.apply.StateSummary;
import io.ratiskv.server.config.CompareConfig;
import io.ratiskv.server.consensus.Leadership.Peer;
import io.ratiskv.server.consensus.Leadership.Voters;
import io.ratiskv.server.consensus.LogStatus;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;

/**
 * Runs the rounds of the leader of one term. A round asks every member for its newest entry, and then all of them for
 * their marks at these entries and for the current slice of rows.
 *
 * <p>Thread: {@code compare}, which waits for the responses.
 */
final class LeaderRounds {
    private final ComparedMember member;
    private final ComparisonResponder self;
    private final Findings findings;
    private final RowComparison rows;
    private final long term;

    LeaderRounds(
            CompareConfig config,
            ComparedMember member,
            ComparisonResponder self,
            Findings findings,
            LongSupplier nanoTime) {
        LogStatus status = member.leadership().status();
        this.member = member;
        this.self = self;
        this.findings = findings;
        this.rows = new RowComparison(config, findings, nanoTime, status.appliedIndex());
        this.term = status.term();
    }

    long term() {
        return term;
    }

    /** Returns whether a majority took part, so that the findings include what earlier leaders have found. */
    boolean run(Voters voters, Map<String, Peer> peers) throws InterruptedException {
        Map<String, HashResponse> first = ask(peers.values(), voters, ComparisonRequest.getDefaultInstance());
        first.values()
                .forEach(response ->
                        findings.adoptIfNewer(response.getComparison().getFindings()));
        findings.retain(peers.keySet());
        if (!voters.isMajority(first.keySet())) {
            return false;
        }
        long round = findings.beginRound(term);
        if (peers.size() == 1) {
            findings.hashCompared(peers.keySet());
            findings.rowsCompared(peers.keySet());
            return true;
        }

        MarkComparison marks = new MarkComparison();
        Set<Long> indexes = new TreeSet<>();
        Set<String> digesting = new TreeSet<>();
        first.forEach((id, response) -> {
            AppliedMark newest = response.getComparison().getNewest();
            marks.add(id, newest);
            indexes.add(newest.getIndex());
            if (response.getComparison().getRowsVersion() == ComparableRows.VERSION) {
                digesting.add(id);
            }
        });
        ComparisonRequest.Builder request = ComparisonRequest.newBuilder().addAllIndexes(indexes);
        StateSummary now = member.state().summary();
        rows.request(new RowComparison.Round(term, round, now.applied().index(), now.revision(), digesting))
                .ifPresent(request::setRows);

        List<Peer> responsive = peers.values().stream()
                .filter(peer -> first.containsKey(peer.memberId()))
                .toList();
        Map<String, HashResponse> second = ask(responsive, voters, request.build());
        Map<String, RowDigest> digests = new HashMap<>();
        second.forEach((id, response) -> {
            ComparisonResponse comparison = response.getComparison();
            comparison.getMarksList().forEach(mark -> marks.add(id, mark));
            if (comparison.hasRows() && comparison.getRowsVersion() == ComparableRows.VERSION) {
                digests.put(id, comparison.getRows());
            }
        });
        marks.recordIn(findings);
        rows.received(digests, peers.keySet());
        return voters.isMajority(second.keySet());
    }

    private Map<String, HashResponse> ask(Collection<Peer> peers, Voters voters, ComparisonRequest request)
            throws InterruptedException {
        Map<String, CompletableFuture<HashResponse>> asked = new TreeMap<>();
        for (Peer peer : peers) {
            asked.put(
                    peer.memberId(),
                    peer.memberId().equals(voters.self())
                            ? CompletableFuture.completedFuture(HashResponse.newBuilder()
                                    .setComparison(self.respond(request))
                                    .build())
                            : member.ask(peer, request));
        }
        return Responses.await(asked);
    }
}
