package io.ratiskv.jepsen.checker;

import io.ratiskv.jepsen.history.BankRequest;
import io.ratiskv.jepsen.history.Call;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Checks the bank workload: every read must find the full total and no negative balance. Detects reads that are not
 * snapshots, and transfers that are torn, partly lost or overwrite each other. A read that is only stale passes.
 */
public final class BankCheck {
    /** The maximum number of reads in a report. */
    static final int MOST_REPORTED = 50;

    private BankCheck() {}

    /** Returns the verdict, which is {@code UNKNOWN} if nothing was read. */
    public static Verdict verdict(List<Call<BankRequest, Map<String, Long>>> calls, long total) {
        List<Violation> violations = check(calls, total);
        long reads = calls.stream().filter(BankCheck::isRead).count();
        String summary = reads + " reads, "
                + calls.stream().filter(c -> c.ok() && !isRead(c)).count() + " transfers";
        return reads == 0
                ? Verdict.unknown("bank", calls.size(), "nothing was read: " + summary)
                : Verdict.of("bank", calls.size(), summary, violations);
    }

    /** Returns the invalid reads, at most {@value #MOST_REPORTED}. */
    public static List<Violation> check(List<Call<BankRequest, Map<String, Long>>> calls, long total) {
        List<Violation> violations = new ArrayList<>();
        for (Call<BankRequest, Map<String, Long>> call : calls) {
            if (isRead(call) && violations.size() < MOST_REPORTED) {
                Map<String, Long> balances = Responses.of(call);
                long sum = balances.values().stream().mapToLong(Long::longValue).sum();
                if (sum != total) {
                    violations.add(new Violation("wrong total: " + sum + " instead of " + total, List.of(call)));
                }
                balances.forEach((account, balance) -> {
                    if (balance < 0) {
                        violations.add(new Violation("negative balance: " + account + " = " + balance, List.of(call)));
                    }
                });
            }
        }
        return violations;
    }

    private static boolean isRead(Call<BankRequest, ?> call) {
        return call.ok() && call.input() instanceof BankRequest.ReadAll;
    }
}
