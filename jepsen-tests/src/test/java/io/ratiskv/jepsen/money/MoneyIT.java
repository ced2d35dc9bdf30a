package io.ratiskv.jepsen.money;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ratiskv.jepsen.checker.Verdict;
import io.ratiskv.jepsen.cluster.ClusterSpec;
import io.ratiskv.jepsen.cluster.Distribution;
import io.ratiskv.jepsen.money.MoneyRun.Databases;
import io.ratiskv.jepsen.money.MoneyRun.Outcome;
import io.ratiskv.jepsen.money.MoneyRun.Plan;
import io.ratiskv.jepsen.money.Transfer.Protocol;
import io.ratiskv.jepsen.money.Transfer.Report;
import io.ratiskv.testing.RequiredTools;
import io.ratiskv.testing.TestSeed;
import io.ratiskv.testing.database.MysqlServer.Product;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Runs the money transfers under faults. {@code -Dmoney.seconds} sets the minimum duration, and {@code -Dold.build} the
 * build on whose jars one service runs. {@code FaultsIT} in the transactions module kills the
 * root at each step and takes only seconds.
 */
class MoneyIT {
    @Test
    void money_is_conserved_if_services_are_killed_between_the_phases_of_a_commit() throws Exception {
        Outcome outcome = MoneyRun.killDuringCommits(
                ClusterSpec.named("money").members(1).setting("storage.min-free-bytes", "0"));

        assertThat(outcome.verdicts()).as(outcome.summary()).allMatch(Verdict::valid);
        assertThat(outcome.uncaught()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(names = {"SHARED", "SEPARATE"})
    @Tag("soak")
    void money_is_conserved_while_services_leaders_and_databases_fail(Databases databases) throws Exception {
        Outcome outcome = run(databases, Sabotage.NONE, 60);

        assertCorrect(outcome);
        assertThat(outcome.deaths()).isNotEmpty();
        assertThat(outcome.faults())
                .containsKeys("switch over", "kill a database", "kill the leader", "kill a service");
    }

    @Test
    @Tag("soak")
    void money_is_conserved_over_three_kinds_of_database_with_kills_at_every_step() throws Exception {
        Outcome outcome = run(Databases.ALL, Sabotage.NONE, 120);

        assertCorrect(outcome);
        assertThat(outcome.missingFaults()).isEmpty();
        assertThat(outcome.deadlocks()).isPositive();
    }

    private static void assertCorrect(Outcome outcome) {
        assertThat(outcome.verdicts()).allMatch(Verdict::valid);
        for (Protocol protocol : Protocol.values()) {
            assertThat(outcome.count(protocol, Report.DONE)).as(protocol.name()).isPositive();
        }
        assertThat(outcome.missingPairs()).isEmpty();
        assertThat(outcome.unreachedSteps()).isEmpty();
        assertThat(outcome.uncaught()).isEmpty();
    }

    static Outcome run(Databases databases, Sabotage sabotage, long defaultSeconds) throws Exception {
        String only = System.getProperty("money.mutant", sabotage.name());
        assumeTrue(
                Sabotage.valueOf(only.toUpperCase(Locale.ROOT).replace('-', '_')) == sabotage,
                "only " + only + " runs");
        if (databases.usesXa()) {
            for (Product product : Product.values()) {
                RequiredTools.require(product.isAvailable(), product.unavailableMessage());
            }
        }
        Duration duration = Duration.ofSeconds(Long.getLong("money.seconds", defaultSeconds));
        // A fault that waits for its step also takes that time, and a round has many more of them. Each fault also
        // waits
        // for a number of transfers, which suffices unless a mutant needs more of them to show.
        Duration interval = Duration.ofSeconds(databases == Databases.ALL ? 1 : databases.usesXa() ? 3 : 7);
        Plan plan = new Plan(
                databases,
                duration,
                interval,
                12,
                databases == Databases.ALL,
                Long.getLong("money.seed", TestSeed.get()),
                sabotage,
                Optional.ofNullable(System.getProperty("old.build"))
                        .map(Path::of)
                        .map(Distribution::in));
        String name = ("money-" + databases + "-" + sabotage).toLowerCase(Locale.ROOT);
        Outcome outcome = MoneyRun.run(plan, ClusterSpec.named(name).setting("storage.min-free-bytes", "0"));
        System.out.println(plan + "\n" + outcome.summary());
        return outcome;
    }
}
