package io.ratiskv.jepsen.nemesis;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Records each fault with its start, end and evidence. Also records failures to start or end a fault, which make the
 * run inconclusive.
 *
 * <p>Thread-safe.
 */
public final class Timeline {
    private final long beganNanos;
    private final List<Entry> entries = new ArrayList<>();
    private final List<String> problems = new ArrayList<>();
    private final List<String> violations = new ArrayList<>();

    /** An empty one; times count from this value of {@link System#nanoTime}, as the histories of the run do. */
    public Timeline(long beganNanos) {
        this.beganNanos = beganNanos;
    }

    /** Records the start of a fault. */
    public synchronized Entry begin(String nemesis, String what) {
        Entry entry = new Entry(nemesis, what, nanos());
        entries.add(entry);
        return entry;
    }

    /** Records that a fault could not be started, ended or healed. */
    public synchronized void problem(String what) {
        problems.add(what);
    }

    /** Records that a fault observed a violated guarantee. */
    public synchronized void broken(String what) {
        violations.add(what);
    }

    /** Returns the violations that faults observed. */
    public synchronized List<String> violations() {
        return List.copyOf(violations);
    }

    /** Returns the faults in order of their start. Those that are still active end now. */
    public synchronized List<FaultSpan> spans() {
        return entries.stream()
                .map(Entry::span)
                .sorted(Comparator.comparingLong(FaultSpan::beganNanos))
                .toList();
    }

    /** Returns the names of the active faults, or an empty string. */
    public synchronized String activeFaults() {
        return entries.stream()
                .filter(entry -> entry.ended < 0)
                .map(entry -> entry.nemesis)
                .collect(Collectors.joining(" + "));
    }

    /** Faults that could not be begun, ended or healed; empty in a good run. */
    public synchronized List<String> problems() {
        return List.copyOf(problems);
    }

    /** Number of faults of each kind that was begun. */
    public synchronized Map<String, Integer> counts() {
        Map<String, Integer> counts = new TreeMap<>();
        entries.forEach(entry -> counts.merge(entry.nemesis, 1, Integer::sum));
        return counts;
    }

    /** Kinds that were begun and ended, but never left any evidence: the run proves nothing about them. */
    public synchronized Set<String> unseen() {
        Set<String> unseen = new TreeSet<>(counts().keySet());
        entries.stream().filter(entry -> entry.seen).forEach(entry -> unseen.remove(entry.nemesis));
        return unseen;
    }

    /** Returns whether a fault of this kind has ended and left evidence. */
    public synchronized boolean hasEvidence(String kind) {
        return entries.stream().anyMatch(entry -> entry.seen && entry.nemesis.equals(kind));
    }

    private long nanos() {
        return System.nanoTime() - beganNanos;
    }

    /** An active fault. It must be ended once. */
    public final class Entry {
        private final String nemesis;
        private final long began;
        private String what;
        private long ended = -1;
        private boolean seen;

        private Entry(String nemesis, String what, long began) {
            this.nemesis = nemesis;
            this.what = what;
            this.began = began;
        }

        /** Describes what was done, to whom. */
        public void what(String text) {
            synchronized (Timeline.this) {
                what = text;
            }
        }

        /** Records the end of the fault and its evidence. */
        public void end(Optional<String> evidence) {
            synchronized (Timeline.this) {
                ended = nanos();
                seen = evidence.isPresent();
                evidence.ifPresent(text -> what = what + " [" + text + "]");
            }
        }

        private FaultSpan span() {
            return new FaultSpan(nemesis, what, began, ended < 0 ? nanos() : ended);
        }
    }
}
