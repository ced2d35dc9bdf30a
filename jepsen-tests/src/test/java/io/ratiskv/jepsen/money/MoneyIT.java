package io.ratiskv.jepsen.money;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.jepsen.checker.Verdict;
import io.ratiskv.jepsen.cluster.ClusterSpec;
import io.ratiskv.jepsen.money.MoneyRun.Databases;
import io.ratiskv.jepsen.money.MoneyRun.Outcome;
import io.ratiskv.jepsen.money.MoneyRun.Plan;
import io.ratiskv.jepsen.money.Transfer.Protocol;
import io.ratiskv.jepsen.money.Transfer.Report;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Runs the money transfers under faults, with and without a disabled mechanism. {@code -Dmoney.seconds} sets the
 * duration. {@code FaultsIT} in the transactions module kills the root at each step and takes only seconds.
 */
@Tag("soak")
class MoneyIT {
    @ParameterizedTest
    @EnumSource(Databases.class)
    void money_is_conserved_while_services_leaders_and_databases_fail(Databases databases) throws Exception {
        Outcome outcome = run(databases, Sabotage.NONE, 120);

        assertThat(outcome.verdicts()).allMatch(Verdict::valid);
        for (Protocol protocol : Protocol.values()) {
            assertThat(outcome.count(protocol, Report.DONE)).as(protocol.name()).isPositive();
        }
        assertThat(outcome.deaths()).isNotEmpty();
        assertThat(outcome.unreachedSteps()).isEmpty();
        assertThat(outcome.switchovers()).isPositive();
    }

    @ParameterizedTest
    @EnumSource(value = Sabotage.class, names = "NONE", mode = EnumSource.Mode.EXCLUDE)
    void every_disabled_mechanism_is_detected_by_its_checker(Sabotage sabotage) throws Exception {
        Outcome outcome = run(Databases.SHARED, sabotage, 60);

        assertThat(outcome.verdicts().stream()
                        .filter(verdict -> verdict.result() == Verdict.Result.INVALID)
                        .map(Verdict::checker))
                .as("the checkers that detect that %s", sabotage.breaks())
                .containsAnyElementsOf(sabotage.noticedBy());
    }

    private static Outcome run(Databases databases, Sabotage sabotage, long defaultSeconds) throws Exception {
        Duration duration = Duration.ofSeconds(Long.getLong("money.seconds", defaultSeconds));
        Plan plan =
                new Plan(databases, duration, Duration.ofSeconds(7), 12, true, Long.getLong("money.seed", 1), sabotage);
        return MoneyRun.run(plan, ClusterSpec.named("money").setting("storage.min-free-bytes", "0"));
    }
}
