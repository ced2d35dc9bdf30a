package io.ratiskv.jepsen.system;

import io.ratiskv.jepsen.system.Application.Violation;
import io.ratiskv.jepsen.system.Customers.Call;
import io.ratiskv.jepsen.system.Service.Response;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Checks the business invariants against the databases and the recorded calls, while the load continues.
 *
 * <p>A restore excuses one thing: the store may lack the keys that were written after the restored point, which are
 * receipts and the price. Transfers, orders, shipments and copies must be exact, because the services keep relayed
 * rows and use an inbox, and the operator commits the branches whose caller was told so.
 */
final class Books {
    static final String READ_YOUR_WRITES = "a read after waiting for a position sees its write";
    private static final String MONEY = "money is conserved";
    private static final String OUTCOMES = "reported outcomes are true";
    private static final String PROGRESS = "the services make progress";
    private static final int EXAMPLES_MAX = 5;

    private record LostInterval(Instant from, Instant until) {}

    private final Database orders;
    private final Database billing;
    private final List<Schema> schemas;
    private final Customers customers;
    private final Service ordersService;
    private final Path reportFile;
    private final List<LostInterval> lost = new ArrayList<>();
    private final Map<String, List<String>> found = new TreeMap<>();

    private Instant time = Instant.MIN;
    /** The rows that only a source or only its copy has had at every check for {@link #time}. */
    private Set<String> differences = Set.of();

    private int reportLinesChecked = 1;

    Books(List<Schema> schemas, Customers customers, Service ordersService, Path reportFile) {
        this.orders = schemas.get(0).source;
        this.billing = schemas.get(0).target;
        this.schemas = schemas;
        this.customers = customers;
        this.ordersService = ordersService;
        this.reportFile = reportFile;
    }

    /** Admits the loss of the keys that were written from the restored point until now. */
    void admitRestore(Instant restored) {
        lost.add(new LostInterval(restored, Instant.now()));
    }

    /**
     * See {@link Application#violations}.
     *
     * @throws Finding once for results that were wrong, because waiting cannot correct them
     */
    List<Violation> violations(Instant since) {
        boolean isFirst = !since.equals(time);
        time = since;
        found.clear();
        checkReports();
        checkBalances();
        checkTransfers();
        checkOrders();
        checkCopies(isFirst);
        customers.progress.forEach((activity, progress) -> require(
                progress.succeeded().isAfter(time), PROGRESS, activity + " does not succeed: " + progress.latest()));
        List<Violation> violations = found.entrySet().stream()
                .map(entry -> new Violation(entry.getKey(), examples(entry.getValue())))
                .toList();
        List<String> wrong = new ArrayList<>();
        while (!customers.wrongResults.isEmpty()) {
            wrong.add(customers.wrongResults.remove());
        }
        if (!wrong.isEmpty()) {
            throw new Finding("wrong result: " + examples(wrong) + "\nnot holding at that moment: " + violations);
        }
        return violations;
    }

    /** Each database's balances must agree with its own entries; the other checks match the entries of both. */
    private void checkBalances() {
        String sum = "(SELECT COALESCE(SUM(%s), 0) FROM %s)";
        String transfers = sum.formatted("amount", "transfers");
        String surplus = orders.rows("SELECT " + sum.formatted("balance", "wallets") + " + " + transfers + " + "
                        + sum.formatted("amount", "orders WHERE state IN ('reserved', 'paid')"))
                .toString();
        require(surplus.equals("[[0]]"), MONEY, "the wallets are off by " + surplus);
        surplus = billing.rows("SELECT " + sum.formatted("balance", "accounts") + " - " + transfers + " - "
                        + sum.formatted("amount", "payments"))
                .toString();
        require(surplus.equals("[[0]]"), MONEY, "the accounts are off by " + surplus);
    }

    private void checkTransfers() {
        Map<Integer, String> debits = orders.byId("SELECT id, amount FROM transfers");
        Map<Integer, String> credits = billing.byId("SELECT id, amount FROM transfers");
        Response listed = ordersService.get("/receipts");
        require(listed.isOk(), PROGRESS, "the receipts cannot be read: " + listed);
        Set<String> receipts = new HashSet<>(List.of(listed.body().split(" ")));
        ended(customers.transfers).forEach((id, call) -> {
            String debit = debits.getOrDefault(id, "nothing");
            String credit = credits.getOrDefault(id, "nothing");
            String transfer = "transfer %d of %s debited %s and credited %s".formatted(id, call.ended(), debit, credit);
            require(debit.equals(credit), MONEY, transfer);
            boolean isDebited = debits.containsKey(id);
            int status = call.response().status();
            require(status != (isDebited ? 409 : 200), OUTCOMES, transfer + " after " + call.response());
            boolean hasReceipt = receipts.contains(id.toString());
            require(
                    !listed.isOk() || hasReceipt == isDebited || (isDebited && mayBeLost(call)),
                    "the store has the keys of exactly the committed transactions",
                    transfer + (hasReceipt ? ", with" : ", without") + " a receipt");
        });
        for (List<String> branch : orders.rows("SELECT gid FROM pg_prepared_xacts WHERE prepared < '" + time + "'")) {
            require(false, PROGRESS, "the branch " + branch + " is still prepared");
        }
    }

    private boolean mayBeLost(Call call) {
        return lost.stream()
                .anyMatch(gap ->
                        !call.ended().isBefore(gap.from()) && call.started().isBefore(gap.until()));
    }

    private void checkOrders() {
        Map<Integer, String> states = orders.byId("SELECT id, state FROM orders");
        Map<Integer, String> payments = billing.byId("SELECT order_id, SUM(amount) FROM payments GROUP BY order_id");
        Map<Integer, String> shipments = billing.byId("SELECT order_id, COUNT(*) FROM shipments GROUP BY order_id");
        ended(customers.orders).forEach((id, call) -> {
            String state = states.getOrDefault(id, "missing");
            String order = "order %d of %s is %s".formatted(id, call.ended(), state);
            require(states.containsKey(id) || !call.response().isOk(), OUTCOMES, order + ", but was accepted");
            if (state.equals("placed") || state.equals("reserved")) {
                require(false, "each order is paid or cancelled", order);
                return;
            }
            boolean isPaid = state.equals("paid");
            int paid = Integer.parseInt(payments.getOrDefault(id, "0"));
            int shipped = Integer.parseInt(shipments.getOrDefault(id, "0"));
            require(paid == (isPaid ? call.amount() : 0), MONEY, order + ", and billing has received " + paid);
            require(
                    shipped == (isPaid ? 1 : 0),
                    "each paid order ships once, and no other",
                    order + ", and has shipped " + shipped + " times");
        });
    }

    /** A row that differs only because the load has just changed it is equal, or has another value, at the next check. */
    private void checkCopies(boolean isFirst) {
        Set<String> current = new TreeSet<>();
        for (Schema schema : schemas) {
            schema.copied().forEach((table, columns) -> {
                Set<List<String>> source = new HashSet<>(schema.source.rows("SELECT " + columns + " FROM " + table));
                for (List<String> row : schema.target.rows("SELECT " + columns + " FROM mirror." + table)) {
                    if (!source.remove(row)) {
                        current.add("only the copy of " + table + " has " + row);
                    }
                }
                source.forEach(row -> current.add("the copy of " + table + " lacks " + row));
            });
        }
        if (!isFirst) {
            current.retainAll(differences);
        }
        differences = current;
        current.forEach(difference -> require(false, "the copy equals the source", difference));
    }

    /** Tokens grow from holder to holder, so a line with a smaller token than its predecessor shows an overlap. */
    private void checkReports() {
        require(reportFile.toFile().lastModified() > time.toEpochMilli(), PROGRESS, "no service works under the lock");
        String[] lines = TextFiles.read(reportFile).split("\n", -1);
        for (; reportLinesChecked < lines.length - 1; reportLinesChecked++) {
            String previous = lines[reportLinesChecked - 1];
            String line = lines[reportLinesChecked];
            if (token(line) < token(previous) || (token(line) == token(previous) && !line.equals(previous))) {
                customers.wrongResults.add("work under the lock never overlaps: in line %d of %s, '%s' follows '%s'"
                        .formatted(reportLinesChecked + 1, reportFile.getFileName(), line, previous));
            }
        }
    }

    private static long token(String line) {
        return Long.parseLong(line.substring(0, line.indexOf(' ')));
    }

    private Map<Integer, Call> ended(Map<Integer, Call> calls) {
        Map<Integer, Call> ended = new TreeMap<>(calls);
        ended.values().removeIf(call -> !call.ended().isBefore(time));
        return ended;
    }

    private void require(boolean holds, String invariant, String evidence) {
        if (!holds) {
            found.computeIfAbsent(invariant, name -> new ArrayList<>()).add(evidence);
        }
    }

    private static String examples(List<String> all) {
        return String.join("; ", all.subList(0, Math.min(all.size(), EXAMPLES_MAX)))
                + (all.size() > EXAMPLES_MAX ? "; and " + (all.size() - EXAMPLES_MAX) + " more" : "");
    }
}
