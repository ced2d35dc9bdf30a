package io.ratiskv.transactions.saga;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ratiskv.client.Bytes;
import io.ratiskv.client.Codec;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.KeyValue;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Message;
import io.ratiskv.client.QueueSpec;
import io.ratiskv.client.QueuedMessage;
import io.ratiskv.client.Range;
import io.ratiskv.server.testing.EmbeddedMember;
import io.ratiskv.transactions.saga.SagaStatus.Phase;
import io.ratiskv.transactions.saga.internal.records.StageRecord;
import io.ratiskv.transactions.saga.internal.records.StepRecord;
import io.ratiskv.transactions.testing.Recording;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Sagas that a release left in the store continue, and runners of the previous release can continue those of this build. */
final class ReleasedSagasTest {
    private static final String FILE = "sagas.txt";
    private static final String QUEUE = "saga.order.1";

    @TempDir
    static Path directory;

    private static EmbeddedMember store;
    private static KvClient db;

    private final Sagas sagas = Sagas.of(db);

    @BeforeAll
    static void start_store() throws Exception {
        store = EmbeddedMember.startAlone(directory);
        db = KvClient.builder().endpoints(store.endpoint()).build();
        Optional<String> release = Recording.requestedRelease();
        if (release.isPresent()) {
            record().write(release.get(), FILE);
        }
    }

    @AfterAll
    static void stop_store() throws Exception {
        db.close();
        store.close();
    }

    @AfterEach
    void close_sagas() {
        sagas.close();
    }

    /** Leaves one saga in each state, which its ID names. */
    private static Recording record() {
        Set<String> failed = ConcurrentHashMap.newKeySet();
        Saga<String> order = Saga.named("order", 1, Codec.TEXT)
                .step("stock", step -> {
                    failIf("backoff", step, failed);
                    step.reply("shelf");
                })
                .undo(step -> failIf("undoing", step, failed))
                .signal("approved", Duration.ofDays(2))
                .pivot("pay", step -> {
                    if (step.id().startsWith("undo")) {
                        throw new StepRefusedException("no credit");
                    }
                    step.reply("receipt");
                })
                .undo(step -> {})
                .step("ship", step -> {
                    throw new StepRefusedException("no address");
                })
                .build();
        try (Sagas sagas = Sagas.of(db)) {
            SagaRunner runner = sagas.run(order);
            List.of("signalled", "compensated").forEach(id -> sagas.start(order, id, "apple"));
            for (String id : List.of("backoff", "retried", "stuck", "undoing", "undone")) {
                sagas.start(order, id, "apple");
                sagas.signal(id, "approved", "Ann");
            }
            await().until(() -> failed.size() == 2
                    && sagas.stuck().size() == 2
                    && sagas.status("undone").phase() == Phase.UNDONE
                    && sagas.status("signalled").answer("stock").isPresent()
                    && sagas.status("compensated").answer("stock").isPresent());
            runner.close();
            sagas.start(order, "started", "apple");
            List.of("started", "signalled").forEach(id -> sagas.signal(id, "approved", "Ann"));
            sagas.retry("retried");
            sagas.compensate("compensated");
        }
        Recording recording = new Recording();
        for (KeyValue entry : db.range(Range.all()).entries()) {
            recording.add(
                    "key",
                    (entry.keyText() + " "
                                    + HexFormat.of().formatHex(entry.value().toArray()))
                            .strip());
        }
        for (QueuedMessage turn : db.queues().peek(QUEUE, 0, 100)) {
            recording.add(
                    "message",
                    QUEUE + " " + turn.sent().group() + " " + turn.sent().bodyText());
        }
        return recording;
    }

    private static void failIf(String id, SagaStep<String> step, Set<String> failed) {
        if (step.id().equals(id)) {
            failed.add(id);
            throw new IllegalStateException("the warehouse does not respond");
        }
    }

    static List<Path> recordings() throws IOException {
        return Recording.files(FILE);
    }

    private static void restore(String line) {
        List<String> words = List.of(line.split(" ", -1));
        if (words.get(0).equals("key")) {
            db.put(Bytes.of(words.get(1)), Bytes.of(HexFormat.of().parseHex(words.size() > 2 ? words.get(2) : "")));
        } else if (words.get(0).equals("message")) {
            db.queues().send(Message.to(words.get(1)).group(words.get(2)).body(words.get(3)));
        }
    }

    @ParameterizedTest
    @MethodSource("recordings")
    void sagas_recorded_by_a_release_resume_from_their_stored_state(Path recording) throws Exception {
        db.deleteRange(KeyRange.all());
        db.queues().find(QUEUE).ifPresent(earlier -> db.queues().deleteWithMessages(QUEUE));
        db.queues().define(QueueSpec.of(QUEUE));
        Files.readAllLines(recording).forEach(ReleasedSagasTest::restore);
        // Read before a runner starts, which deletes finished sagas after a day.
        List<SagaStatus> undone = new ArrayList<>(List.of(sagas.status("undone")));
        Queue<String> calls = new ConcurrentLinkedQueue<>();
        sagas.run(Saga.named("order", 1, Codec.TEXT)
                .step("stock", step -> calls.add(step.id() + " takes " + step.input()))
                .undo(step -> calls.add(step.id() + " returns, committed: " + step.stepCommitted() + ", paid: "
                        + step.findAnswer("pay").isPresent()))
                .signal("approved", Duration.ofDays(2))
                .pivot("pay", step -> step.reply("new receipt"))
                .undo(step -> calls.add(step.id() + " voids"))
                .step("ship", step -> calls.add(step.id() + " ships with " + step.answer("pay")))
                .build());

        for (String id : List.of("started", "backoff", "signalled", "retried")) {
            SagaStatus end = sagas.await(id, TIMEOUT);
            assertThat(end.phase()).as(id).isEqualTo(Phase.DONE);
            assertThat(end.answer("approved")).as(id).contains("Ann");
        }
        undone.add(sagas.await("compensated", TIMEOUT));
        undone.add(sagas.await("undoing", TIMEOUT));
        for (SagaStatus end : undone) {
            assertThat(end.phase()).as(end.id()).isEqualTo(Phase.UNDONE);
            assertThat(end.answer("stock")).as(end.id()).contains("shelf");
            assertThat(end.answer("pay")).as(end.id()).isEmpty();
        }
        assertThat(sagas.stuck()).extracting(SagaStatus::id).containsExactly("stuck");
        assertThat(calls)
                .containsExactlyInAnyOrder(
                        "started takes apple",
                        "started ships with new receipt",
                        "backoff takes apple",
                        "backoff ships with new receipt",
                        "signalled ships with new receipt",
                        "retried ships with receipt",
                        "compensated returns, committed: true, paid: false",
                        "undoing returns, committed: true, paid: false");
    }

    /** A runner takes an unknown field of a stage or step for a changed definition. */
    @Test
    void stages_and_steps_have_only_the_fields_that_the_previous_release_knows() {
        assertThat(StageRecord.getDescriptor().getFields()).hasSize(2);
        assertThat(StepRecord.getDescriptor().getFields()).hasSize(6);
    }
}
