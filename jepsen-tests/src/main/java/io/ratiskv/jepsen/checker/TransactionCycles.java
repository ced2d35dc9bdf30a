package io.ratiskv.jepsen.checker;

import io.ratiskv.jepsen.history.Call;
import io.ratiskv.jepsen.history.Mop;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Checks whether transactions over lists and registers are serializable, following Kingsbury and Alvaro, "Elle" (2020).
 * The reads and writes yield a dependency graph without any search, and a cycle in it proves that no serial order
 * exists.
 *
 * <p>A list records the order of all its writes, so nearly every anomaly is detected. A register reveals less: the
 * order of blindly overwritten values is unknown unless the caller supplies it. Values must be unique per key. Runs in
 * O(size of all reads + transactions * concurrency).
 *
 * <p>A violation's reason starts with the label of an {@link Anomaly}, followed by {@code -process} or
 * {@code -realtime} if the cycle depends on that order.
 */
public final class TransactionCycles {
    private static final int DATA = TxnGraph.WW | TxnGraph.WR | TxnGraph.RW | TxnGraph.ON;

    private final TxnHistory history;
    private final TxnGraph graph;
    private final KeyNames keys = new KeyNames();
    private final Findings findings;

    private TransactionCycles(List<Call<List<Mop>, List<Mop>>> calls, Map<String, List<Long>> versions) {
        history = new TxnHistory(calls, versions);
        graph = new TxnGraph(calls.size());
        findings = new Findings(history);
        ListVersions.infer(history, graph, findings, keys);
        RegisterVersions.infer(history, graph, findings, keys, versions);
    }

    /** Lists are ordered by what reads found, registers by what transactions read before they wrote. */
    public static Verdict check(List<Call<List<Mop>, List<Mop>>> calls, Isolation promise) {
        return check(calls, promise, Map.of());
    }

    /**
     * As {@link #check(List, Isolation)}, with more known of registers.
     *
     * @param calls in the order of their invocation
     * @param versions by key of a register: values in the order of the store's revisions, as far as known
     */
    public static Verdict check(
            List<Call<List<Mop>, List<Mop>>> calls, Isolation promise, Map<String, List<Long>> versions) {
        String name = promise.name().toLowerCase(Locale.ROOT).replace('_', '-');
        TransactionCycles cycles = new TransactionCycles(calls, versions);
        long ok = calls.stream().filter(Call::ok).count();
        if (ok == 0) {
            return Verdict.unknown(name, calls.size(), "no transaction committed");
        }
        List<Violation> violations = cycles.run(promise);
        String summary = ok + " transactions committed, " + cycles.graph.edges() + " dependencies";
        return Verdict.of(name, calls.size(), summary, violations);
    }

    private List<Violation> run(Isolation promise) {
        boolean sessions = promise != Isolation.SERIALIZABLE;
        boolean strict = promise == Isolation.STRICT_SERIALIZABLE;
        if (sessions) {
            TimeEdges.addProcesses(history, graph);
        }
        if (strict) {
            TimeEdges.addRealTime(history, graph);
        }
        graph.seal();
        int time = (sessions ? TxnGraph.PROCESS : 0) | (strict ? TxnGraph.REAL_TIME : 0);
        if (Components.of(graph, DATA | time).anyCyclic()) {
            CycleFinder finder = new CycleFinder(graph);
            boolean found = report(finder, 0, "");
            found = found || (sessions && report(finder, TxnGraph.PROCESS, "-process"));
            found = found || (strict && report(finder, TxnGraph.PROCESS | TxnGraph.REAL_TIME, "-realtime"));
            if (!found) {
                findings.add(
                        Anomaly.G2_ITEM,
                        new Violation(
                                Anomaly.G2_ITEM.label() + ": there are cycles, but none was isolated within "
                                        + CycleFinder.VISITS_MAX + " visits",
                                List.of()));
            }
        }
        return findings.violations();
    }

    /** Reports the shortest cycles of each kind; false: there are none without more edges. */
    private boolean report(CycleFinder finder, int time, String suffix) {
        int on = TxnGraph.ON;
        boolean found = report(Anomaly.G0, suffix, finder.shortest(TxnGraph.WW, TxnGraph.WW | time, 0));
        found |= report(Anomaly.G1C, suffix, finder.shortest(TxnGraph.WR, TxnGraph.WW | TxnGraph.WR | time, 0));
        found |= report(
                Anomaly.G_SINGLE, suffix, finder.shortest(TxnGraph.RW, TxnGraph.WW | TxnGraph.WR | on | time, 0));
        found |= report(
                Anomaly.G2_ITEM,
                suffix,
                finder.shortest(TxnGraph.RW, TxnGraph.WW | TxnGraph.WR | on | time, TxnGraph.RW));
        return found;
    }

    private boolean report(Anomaly anomaly, String suffix, List<int[]> cycles) {
        CycleDescription words = new CycleDescription(history, graph, keys);
        for (int[] cycle : cycles) {
            findings.add(anomaly, words.violation(anomaly.label() + suffix, cycle));
        }
        return !cycles.isEmpty();
    }
}
