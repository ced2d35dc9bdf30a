package io.ratiskv.jepsen.checker;

import io.ratiskv.jepsen.history.Completion;
import io.ratiskv.jepsen.history.History;
import io.ratiskv.jepsen.history.Operation;
import io.ratiskv.jepsen.history.Operation.Kind;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Checks registers against the order that the store itself reports. Every response contains the store revision at which
 * the call took effect, so no search is needed and all keys are checked together:
 *
 * <ul>
 *   <li>A call that started after another completed has at least its revision, and a greater one if it is a write.
 *   <li>A read returns the last write to its key at or before its revision.
 *   <li>A successful compare-and-set found the revision that it expected. A rejected one found another, which is
 *       checked like a read.
 *   <li>A value that was read was written by a call that did not report a definite failure.
 * </ul>
 *
 * <p>These rules hold if and only if the history is linearizable and the reported revisions are true. Requires unique
 * values per key and no deletes, and runs in O(n log n). A store that reports false revisions could pass;
 * {@link RegisterZones} does not rely on them.
 */
public final class RevisionOrder {
    private final List<Violation> violations = new ArrayList<>();
    // The writes by key and revision, including those of unknown outcome that were observed.
    private final Map<String, TreeMap<Long, Operation>> written = new HashMap<>();
    // Of all keys: a revision belongs to one write.
    private final Map<Long, Operation> writtenAt = new HashMap<>();
    // The writes of unknown outcome whose value was read, with the revision that the read reported.
    private final Map<Operation, Long> revealed = new HashMap<>();
    private final Map<String, Map<String, Operation>> writers = new HashMap<>();

    private RevisionOrder() {}

    /** Returns the verdict. */
    public static Verdict verdict(History history) {
        return Verdict.of("revision-order", history.operations().size(), history.summary(), check(history));
    }

    /** Returns all violations; none if the history is linearizable. */
    public static List<Violation> check(History history) {
        RevisionOrder order = new RevisionOrder();
        order.collectWrites(history);
        order.revealUnknownWrites(history);
        order.checkRealTime(history);
        history.operations().stream().filter(order::happened).forEach(order::checkValue);
        return order.violations;
    }

    private boolean happened(Operation o) {
        return o.ok() || o.refused() || revealed.containsKey(o);
    }

    private long revision(Operation o) {
        return revealed.getOrDefault(o, o.revision());
    }

    private void collectWrites(History history) {
        for (Operation o : history.operations()) {
            if (!o.writes()) {
                continue;
            }
            String value = String.valueOf(o.value());
            Operation same =
                    writers.computeIfAbsent(o.key(), k -> new HashMap<>()).put(value, o);
            if (same != null) {
                throw new IllegalArgumentException("value written twice: " + same.describe() + "; " + o.describe());
            }
            if (o.ok()) {
                place(o, o.revision());
            }
        }
    }

    private void revealUnknownWrites(History history) {
        for (Operation reader : history.operations()) {
            String value = found(reader);
            if (!looked(reader) || value == null) {
                continue;
            }
            Operation writer = writers.getOrDefault(reader.key(), Map.of()).get(value);
            if (writer == null) {
                report("a read found a value that was never written", reader);
            } else if (writer.completion() == Completion.FAIL) {
                report("a write that was reported as not applied was read", writer, reader);
            } else if (writer.invokedAt() > reader.completedAt()) {
                report("a read completed before the write of its value started", reader, writer);
            } else if (writer.completion() == Completion.INFO && !revealed.containsKey(writer)) {
                revealed.put(writer, reader.modRevision());
                place(writer, reader.modRevision());
            } else if (revision(writer) != reader.modRevision()) {
                report("write and read name different revisions for one value", writer, reader);
            }
        }
    }

    /** Returns whether the call observed the register without writing it. */
    private static boolean looked(Operation o) {
        return o.refused() || (o.ok() && !o.writes());
    }

    private static @Nullable String found(Operation o) {
        return o.writes() ? o.found() : o.value();
    }

    private void place(Operation write, long revision) {
        written.computeIfAbsent(write.key(), k -> new TreeMap<>()).put(revision, write);
        Operation other = writtenAt.put(revision, write);
        if (other != null) {
            report("two writes at one revision", other, write);
        }
    }

    /** Sweeps over all events; the floor is the highest revision of any call that has ended. */
    private void checkRealTime(History history) {
        record Event(int at, Operation operation, boolean end) {}
        List<Event> events = new ArrayList<>();
        for (Operation o : history.operations()) {
            if (happened(o)) {
                events.add(new Event(o.invokedAt(), o, false));
                events.add(new Event(o.completedAt(), o, true));
            }
        }
        events.sort(Comparator.comparingInt(Event::at));
        @Nullable Operation floor = null;
        for (Event event : events) {
            Operation o = event.operation();
            if (event.end()) {
                floor = floor == null || revision(o) > revision(floor) ? o : floor;
            } else if (floor != null && revision(o) < revision(floor)) {
                report(looked(o) ? "a stale read" : "a write before an earlier call", floor, o);
            } else if (floor != null && !looked(o) && revision(o) == revision(floor)) {
                report("a write at a revision that had already been reported", floor, o);
            }
        }
    }

    private void checkValue(Operation o) {
        TreeMap<Long, Operation> writes = written.getOrDefault(o.key(), new TreeMap<>());
        if (looked(o)) {
            Map.Entry<Long, Operation> last = writes.floorEntry(o.revision());
            long lastRevision = last == null ? 0 : last.getKey();
            if (lastRevision != o.modRevision()) {
                // Either an older value than the last, or a newer one than the revision that was read.
                report("a read did not find the last write at its revision", others(last, o));
            } else if (last != null && !String.valueOf(last.getValue().value()).equals(found(o))) {
                report("a read found a value other than the one written", last.getValue(), o);
            } else if (o.refused() && o.modRevision() == o.expectedRevision()) {
                report("a compare-and-set was rejected although it found the expected revision", others(last, o));
            }
        } else if (o.kind() == Kind.CAS) {
            Map.Entry<Long, Operation> last = writes.lowerEntry(revision(o));
            if ((last == null ? 0 : last.getKey()) != o.expectedRevision()) {
                report("a compare-and-set succeeded although its key was written in between", others(last, o));
            }
        }
    }

    private static Operation[] others(Map.@Nullable Entry<Long, Operation> last, Operation o) {
        return last == null ? new Operation[] {o} : new Operation[] {last.getValue(), o};
    }

    private void report(String reason, Operation... operations) {
        violations.add(new Violation(reason, List.of(operations)));
    }
}
