package io.ratiskv.jepsen.money;

import io.ratiskv.jepsen.checker.Verdict;
import io.ratiskv.jepsen.checker.Violation;
import io.ratiskv.jepsen.money.SagaInput.Kind;
import io.ratiskv.jepsen.money.SagaInput.Response;
import io.ratiskv.jepsen.money.Transfer.Protocol;
import io.ratiskv.jepsen.money.Transfer.Report;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Checks the state that the transfers left behind.
 *
 * <ul>
 *   <li>{@code conserved}: the total is unchanged, and no transfer created or lost money.
 *   <li>{@code none-prepared}: a minute after the last fault, no branch is prepared and no saga is unfinished.
 *       If another service has the same database, a branch also ends within a minute while its owner hangs.
 *   <li>{@code once}: no step of a transfer took effect twice.
 *   <li>{@code never-both}: no transfer was committed in one place and rolled back in another, or both confirmed and
 *       cancelled.
 *   <li>{@code reports-true}: a transfer reported as done took effect everywhere, and one reported as not done nowhere.
 *   <li>{@code compensate-obeyed}: a saga that accepted a compensate command was undone.
 *   <li>{@code signal-obeyed}: a saga that accepted its signal and reached that step completed, unless it was
 *       compensated.
 * </ul>
 */
public final class MoneyChecks {
    /** Of each checker. */
    private static final int MOST_REPORTED = 8;

    private final MoneyHistory history;
    private final Map<String, List<Movement>> byTransfer;

    private MoneyChecks(MoneyHistory history) {
        this.history = history;
        this.byTransfer = history.movements().stream().collect(Collectors.groupingBy(Movement::transfer));
    }

    /** One verdict for each check; {@code UNKNOWN} where nothing has happened that could be checked. */
    public static List<Verdict> verdicts(MoneyHistory history) {
        MoneyChecks checks = new MoneyChecks(history);
        return List.of(
                checks.conserved(),
                checks.nonePrepared(),
                checks.once(),
                checks.neverBoth(),
                checks.reportsTrue(),
                checks.compensateObeyed(),
                checks.signalObeyed());
    }

    /** Checks that the store has a key for each captured row, and none for a row that was rolled back. */
    static Verdict captured(Set<String> rows, Set<String> keys) {
        List<String> found = new ArrayList<>();
        rows.stream().filter(row -> !keys.contains(row)).forEach(row -> found.add(row + " is missing in the store"));
        keys.stream().filter(key -> !rows.contains(key)).forEach(key -> found.add(key + " has no row"));
        return verdict("captured", rows.size(), "captured rows", found);
    }

    private Verdict conserved() {
        List<String> found = new ArrayList<>();
        if (history.surplus() != 0) {
            found.add(history.surplus() + " more than the " + history.total() + " that there were: "
                    + history.balances());
        }
        byTransfer.forEach((transfer, movements) -> {
            long net = movements.stream().mapToLong(Movement::amount).sum();
            if (net != 0) {
                found.add("transfer " + transfer + " has made " + net + ": " + movements);
            }
        });
        return verdict("conserved", byTransfer.size(), "transfers that moved money", found);
    }

    private Verdict nonePrepared() {
        return verdict("none-prepared", history.transfers().size(), "transfers", history.open());
    }

    private Verdict once() {
        List<String> found = new ArrayList<>();
        Set<String> seen = new HashSet<>();
        for (Movement movement : history.movements()) {
            if (!seen.add(movement.place() + " " + movement.transfer() + " " + movement.step())) {
                found.add("transfer " + movement.transfer() + " twice: " + movement);
            }
        }
        return verdict("once", history.movements().size(), "effects", found);
    }

    private Verdict neverBoth() {
        List<String> found = new ArrayList<>();
        long checked = 0;
        for (Transfer transfer : history.transfers()) {
            List<Movement> movements = byTransfer.getOrDefault(transfer.id(), List.of());
            Set<String> steps = movements.stream().map(Movement::step).collect(Collectors.toSet());
            Set<String> places = movements.stream().map(Movement::place).collect(Collectors.toSet());
            boolean isBoth = switch (transfer.protocol()) {
                case TWO_PHASE ->
                    !places.isEmpty() && places.size() < transfer.gains().size();
                case TCC -> steps.contains(Movement.CONFIRM) && steps.contains(Movement.CANCEL);
                // A saga's steps are undone one at a time; reports-true checks the final state.
                case SAGA -> false;
            };
            checked += transfer.protocol() == Protocol.SAGA ? 0 : 1;
            if (isBoth) {
                found.add(transfer + " was committed in part: " + movements);
            }
        }
        return verdict("never-both", checked, "transfers by two-phase commit and TCC", found);
    }

    private Verdict reportsTrue() {
        List<String> found = new ArrayList<>();
        history.damaged().forEach(key -> found.add(key + " reports a manually ended branch, but there was none"));
        long checked = 0;
        for (Transfer transfer : history.transfers()) {
            List<Movement> movements = byTransfer.getOrDefault(transfer.id(), List.of());
            Map<String, Long> gained = new HashMap<>();
            transfer.gains().keySet().forEach(place -> gained.put(place, 0L));
            movements.forEach(movement -> gained.merge(movement.place(), movement.amount(), Long::sum));
            boolean isDone = gained.equals(transfer.gains());
            boolean isNotDone = gained.values().stream().allMatch(amount -> amount == 0);
            boolean isRight = switch (transfer.report()) {
                case DONE -> isDone;
                case NOT_DONE -> isNotDone;
                case DAMAGED -> false;
                case UNKNOWN -> isDone || isNotDone;
            };
            checked += transfer.report() == Report.UNKNOWN ? 0 : 1;
            if (!isRight) {
                found.add(transfer + ", but found " + movements);
            }
        }
        return verdict("reports-true", checked, "transfers with a definite outcome", found);
    }

    private Verdict compensateObeyed() {
        Set<String> compensated = transfersWith(Kind.COMPENSATE, Set.of(Response.ACCEPTED));
        List<String> found = new ArrayList<>();
        for (String transfer : compensated) {
            List<Movement> movements = byTransfer.getOrDefault(transfer, List.of());
            Map<String, Long> gained = movements.stream()
                    .collect(Collectors.groupingBy(Movement::place, Collectors.summingLong(Movement::amount)));
            if (has(transfer, Movement.CONFIRM) || gained.values().stream().anyMatch(amount -> amount != 0)) {
                found.add("saga " + transfer + " accepted a compensate command, but was not undone: " + movements);
            }
        }
        return verdict("compensate-obeyed", compensated.size(), "accepted compensate commands", found);
    }

    private Verdict signalObeyed() {
        Set<String> signalled = transfersWith(Kind.SIGNAL, Set.of(Response.ACCEPTED));
        signalled.removeAll(transfersWith(Kind.COMPENSATE, Set.of(Response.ACCEPTED, Response.UNKNOWN)));
        signalled.removeIf(transfer -> !has(transfer, Movement.CHECK));
        List<String> found = signalled.stream()
                .filter(transfer -> !has(transfer, Movement.FEE))
                .map(transfer ->
                        "saga " + transfer + " accepted its signal, but was not completed: " + byTransfer.get(transfer))
                .toList();
        return verdict("signal-obeyed", signalled.size(), "accepted signals that a saga waited for", found);
    }

    private Set<String> transfersWith(Kind kind, Set<Response> responses) {
        return history.inputs().stream()
                .filter(input -> input.kind() == kind && responses.contains(input.response()))
                .map(SagaInput::transfer)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private boolean has(String transfer, String step) {
        return byTransfer.getOrDefault(transfer, List.of()).stream()
                .anyMatch(movement -> movement.step().equals(step));
    }

    private static Verdict verdict(String name, long checked, String what, List<String> found) {
        if (checked == 0 && found.isEmpty()) {
            return Verdict.unknown(name, 0, "no " + what);
        }
        String summary = checked + " " + what + (found.isEmpty() ? "" : ", " + found.size() + " of them wrong");
        return Verdict.of(
                name,
                checked,
                summary,
                found.stream()
                        .limit(MOST_REPORTED)
                        .map(reason -> new Violation(reason, List.of()))
                        .toList());
    }
}
