package io.ratiskv.gateway.rest;

import io.ratiskv.client.Add;
import io.ratiskv.client.AddResult;
import io.ratiskv.client.Bytes;
import io.ratiskv.client.Delete;
import io.ratiskv.client.DeleteResult;
import io.ratiskv.client.ErrorDetail;
import io.ratiskv.client.Fence;
import io.ratiskv.client.InvalidRequestException;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.Op;
import io.ratiskv.client.Put;
import io.ratiskv.client.RejectedException;
import io.ratiskv.client.SendResult;
import io.ratiskv.client.Txn;
import io.ratiskv.client.TxnResult;
import io.ratiskv.gateway.call.Budget;
import io.ratiskv.protocol.platform.Futures;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Serves {@code POST /v1/commit}: comparisons, settlements, deletes, puts, adds and sends as one transaction. */
final class CommitRoute {
    /** The parts of a transaction, as the client and members name them in errors. */
    private static final Pattern PART = Pattern.compile("txn\\.(compare|success)\\[(\\d+)].*");

    /** How long a failed commit waits for the name of its false comparison. */
    private static final long SEARCH_MILLIS_MAX = Budget.WAIT_MAX.toMillis();

    private final RestCall call;
    private final List<Comparison> comparisons = new ArrayList<>();
    private final List<Fence> fences = new ArrayList<>();
    private final List<Op> operations = new ArrayList<>();
    /** The JSON path of each operation. */
    private final List<String> paths = new ArrayList<>();

    private CommitRoute(RestCall call) {
        this.call = call;
    }

    static CompletableFuture<Reply> serve(RestCall call) {
        return new CommitRoute(call).commit();
    }

    private CompletableFuture<Reply> commit() {
        Fields body = call.body().allow("compares", "puts", "adds", "deletes", "sends", "settlements", "fences");
        body.objects("compares").forEach(json -> comparisons.add(Comparison.of(json)));
        add(body, "settlements", Messages::settlement);
        add(body, "deletes", json -> Delete.of(keys(json.allow("key", "keyBase64", "prefix", "prefixBase64"))));
        add(
                body,
                "puts",
                json -> put(
                        json.allow("key", "keyBase64", "value", "valueBase64", "lease", "ttl", "keepTtl")
                                .key("key"),
                        json));
        add(
                body,
                "adds",
                json -> addition(
                        json.allow("key", "keyBase64", "delta", "atLeast", "atMost", "ttl", "window")
                                .key("key"),
                        json));
        add(body, "sends", Messages::addressed);
        if (comparisons.isEmpty() && operations.isEmpty()) {
            throw Problem.invalid("", "has no comparison and no operation");
        }
        body.objects("fences").forEach(json -> fences.add(Fences.read(json)));
        Txn txn = Txn.of(comparisons.stream().map(Comparison::compare).toList(), operations, List.of());
        return call.inTurn(
                        operations.size(),
                        () -> call.client()
                                .withFences(fences.toArray(Fence[]::new))
                                .txn(txn))
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(named(Futures.cause(failure))))
                .thenCompose(result -> result.succeeded()
                        ? CompletableFuture.completedFuture(reply(result))
                        : comparisonFailed(result.revision()));
    }

    private void add(Fields body, String name, Function<Fields, Op> read) {
        for (Fields json : body.objects(name)) {
            operations.add(read.apply(json));
            paths.add(json.path());
        }
    }

    static Put put(Bytes key, Fields json) {
        Bytes value = json.bytes("value");
        long lease = json.int64("lease");
        boolean keeps = json.flag("keepTtl");
        if (keeps && lease != 0) {
            throw Problem.invalid(json.path("keepTtl"), "cannot be combined with lease");
        }
        return json.checked("ttl", () -> new Put(key, value, lease, false, false, keeps, ttl(json)));
    }

    static Add addition(Bytes key, Fields json) {
        long delta = json.signed(json.oneOf("delta"), 0);
        long min = json.signed("atLeast", Long.MIN_VALUE);
        long max = json.signed("atMost", Long.MAX_VALUE);
        if (json.has("window") && json.has("ttl")) {
            throw Problem.invalid(json.path("window"), "cannot be combined with ttl");
        }
        Add add = json.checked("atLeast", () -> new Add(key, delta, min, max, ttl(json)));
        return json.has("window") ? add.withWindow(json.positiveSeconds("window", Put.TTL_MAX)) : add;
    }

    private static Optional<Duration> ttl(Fields json) {
        return json.has("ttl") ? Optional.of(json.positiveSeconds("ttl", Put.TTL_MAX)) : Optional.empty();
    }

    static KeyRange keys(Fields json) {
        return json.oneOf("key", "keyBase64", "prefix", "prefixBase64").startsWith("key")
                ? KeyRange.key(json.key("key"))
                : KeyRange.prefix(json.key("prefix"));
    }

    /** Adds the position in the request of the entry that has caused the failure. */
    private Throwable named(Throwable failure) {
        if (failure instanceof RejectedException rejected) {
            return entryOf(rejected).map(Problem.of(rejected)::at).orElseGet(() -> Problem.of(rejected));
        }
        if (!(failure instanceof InvalidRequestException invalid)) {
            return failure;
        }
        Matcher part = PART.matcher(invalid.field());
        if (!part.matches()) {
            return Problem.of(invalid, invalid.field().startsWith("fences") ? invalid.field() : "");
        }
        int index = Integer.parseInt(part.group(2));
        String path = part.group(1).equals("compare") ? "compares[" + index + "]" : paths.get(index);
        return Problem.of(invalid, Fields.join(path, Fields.nameOf(invalid)));
    }

    private Optional<String> entryOf(RejectedException rejected) {
        for (int i = 0; i < fences.size(); i++) {
            String token = Long.toString(fences.get(i).token());
            if (rejected.detail().equals(ErrorDetail.of(ErrorDetail.Kind.UNISSUED_FENCE, token))
                    || rejected.detail().equals(ErrorDetail.of(ErrorDetail.Kind.RELEASED_FENCE, token))) {
                return Optional.of("fences[" + i + "]");
            }
        }
        OptionalInt index = FailedEntries.indexOf(rejected, operations);
        return index.isPresent() ? Optional.of(paths.get(index.getAsInt())) : Optional.empty();
    }

    private CompletableFuture<Reply> comparisonFailed(long revision) {
        String detail = "a comparison was false at revision " + revision;
        return Comparison.findFalse(comparisons, revision, call.client())
                .orTimeout(SEARCH_MILLIS_MAX, TimeUnit.MILLISECONDS)
                .handle((path, unread) -> {
                    if (unread != null) {
                        throw new Problem(
                                ProblemType.COMPARISON_FAILED,
                                detail + ", which could not be read to say which one: " + Futures.cause(unread));
                    }
                    Problem problem = new Problem(ProblemType.COMPARISON_FAILED, detail);
                    throw path.map(problem::at).orElse(problem);
                });
    }

    private static Reply reply(TxnResult result) {
        List<AddResult> adds = resultsOf(result, AddResult.class);
        return Reply.json(200, json -> {
            json.int64("revision", result.revision())
                    .objects(
                            "deletes",
                            resultsOf(result, DeleteResult.class),
                            (one, delete) -> one.count("deleted", delete.deleted()))
                    .objects("sends", resultsOf(result, SendResult.class), Messages::writeSent);
            if (!adds.isEmpty()) {
                json.objects("adds", adds, (one, add) -> one.int64("value", add.value()));
            }
        });
    }

    private static <T> List<T> resultsOf(TxnResult result, Class<T> type) {
        return result.results().stream()
                .filter(type::isInstance)
                .map(type::cast)
                .toList();
    }
}
