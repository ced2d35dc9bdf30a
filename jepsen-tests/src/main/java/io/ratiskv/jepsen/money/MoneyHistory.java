package io.ratiskv.jepsen.money;

import java.util.List;
import java.util.Map;

/**
 * The state after a run, when all faults have ended and the services have had a minute to finish.
 *
 * @param total the initial total of all accounts
 * @param balances the final balance in each place
 * @param open the unfinished work: prepared branches, and running or stuck sagas
 * @param damaged the keys that report branches as ended manually
 */
public record MoneyHistory(
        long total,
        Map<String, Long> balances,
        List<Transfer> transfers,
        List<SagaInput> inputs,
        List<Movement> movements,
        List<String> open,
        List<String> damaged) {
    public MoneyHistory {
        balances = Map.copyOf(balances);
        transfers = List.copyOf(transfers);
        inputs = List.copyOf(inputs);
        movements = List.copyOf(movements);
        open = List.copyOf(open);
        damaged = List.copyOf(damaged);
    }

    /** Returns the money created during the run, which is negative if money was lost. */
    public long surplus() {
        return balances.values().stream().mapToLong(Long::longValue).sum() - total;
    }
}
