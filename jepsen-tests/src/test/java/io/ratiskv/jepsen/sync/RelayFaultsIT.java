package io.ratiskv.jepsen.sync;

import static io.ratiskv.jepsen.sync.SyncChecks.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.client.KvClient;
import io.ratiskv.jepsen.cluster.LocalCluster;
import io.ratiskv.jepsen.sync.Breakpoints.Fault;
import io.ratiskv.jepsen.sync.Breakpoints.Step;
import io.ratiskv.jepsen.sync.MessageHistory.Outcome;
import io.ratiskv.jepsen.sync.SyncDatabase.Engine;
import io.ratiskv.jepsen.workload.Clients;
import io.ratiskv.sync.Job;
import io.ratiskv.sync.TableSync;
import java.util.List;
import java.util.Set;
import java.util.function.BiPredicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Three relay processes compete for one outbox, and are killed, paused and disconnected at the steps of a round. */
class RelayFaultsIT {
    /** So many messages must arrive while a relay is down. */
    private static final int PROGRESS_MESSAGES = 10;

    @Test
    void every_committed_message_arrives_once_and_in_order_while_relays_fail() throws Exception {
        // A pause within the database transaction would take the 10 s of its idle timeout.
        run(Engine.POSTGRESQL, "relays", (fault, step) -> switch (fault) {
            case PAUSE -> step == Step.AFTER_READ || step == Step.AFTER_STORE_COMMIT || step == Step.AFTER_READ_AHEAD;
            case DISCONNECT -> step != Step.AFTER_READ_AHEAD;
            case KILL -> step == Step.AFTER_STORE_COMMIT || step == Step.BEFORE_DATABASE_COMMIT;
        });
    }

    @ParameterizedTest
    @EnumSource
    @Tag("soak")
    void no_fault_at_any_step_loses_duplicates_or_reorders_a_message(Engine engine) throws Exception {
        run(engine, "relays-" + engine, (fault, step) -> true);
    }

    private static void run(Engine engine, String name, BiPredicate<Fault, Step> isSelected) throws Exception {
        try (SyncDatabase database = SyncDatabase.start(engine);
                LocalCluster cluster = LocalCluster.start(SyncChecks.spec(name, 1));
                KvClient db = Clients.open(cluster.endpoints(), "test");
                TableSync sync = TableSync.of(db)) {
            database.install(db);
            try (JobProcesses relays = new JobProcesses(cluster, 3, Set.of(Job.Type.OUTBOX), List.of(database))) {
                Writers writers = new Writers(database);
                try (writers) {
                    for (Fault fault : Fault.values()) {
                        for (Step step : Step.values()) {
                            if (isSelected.test(fault, step)) {
                                relays.awaitReady();
                                writers.keepBacklog(step.needsBacklog());
                                relays.inject(fault, step, () -> {
                                    writers.keepBacklog(false);
                                    awaitProgress(db, database, writers);
                                });
                            }
                        }
                    }
                }

                eventually(
                        "an empty outbox",
                        () -> assertThat(database.outboxRows()).isZero());
                System.out.println(writers.summary());
                assertThat(writers.history().violations(SyncChecks.queued(db, database.name())))
                        .isEmpty();
                assertThat(writers.history().count(Outcome.ROLLED_BACK)).isPositive();
                assertThat(writers.history().count(Outcome.UNKNOWN)).isZero();
                Jobs jobs = new Jobs(database.name(), database.name(), database.newPool());
                assertThat(sync.status(jobs.outbox()).rewinds()).isZero();
            }
        }
    }

    /** Waits for messages that were committed after the fault, which only a later round can have relayed. */
    private static void awaitProgress(KvClient db, SyncDatabase database, Writers writers) {
        long wanted = writers.history().count(Outcome.COMMITTED) + PROGRESS_MESSAGES;
        eventually(
                "the other relays to continue",
                () -> assertThat(db.queues().find(database.name()).orElseThrow().messages())
                        .isGreaterThan(wanted));
    }
}
