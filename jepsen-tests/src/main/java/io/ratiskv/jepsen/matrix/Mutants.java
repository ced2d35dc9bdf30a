package io.ratiskv.jepsen.matrix;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Lists all mutants. A feature that adds a mechanism also adds a sabotage for it and an entry here. */
final class Mutants {
    private Mutants() {}

    /** In the order of the table. */
    static List<Mutant> all() {
        return List.of(
                // Linearizable reads.
                Mutant.of("ratis-read", "Ratis' own linearizable read replaces the read barrier", "register")
                        // A write just before the isolation hides the defect: Ratis then confirms the leader again.
                        .atRate(4)
                        .onHosts("isolate-leader")
                        // Shows only if a successor acknowledges a write before the isolated leader steps down, which
                        // takes one to two of the longest election timeouts.
                        .setting("raft.election-timeout-min", "500ms")
                        .setting("raft.election-timeout-max", "3s")
                        .seenBy("run/faults", "register/linearizable"),
                Mutant.of("no-barrier", "reads return local state without confirming the leader", "register"),
                Mutant.of("minority-barrier", "a leader counts itself as a majority", "register")
                        .under("pause-leader"),
                Mutant.of("read-not-awaited", "a read does not wait until its read index is applied", "register")
                        // A member that lost an entry receives it again after 200 ms, while leader confirmation uses a
                        // separate connection.
                        .onHosts("net-loss"),
                // Other reads.
                Mutant.of("torn-range", "each page of a range is read at another revision", "bank"),
                Mutant.of("lost-at-page-end", "a key is lost where a page of a range ends", "bank", "phantom"),
                Mutant.of("any-min-revision", "a read does not wait for its minimum revision", "session"),
                Mutant.of("unproved-age", "a bounded-staleness read trusts a stopped clock", "staleness")
                        .under("pause-one"),
                // Writes and their responses.
                Mutant.of("no-sessions", "a write is applied as often as it arrives", "counter")
                        .under("proxy-lossy"),
                Mutant.of("later-answer", "a retry gets the response of a later write", "counter", "set")
                        .under("proxy-lossy"),
                Mutant.of("swapped-answers", "the responses of one entry are swapped", "register"),
                Mutant.of("dropped-write", "one write in fifty is acknowledged and never logged", "register"),
                Mutant.of("refused-but-done", "one write in fifty is applied, but reported as rejected", "register"),
                Mutant.of("compare-at-proposer", "compares are evaluated when proposed, not when applied", "register"),
                Mutant.of("no-validation", "optimistic commits are not validated", "append"),
                Mutant.of("no-range-validation", "optimistic commits validate keys, not ranges", "phantom"),
                Mutant.of("validation-off-by-one", "commits miss a change at the next revision", "append"),
                // From the log to the state.
                Mutant.of("order-of-chance", "commands of one entry are applied in random order", "register"),
                Mutant.of("local-clock", "time is read where entries are applied", "register")
                        .seenBy("run/same-state"),
                restored("skips-after-restart", "position durable before data: an entry is skipped"),
                restored("repeats-after-restart", "data durable before position: an entry is done twice"),
                Mutant.of("compacts-too-far", "compaction frees what is still visible", "past"),
                restored("snapshot-without-sessions", "a snapshot omits the sessions"),
                restored("snapshot-too-old", "a snapshot lacks the last writes that it claims"),
                Mutant.of("unsafe-flush", "acknowledged before fsync", "set", "register")
                        .under("power-cut-all"),
                // Watches.
                Mutant.of("watch-resume-off-by-one", "a watch starts one revision too late", "watch"),
                Mutant.of(
                        "watch-compaction-off-by-one",
                        "a watch from the compaction revision gets its remaining events",
                        "watch"),
                Mutant.of("watch-drops-on-overflow", "a watcher that falls behind misses events", "watch"),
                Mutant.of("watch-no-fragment-mark", "a part of a revision is sent as if it were complete", "watch"),
                Mutant.of("watch-prev-wrong", "the previous value is not the one before", "watch"),
                // Leases and fences.
                Mutant.of("lease-early", "a lease expires early", "lease"),
                Mutant.of("lease-keys-left", "a lease expires and leaves keys behind", "lease"),
                Mutant.of("clock-unguarded", "log time follows a clock that jumps", "lease")
                        .under("clock-hour"),
                Mutant.of("fence-unchecked", "a stale fencing token is accepted", "lock"),
                // Queues.
                Mutant.of("queue-token-unchecked", "an outdated delivery may commit", "queue")
                        .seenBy("queue/once"),
                Mutant.of("queue-hand-out-by-step", "messages are handed out by the step, not by the command", "queue")
                        .seenBy("run/same-state"),
                Mutant.of("queue-ids-forgotten", "known message ids are forgotten", "queue")
                        .seenBy("queue/once"),
                Mutant.of("queue-groups-ignored", "messages of a group are delivered concurrently", "queue")
                        .seenBy("queue/in-order"),
                Mutant.of("queue-letters-copied", "dead letters are copied, not moved", "queue")
                        .seenBy("queue/dead-exact"),
                Mutant.of(
                                "queue-taken-with-connection",
                                "deliveries are withdrawn when their connection is lost",
                                "queue")
                        .under("move-leader")
                        .seenBy("queue/timely"),
                // Members.
                Mutant.of("same-incarnation", "a member that lost its disk votes with its old identity", "ledger")
                        .under("forgotten-vote")
                        .seenBy("run/faults", "ledger/promises", "run/one-cluster"),
                Mutant.of("forms-alone", "a member that finds no peers forms its own cluster", "register")
                        // With proxies, which keep members apart while they start.
                        .under("proxy-cut")
                        .seenBy("run/one-cluster", "register/linearizable"),
                Mutant.of("answers-for-others", "any member at another's address responds in its name", "ledger")
                        .amongst(5)
                        .under("taken-address")
                        .seenBy("run/faults"),
                Mutant.of("done-too-soon", "a new member is reported as added before it has the data", "ledger")
                        .under("remove-member")
                        .seenBy("run/faults"));
    }

    /**
     * Snapshots write the live store to disk: without one, a killed member starts from nothing and replays the whole
     * log.
     */
    private static Mutant restored(String name, String breaks) {
        return Mutant.of(name, breaks, "register", "counter")
                .under("kill-one")
                .setting("snapshot.every-entries", "100");
    }

    /**
     * Those of these names, in the order of the table; all if none is named.
     *
     * @throws IllegalArgumentException if there is none of a name
     */
    static List<Mutant> named(Set<String> names) {
        List<Mutant> all = all();
        Set<String> unknown = new TreeSet<>(names);
        all.forEach(mutant -> unknown.remove(mutant.name()));
        if (!unknown.isEmpty()) {
            throw new IllegalArgumentException("no such mutant: " + unknown + "; there are "
                    + all.stream().map(Mutant::name).toList());
        }
        return names.isEmpty()
                ? all
                : all.stream().filter(mutant -> names.contains(mutant.name())).toList();
    }
}
