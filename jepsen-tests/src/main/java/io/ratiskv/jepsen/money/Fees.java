package io.ratiskv.jepsen.money;

import io.ratiskv.client.KeyValue;
import io.ratiskv.client.Kv;
import io.ratiskv.client.Range;
import io.ratiskv.client.Transaction;
import java.util.ArrayList;
import java.util.List;

/**
 * Stores fees in several accounts in the store. Each transfer also writes a key whose version counts how often it paid.
 */
final class Fees {
    static final int ACCOUNTS = 20;

    private static final String BALANCE = "money/fees/";
    private static final String PAID = "money/paid/";
    private static final String CHECKED = "money/checked/";

    private Fees() {}

    static void pay(Transaction tx, String transfer) {
        String account = BALANCE + Math.floorMod(transfer.hashCode(), ACCOUNTS);
        long before =
                tx.get(account).map(entry -> Long.parseLong(entry.valueText())).orElse(0L);
        tx.put(account, Long.toString(before + Transfer.FEE));
        tx.put(PAID + transfer, Long.toString(Transfer.FEE));
    }

    static void recordCheck(Transaction tx, String transfer) {
        tx.put(CHECKED + transfer, "0");
    }

    static long total(Kv store) {
        try (var accounts = store.scan(Range.prefix(BALANCE))) {
            return accounts.mapToLong(entry -> Long.parseLong(entry.valueText()))
                    .sum();
        }
    }

    static List<Movement> movements(Kv store) {
        List<Movement> all = new ArrayList<>(movements(store, PAID, Movement.FEE));
        all.addAll(movements(store, CHECKED, Movement.CHECK));
        return all;
    }

    private static List<Movement> movements(Kv store, String prefix, String step) {
        List<Movement> all = new ArrayList<>();
        try (var entries = store.scan(Range.prefix(prefix))) {
            for (KeyValue entry : entries.toList()) {
                String transfer = entry.keyText().substring(prefix.length());
                for (long i = 0; i < entry.version(); i++) {
                    all.add(new Movement(Transfer.STORE, transfer, step, Long.parseLong(entry.valueText())));
                }
            }
        }
        return all;
    }
}
