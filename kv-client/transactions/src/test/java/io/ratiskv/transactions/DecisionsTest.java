package io.ratiskv.transactions;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.client.Bytes;
import io.ratiskv.client.Compare;
import io.ratiskv.client.Delete;
import io.ratiskv.client.KeyValue;
import io.ratiskv.client.Op;
import io.ratiskv.client.Put;
import io.ratiskv.client.Txn;
import io.ratiskv.client.TxnResult;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Explores every order of the events of one transaction: two databases whose votes have arrived, a branch whose vote
 * was lost, two recovery workers that may pause between reading and acting, a root that crashes, pauses until its lease
 * expires or loses responses, and a request that is applied late. The requests are those of the production code.
 */
final class DecisionsTest {
    private static final Keys KEYS = new Keys(Namespace.DEFAULT);
    private static final Decisions DECISIONS = new Decisions(KEYS);
    private static final TransactionId ID = new TransactionId(7, 1);

    /** Branches: two that the root knows of, and one, in the first one's database, that it does not. */
    private enum At {
        LISTED_A("a", 2),
        LISTED_B("b", 3),
        STRAY_A("a", 4);

        private final String database;
        private final int number;

        At(String database, int number) {
            this.database = database;
            this.number = number;
        }

        BranchName branch() {
            return new BranchName("shop/prod", ID, database, new TransactionId(8, number), 1000);
        }
    }

    private static final List<BranchName> LISTED = List.of(At.LISTED_A.branch(), At.LISTED_B.branch());

    private enum Branch {
        PREPARED,
        COMMITTED,
        ROLLED_BACK
    }

    private enum Root {
        ACTIVE,
        WAITS,
        DEAD,
        REPORTED_UNKNOWN,
        REPORTED_COMMIT,
        REPORTED_ABORT
    }

    /** What a keeper has read and is about to do. */
    private record Intent(Map<At, Boolean> commits, Optional<KeyValue> pendingRecord) {}

    /**
     * @param request the root's request to commit, not applied yet
     * @param answer whether that was applied, once it is
     */
    private record State(
            ModelStore store,
            Root root,
            Optional<Txn> request,
            Optional<Boolean> answer,
            Map<At, Branch> branches,
            List<Optional<Intent>> recoveryWorkers) {
        State store(ModelStore next) {
            return new State(next, root, request, answer, branches, recoveryWorkers);
        }

        State root(Root next) {
            return new State(store, next, request, answer, branches, recoveryWorkers);
        }

        State recoveryWorker(int recoveryWorker, Optional<Intent> next) {
            List<Optional<Intent>> all = new ArrayList<>(recoveryWorkers);
            all.set(recoveryWorker, next);
            return new State(store, root, request, answer, branches, all);
        }

        State finish(At branch, boolean commits) {
            if (branches.get(branch) != Branch.PREPARED) {
                return this;
            }
            Map<At, Branch> next = new EnumMap<>(branches);
            next.put(branch, commits ? Branch.COMMITTED : Branch.ROLLED_BACK);
            return new State(store, root, request, answer, next, recoveryWorkers);
        }
    }

    /** What could be forgotten when this is written. */
    private enum Omission {
        PROCESS_NOT_COMPARED("tx/c/"),
        DECISION_NOT_COMPARED("tx/d/"),
        TO_DO_NOT_COMPARED("tx/b/"),
        VOTES_IGNORED("-"),
        FORGOTTEN_TOO_EARLY("-");

        /** The prefix of the keys that are not compared. */
        private final String forgotten;

        Omission(String forgotten) {
            this.forgotten = forgotten;
        }
    }

    @Test
    void no_interleaving_of_events_causes_a_partial_commit_or_a_wrongly_reported_outcome() {
        assertThat(search(Set.of())).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void omitting_any_rule_of_the_decision_table_produces_a_violation(Omission omission) {
        assertThat(search(Set.of(omission))).isPresent();
    }

    private static Optional<String> search(Set<Omission> omissions) {
        ModelStore begin = ModelStore.empty()
                .apply(Txn.of(Put.of(KEYS.process(ID.process()), "")))
                .after();
        Map<At, Branch> prepared = new EnumMap<>(At.class);
        for (At at : At.values()) {
            prepared.put(at, Branch.PREPARED);
        }
        State first = new State(
                begin,
                Root.ACTIVE,
                Optional.empty(),
                Optional.empty(),
                prepared,
                List.of(Optional.empty(), Optional.empty()));
        Set<State> seen = new HashSet<>(Set.of(first));
        Deque<State> open = new ArrayDeque<>(seen);
        while (!open.isEmpty()) {
            State state = open.remove();
            Optional<String> violation = violation(state);
            if (violation.isPresent()) {
                return violation;
            }
            next(state, omissions, next -> {
                if (seen.add(next)) {
                    open.add(next);
                }
            });
        }
        assertThat(seen.size()).isGreaterThan(1000);
        return Optional.empty();
    }

    private static Optional<String> violation(State state) {
        Branch a = state.branches().get(At.LISTED_A);
        Branch b = state.branches().get(At.LISTED_B);
        boolean anyCommitted = a == Branch.COMMITTED || b == Branch.COMMITTED;
        boolean anyRolledBack = a == Branch.ROLLED_BACK || b == Branch.ROLLED_BACK;
        if (anyCommitted && anyRolledBack) {
            return Optional.of("half of it has happened: " + state);
        }
        if (state.branches().get(At.STRAY_A) == Branch.COMMITTED) {
            return Optional.of("a call whose answer was lost has an effect: " + state);
        }
        if ((anyCommitted && state.root() == Root.REPORTED_ABORT)
                || (anyRolledBack && state.root() == Root.REPORTED_COMMIT)) {
            return Optional.of("the caller got the wrong answer: " + state);
        }
        return Optional.empty();
    }

    private static void next(State state, Set<Omission> omissions, Consumer<State> to) {
        root(state, omissions, to);
        state.request().ifPresent(request -> {
            ModelStore.Applied applied = state.store().apply(request);
            // The response may arrive, or be lost, in which case the root acts without it.
            to.accept(new State(
                    applied.after(),
                    state.root(),
                    Optional.empty(),
                    Optional.of(applied.answer().succeeded()),
                    state.branches(),
                    state.recoveryWorkers()));
        });
        // A day after the process has lost its lease, any process deletes its decisions. It may only be paused, and
        // continue afterwards.
        if (state.store().get(Bytes.of(KEYS.process(ID.process()))).isEmpty()) {
            to.accept(state.store(
                    state.store().apply(Txn.of(Delete.key(KEYS.decision(ID)))).after()));
        }
        // The lease ends: the root was paused, or is dead.
        to.accept(state.store(state.store()
                .apply(Txn.of(Delete.key(KEYS.process(ID.process()))))
                .after()));
        for (int recoveryWorker = 0; recoveryWorker < 2; recoveryWorker++) {
            recoveryWorker(state, recoveryWorker, omissions, to);
        }
    }

    private static void root(State state, Set<Omission> omissions, Consumer<State> to) {
        if (state.root() == Root.ACTIVE || state.root() == Root.WAITS) {
            to.accept(state.root(Root.DEAD));
            // The root aborts, or continues without a response: the store's current state decides.
            Txn request = state.root() == Root.ACTIVE ? abort() : DECISIONS.resolve(ID, LISTED, 0);
            ModelStore.Applied asked = state.store().apply(without(request, omissions));
            boolean isKnown =
                    asked.answer().succeeded() || asked.answer().get(0).isPresent();
            Root reported = commits(asked.answer()) ? Root.REPORTED_COMMIT : Root.REPORTED_ABORT;
            to.accept(state.store(asked.after()).root(isKnown ? reported : Root.REPORTED_UNKNOWN));
        }
        if (state.root() == Root.ACTIVE) {
            List<BranchName> voted = omissions.contains(Omission.VOTES_IGNORED)
                    ? List.of(At.LISTED_A.branch(), At.LISTED_B.branch(), At.STRAY_A.branch())
                    : LISTED;
            Txn request = without(DECISIONS.commit(ID, voted, List.of(), List.of(), 0), omissions);
            to.accept(new State(
                    state.store(),
                    Root.WAITS,
                    Optional.of(request),
                    Optional.empty(),
                    state.branches(),
                    state.recoveryWorkers()));
        }
        if (state.root() == Root.WAITS && state.answer().isPresent()) {
            to.accept(state.root(state.answer().get() ? Root.REPORTED_COMMIT : Root.REPORTED_ABORT));
        }
        boolean isOver = state.root() == Root.REPORTED_ABORT || state.root() == Root.REPORTED_COMMIT;
        // Decisions go once no request can be applied any more.
        if (isOver && (state.request().isEmpty() || omissions.contains(Omission.FORGOTTEN_TOO_EARLY))) {
            to.accept(state.store(
                    state.store().apply(Txn.of(Delete.key(KEYS.decision(ID)))).after()));
        }
    }

    private static Txn abort() {
        return DECISIONS.abort(ID, LISTED, "", 0);
    }

    private static boolean commits(TxnResult abort) {
        return !abort.succeeded()
                && abort.get(0)
                        .filter(found -> Decisions.decision(found).getBranchesCount() > 0)
                        .isPresent();
    }

    private static void recoveryWorker(State state, int recoveryWorker, Set<Omission> omissions, Consumer<State> to) {
        Optional<Intent> intent = state.recoveryWorkers().get(recoveryWorker);
        if (intent.isPresent()) {
            State acted = state;
            for (Map.Entry<At, Boolean> end : intent.get().commits().entrySet()) {
                acted = acted.finish(end.getKey(), end.getValue());
            }
            if (intent.get().pendingRecord().isPresent()) {
                KeyValue pendingRecord = intent.get().pendingRecord().get();
                acted = acted.store(acted.store()
                        .apply(Decisions.done(pendingRecord.keyText(), pendingRecord.modRevision()))
                        .after());
            }
            to.accept(acted.recoveryWorker(recoveryWorker, Optional.empty()));
            return;
        }
        for (String database : List.of("a", "b")) {
            Optional<KeyValue> pendingRecord = state.store().get(Bytes.of(KEYS.branches(database, ID)));
            if (pendingRecord.isPresent()) {
                Map<At, Boolean> commits = new EnumMap<>(At.class);
                for (At at : At.values()) {
                    if (at.database.equals(database)) {
                        commits.put(
                                at,
                                Decisions.commits(
                                        pendingRecord.get(), at.branch().toString()));
                    }
                }
                to.accept(state.recoveryWorker(recoveryWorker, Optional.of(new Intent(commits, pendingRecord))));
            }
        }
        // Clocks may be wrong: any branch can look overdue at any time.
        for (At at : At.values()) {
            if (state.branches().get(at) == Branch.PREPARED) {
                ModelStore.Applied applied =
                        state.store().apply(without(DECISIONS.presumeAbort(ID, at.database, "", 0), omissions));
                Optional<Boolean> verdict = Decisions.verdict(applied.answer(), at.branch());
                State after = state.store(applied.after());
                to.accept(
                        verdict.isEmpty()
                                ? after
                                : after.recoveryWorker(
                                        recoveryWorker,
                                        Optional.of(new Intent(Map.of(at, verdict.get()), Optional.empty()))));
            }
        }
    }

    /** Returns the request as it would be with a comparison missing. */
    private static Txn without(Txn request, Set<Omission> omissions) {
        List<Compare> compares = request.compares().stream()
                .filter(compare -> omissions.stream()
                        .noneMatch(omission -> compare.keys().start().utf8().startsWith(omission.forgotten)))
                .toList();
        List<Op> failure = request.failure().stream()
                .map(op -> op instanceof Txn txn ? without(txn, omissions) : op)
                .toList();
        return Txn.of(compares, request.success(), failure);
    }
}
