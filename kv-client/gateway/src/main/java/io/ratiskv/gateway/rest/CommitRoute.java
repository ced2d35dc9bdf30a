package io.ratiskv.gateway.rest;

import io.ratiskv.client.Bytes;
import io.ratiskv.client.Compare;
import io.ratiskv.client.Delete;
import io.ratiskv.client.DeleteResult;
import io.ratiskv.client.Fence;
import io.ratiskv.client.InvalidRequestException;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.Op;
import io.ratiskv.client.Put;
import io.ratiskv.client.SendResult;
import io.ratiskv.client.Txn;
import io.ratiskv.client.TxnResult;
import io.ratiskv.gateway.call.Call;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Serves {@code POST /v1/commit}: comparisons, settlements, deletes, puts and sends as one transaction. */
final class CommitRoute {
    /** The parts of a transaction, as the client and members name them in errors. */
    private static final Pattern PART = Pattern.compile("txn\\.(compare|success)\\[(\\d+)].*");

    private final List<Compare> compares = new ArrayList<>();
    private final List<Op> operations = new ArrayList<>();
    /** The JSON path of each operation. */
    private final List<String> paths = new ArrayList<>();

    private CommitRoute() {}

    static CompletableFuture<Reply> serve(RestCall call) {
        return new CommitRoute().commit(call);
    }

    private CompletableFuture<Reply> commit(RestCall call) {
        Fields body = call.body().allow("compares", "puts", "deletes", "sends", "settlements", "fences");
        body.objects("compares").forEach(json -> compares.add(compare(json)));
        add(body, "settlements", Messages::settlement);
        add(body, "deletes", json -> Delete.of(keys(json.allow("key", "keyBase64", "prefix", "prefixBase64"))));
        add(
                body,
                "puts",
                json -> put(
                        json.allow("key", "keyBase64", "value", "valueBase64", "lease")
                                .key("key"),
                        json));
        add(body, "sends", Messages::addressed);
        if (compares.isEmpty() && operations.isEmpty()) {
            throw Problem.invalid("", "has no comparison and no operation");
        }
        Fence[] fences = body.objects("fences").stream().map(CommitRoute::fence).toArray(Fence[]::new);
        return call.commit(new Txn(compares, operations, List.of()), fences).handle((result, failure) -> {
            if (failure != null) {
                throw named(failure);
            }
            return reply(result);
        });
    }

    private void add(Fields body, String name, Function<Fields, Op> read) {
        for (Fields json : body.objects(name)) {
            operations.add(read.apply(json));
            paths.add(json.path());
        }
    }

    static Put put(Bytes key, Fields json) {
        return new Put(key, json.bytes("value"), json.int64("lease"), false, false, false);
    }

    private static KeyRange keys(Fields json) {
        return json.oneOf("key", "keyBase64", "prefix", "prefixBase64").startsWith("key")
                ? KeyRange.key(json.key("key"))
                : KeyRange.prefix(json.key("prefix"));
    }

    private static Compare compare(Fields json) {
        json.allow(
                "key",
                "keyBase64",
                "prefix",
                "prefixBase64",
                "is",
                "revision",
                "createRevision",
                "version",
                "value",
                "valueBase64");
        KeyRange keys = keys(json);
        Compare.Relation relation = json.choice("is", Compare.Relation.EQUAL);
        String target = json.oneOf("revision", "createRevision", "version", "value", "valueBase64");
        return switch (target) {
            case "revision" -> Compare.modRevision(keys).is(relation, json.int64(target));
            case "createRevision" -> Compare.createRevision(keys).is(relation, json.int64(target));
            case "version" -> Compare.version(keys).is(relation, json.int64(target));
            default -> Compare.value(keys).is(relation, json.bytes("value"));
        };
    }

    private static Fence fence(Fields json) {
        json.allow("key", "keyBase64", "token");
        Bytes range = json.has("key") || json.has("keyBase64") ? json.key("key") : Bytes.EMPTY;
        return json.checked("token", () -> new Fence(range, json.int64(json.oneOf("token"))));
    }

    /** Replaces the position of an invalid part in the transaction with its position in the request. */
    private RuntimeException named(Throwable failure) {
        if (!(Call.cause(failure) instanceof InvalidRequestException invalid)) {
            return new CompletionException(Call.cause(failure));
        }
        Matcher part = PART.matcher(invalid.field());
        if (!part.matches()) {
            return Problem.of(invalid, invalid.field().startsWith("fences") ? invalid.field() : "");
        }
        int index = Integer.parseInt(part.group(2));
        String path = part.group(1).equals("compare") ? "compares[" + index + "]" : paths.get(index);
        return Problem.of(invalid, Fields.join(path, Fields.nameOf(invalid)));
    }

    private static Reply reply(TxnResult result) {
        if (!result.succeeded()) {
            throw new Problem(ProblemType.COMPARISON_FAILED, "a comparison was false at revision " + result.revision());
        }
        return Reply.json(
                200,
                json -> json.int64("revision", result.revision())
                        .objects(
                                "deletes",
                                resultsOf(result, DeleteResult.class),
                                (one, delete) -> one.count("deleted", delete.deleted()))
                        .objects("sends", resultsOf(result, SendResult.class), Messages::writeSent));
    }

    private static <T> List<T> resultsOf(TxnResult result, Class<T> type) {
        return result.results().stream()
                .filter(type::isInstance)
                .map(type::cast)
                .toList();
    }
}
