package io.ratiskv.jepsen.checker;

import io.ratiskv.jepsen.history.Completion;
import io.ratiskv.jepsen.history.History;
import io.ratiskv.jepsen.history.Operation;
import io.ratiskv.jepsen.history.Operation.Kind;
import io.ratiskv.jepsen.history.Recorded;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/**
 * Generates small register histories with revisions, some with one or two altered responses or times. Decides their
 * validity by replaying them in revision order, which is slow but simple enough to serve as a reference.
 */
final class RevisionHistories {
    private static final int MOST_OVERLAP = 4;
    private static final List<Kind> KINDS = List.of(Kind.READ, Kind.WRITE, Kind.CAS);

    private final Random random;
    private final int unknownPercent;
    private final Map<String, Cell> store = new HashMap<>();
    private final List<Operation> operations = new ArrayList<>();
    // The revisions that responses contained. Clients know no others.
    private final List<Long> answered = new ArrayList<>(List.of(0L));
    private long revision = 1;

    private record Cell(@Nullable String value, long modRevision) {
        static final Cell ABSENT = new Cell(null, 0);
    }

    private RevisionHistories(long seed, int unknownPercent) {
        this.random = new Random(seed);
        this.unknownPercent = unknownPercent;
    }

    static History of(long seed, int calls, int keys, int unknownPercent, int changes) {
        RevisionHistories histories = new RevisionHistories(seed, unknownPercent);
        for (int i = 0; i < calls; i++) {
            histories.call(i, "k" + histories.random.nextInt(keys));
        }
        for (int i = 0; i < changes; i++) {
            histories.change(histories.random.nextInt(calls));
        }
        histories.operations.sort(Comparator.comparingInt(Operation::invokedAt));
        return new History(histories.operations);
    }

    private void call(int number, String key) {
        Cell now = store.getOrDefault(key, Cell.ABSENT);
        Kind kind = KINDS.get(random.nextInt(KINDS.size()));
        String value = kind == Kind.READ ? now.value() : "v" + number;
        long expected = kind != Kind.CAS
                ? 0
                : random.nextInt(3) > 0 && answered.contains(now.modRevision())
                        ? now.modRevision()
                        : answered.get(random.nextInt(answered.size()));
        boolean writes = kind == Kind.WRITE || (kind == Kind.CAS && expected == now.modRevision());
        boolean unknown = kind != Kind.READ && random.nextInt(100) < unknownPercent;
        if (writes && !(unknown && random.nextBoolean())) {
            revision += 1 + random.nextInt(2);
            store.put(key, new Cell(value, revision));
        }
        if (!unknown) {
            answered.add(writes ? revision : now.modRevision());
        }
        boolean refused = kind == Kind.CAS && !writes;
        operations.add(operation(
                number,
                kind,
                key,
                value,
                expected,
                unknown ? Completion.INFO : refused ? Completion.FAIL : Completion.OK,
                unknown ? 0 : revision,
                unknown || writes ? 0 : now.modRevision(),
                refused && !unknown ? now.value() : null,
                place(number - random.nextInt(MOST_OVERLAP), number, 0),
                place(number + random.nextInt(MOST_OVERLAP), number, 1)));
    }

    private static int place(int at, int number, int end) {
        return (at + MOST_OVERLAP) * 100 + 2 * number + end;
    }

    private void change(int number) {
        Operation o = operations.get(number);
        Operation other = operations.get(random.nextInt(operations.size()));
        boolean answered = o.ok() || o.refused();
        boolean reads = answered && !(o.ok() && o.writes());
        int what = random.nextInt(5);
        int later = 100 * (random.nextInt(7) - 3);
        operations.set(
                number,
                operation(
                        o.process(),
                        o.kind(),
                        o.key(),
                        what == 0 && o.kind() == Kind.READ ? other.value() : o.value(),
                        what == 1 && o.kind() == Kind.CAS ? other.revision() : o.expectedRevision(),
                        o.completion(),
                        what == 2 && answered ? Math.max(1, o.revision() + random.nextInt(5) - 2) : o.revision(),
                        what == 3 && reads ? other.revision() : o.modRevision(),
                        o.found(),
                        o.invokedAt() + (what == 4 ? later : 0),
                        o.endedAt() + (what == 4 ? later : 0)));
    }

    private static Operation operation(
            int process,
            Kind kind,
            String key,
            @Nullable String value,
            long expected,
            Completion completion,
            long revision,
            long modRevision,
            @Nullable String found,
            int invokedAt,
            int endedAt) {
        int completedAt = completion == Completion.INFO ? Recorded.NEVER : endedAt;
        return new Operation(
                process,
                kind,
                key,
                value,
                expected,
                null,
                completion,
                revision,
                modRevision,
                Operation.UNKNOWN,
                found,
                invokedAt,
                completedAt,
                endedAt,
                0,
                0,
                "");
    }

    /** A call with the revision at which it happened. */
    private record Happened(Operation call, long revision, boolean wrote) {
        boolean mayBeBefore(Happened other) {
            return revision < other.revision || (revision == other.revision && !other.wrote);
        }
    }

    static boolean canBe(History history) {
        List<Happened> all = new ArrayList<>();
        for (Operation o : history.operations()) {
            boolean wrote = o.ok() && o.writes();
            if (o.ok() || o.refused()) {
                all.add(new Happened(o, o.revision(), wrote));
            } else if (o.completion() == Completion.INFO) {
                // A read of its value reveals when it was written. A write that no read found may never have happened.
                history.operations().stream()
                        .filter(r -> r.key().equals(o.key()) && Objects.equals(o.value(), found(r)))
                        .findFirst()
                        .ifPresent(r -> all.add(new Happened(o, r.modRevision(), true)));
            }
        }
        all.sort(Comparator.comparingLong(Happened::revision).thenComparing(h -> !h.wrote()));
        for (Happened a : all) {
            for (Happened b : all) {
                boolean sameWrite = !a.equals(b) && a.wrote() && b.wrote() && a.revision() == b.revision();
                if (sameWrite || (a.call().completedAt() < b.call().invokedAt() && !a.mayBeBefore(b))) {
                    return false;
                }
            }
        }
        Map<String, Cell> state = new HashMap<>();
        for (Happened h : all) {
            Operation o = h.call();
            Cell now = state.getOrDefault(o.key(), Cell.ABSENT);
            if (h.wrote()) {
                if (o.kind() == Kind.CAS && o.expectedRevision() != now.modRevision()) {
                    return false;
                }
                state.put(o.key(), new Cell(o.value(), h.revision()));
            } else if (!now.equals(new Cell(found(o), o.modRevision()))
                    || (o.refused() && o.expectedRevision() == now.modRevision())) {
                return false;
            }
        }
        return true;
    }

    private static @Nullable String found(Operation o) {
        return o.refused() ? o.found() : o.ok() && !o.writes() ? o.value() : null;
    }
}
