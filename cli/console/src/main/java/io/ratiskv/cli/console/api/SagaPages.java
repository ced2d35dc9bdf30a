package io.ratiskv.cli.console.api;

import io.ratiskv.cli.text.JsonValue;
import io.ratiskv.client.KvClient;
import io.ratiskv.transactions.saga.SagaCensus;
import io.ratiskv.transactions.saga.SagaStatus;
import io.ratiskv.transactions.saga.SagaStatus.Phase;
import io.ratiskv.transactions.saga.Sagas;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Lists and counts sagas, stuck ones first, and performs the actions of {@code kvctl saga}. */
final class SagaPages {
    private static final int ANSWER_BYTES_MAX = 512;
    private static final int LISTED = 100;
    private static final int LISTED_MAX = 1_000;

    private SagaPages() {}

    static void addTo(Api api) {
        api.read("sagas", (view, query) -> list(view.db(), query));
        api.read("saga", (view, query) -> {
            try (Sagas sagas = Sagas.of(view.db(), TransactionPages.namespace(query))) {
                return new Json()
                        .put("saga", saga(sagas.status(query.required("id")), Integer.MAX_VALUE))
                        .done();
            }
        });
        api.change("saga/retry", command(Sagas::retry));
        api.change("sagas/retry", (db, form) -> {
            try (Sagas sagas = Sagas.of(db, TransactionPages.namespace(form))) {
                return QueuePages.changed(
                        sagas.retryStuck(ofKind(form.optional("kind"))).size());
            }
        });
        api.change("saga/stop", command(Sagas::stop));
        api.change("saga/end-done", command((sagas, id) -> sagas.end(id, Phase.DONE)));
        api.change("saga/end-undone", command((sagas, id) -> sagas.end(id, Phase.UNDONE)));
        api.change("saga/skip", command(Sagas::skip));
        api.change("saga/compensate", command(Sagas::compensate));
        api.change("saga/signal", (db, form) -> {
            try (Sagas sagas = Sagas.of(db, TransactionPages.namespace(form))) {
                boolean isFirst = sagas.signal(form.text("id"), form.text("signal"), form.bytes("body"));
                return QueuePages.changed(isFirst ? 1 : 0);
            }
        });
    }

    private static Api.Change command(BiConsumer<Sagas, String> command) {
        return (db, form) -> {
            try (Sagas sagas = Sagas.of(db, TransactionPages.namespace(form))) {
                command.accept(sagas, form.text("id"));
                return QueuePages.changed(1);
            }
        };
    }

    /** @param kind a definition's name and version, separated by a colon */
    private static Predicate<SagaStatus> ofKind(Optional<String> kind) {
        String wanted = kind.orElse("");
        return saga -> wanted.isEmpty() || wanted.equals(saga.saga() + ":" + saga.version());
    }

    private static JsonValue list(KvClient db, Query query) {
        boolean all = query.flag("all");
        long limit = query.number("limit", LISTED, 1, LISTED_MAX);
        String phase = query.text("phase").orElse("");
        Predicate<Phase> inPhase =
                one -> phase.isEmpty() ? (all || !one.isFinished()) : phase.equalsIgnoreCase(one.name());
        Predicate<SagaStatus> selected = ofKind(query.text("kind")).and(saga -> inPhase.test(saga.phase()));
        try (Sagas sagas = Sagas.of(db, TransactionPages.namespace(query))) {
            List<JsonValue> stuck = new ArrayList<>();
            List<JsonValue> others = new ArrayList<>();
            AtomicLong omitted = new AtomicLong();
            SagaCensus census = sagas.census(saga -> {
                if (selected.test(saga)) {
                    boolean isStuck = saga.phase() == Phase.STUCK;
                    List<JsonValue> part = isStuck ? stuck : others;
                    if (part.size() < (isStuck ? LISTED_MAX : limit)) {
                        // Converted one at a time, because only a small part of each is kept.
                        part.add(saga(saga, ANSWER_BYTES_MAX));
                    } else {
                        omitted.incrementAndGet();
                    }
                }
            });
            Json answer = new Json()
                    .number("stuck", census.count(Phase.STUCK))
                    .put(
                            "sagas",
                            new JsonValue.Array(Stream.concat(stuck.stream(), others.stream())
                                    .toList()))
                    .number("omitted", omitted.get())
                    .list("counts", census.counts(), SagaPages::count);
            answer.texts("withoutRunner", sagas.withoutRunner(census));
            return answer.done();
        }
    }

    private static JsonValue count(SagaCensus.Count count) {
        return new Json()
                .text("kind", count.saga())
                .number("version", count.version())
                .option("phase", count.phase())
                .number("sagas", count.sagas())
                .number("restored", count.restored())
                .done();
    }

    private static JsonValue.Document saga(SagaStatus saga, int bytesMax) {
        Json json = new Json()
                .text("id", saga.id())
                .text("kind", saga.saga())
                .number("version", saga.version())
                .option("phase", saga.phase())
                .text("reason", saga.reason())
                .number("failures", saga.failures())
                .moment("started", saga.started())
                .moment("changed", saga.changed());
        saga.due().ifPresentOrElse(due -> json.moment("due", due), () -> json.nothing("due"));
        return json.flag("undoable", saga.undoable())
                .flag("restored", saga.restored())
                .texts("irreversible", saga.irreversible())
                .list(
                        "steps",
                        saga.steps(),
                        step -> new Json()
                                .text("name", step.name())
                                .number("stage", step.stage())
                                .option("state", step.state())
                                .flag("current", step.current())
                                .put("answer", Json.of(step.answer(), bytesMax))
                                .done())
                .done();
    }
}
