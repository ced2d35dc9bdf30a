package io.ratiskv.gateway.rest;

import static io.ratiskv.gateway.rest.RestCall.IF_MATCH;
import static io.ratiskv.gateway.rest.RestCall.IF_NONE_MATCH;

import io.ratiskv.client.Add;
import io.ratiskv.client.Bytes;
import io.ratiskv.client.Compare;
import io.ratiskv.client.Delete;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.KeyValue;
import io.ratiskv.client.Op;
import io.ratiskv.client.Put;
import io.ratiskv.client.Range;
import io.ratiskv.client.RangeResult;
import io.ratiskv.client.Txn;
import io.ratiskv.client.TxnResult;
import io.ratiskv.gateway.call.Turns;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Serves the routes of keys. The revision of a key is its entity tag. */
final class KeyRoutes {
    /** A page ends after the key with which it exceeds this size. */
    private static final int PAGE_BYTES = 2 << 20;

    /**
     * A proxy that compresses a response makes its tag weak (nginx) or appends the encoding (Apache). The revision is
     * still exact, so {@code If-Match} accepts a weak tag too, contrary to RFC 9110.
     */
    private static final Pattern ENTITY_TAG = Pattern.compile("(?:W/)?\"([1-9][0-9]*)(?:-[a-z-]+)?\"");

    /** The revision of the first page; then the next key after a dot, or if descending, the last key after a dash. */
    private static final Pattern CURSOR = Pattern.compile("([1-9][0-9]*)([.-])((?:[0-9a-f][0-9a-f])++)");

    /** What a conditional header accepts: any existing key if the revision is 0. */
    private record Tag(long revision) {
        static Optional<Tag> of(RestCall call, String header) {
            return call.header(header).map(text -> {
                Matcher tag = ENTITY_TAG.matcher(text);
                if (!tag.matches() && !text.equals("*")) {
                    throw Problem.invalid(header, "must be * or one revision in double quotes, as in ETag");
                }
                return new Tag(text.equals("*") ? 0 : Fields.parseInt64(header, tag.group(1)));
            });
        }

        boolean matches(KeyValue entry) {
            return revision == 0 || revision == entry.modRevision();
        }

        /** An absent key compares as revision 0. */
        Compare compare(Bytes key, boolean mustMatch) {
            boolean equal = mustMatch == (revision != 0);
            return Compare.modRevision(KeyRange.key(key))
                    .is(equal ? Compare.Relation.EQUAL : Compare.Relation.NOT_EQUAL, revision);
        }
    }

    private KeyRoutes() {}

    static CompletableFuture<Reply> get(RestCall call) {
        Optional<Tag> wanted = Tag.of(call, IF_MATCH);
        Optional<Tag> known = Tag.of(call, IF_NONE_MATCH);
        return Turns.range(call.transport(), Range.key(call.bytes("key"))).thenApply(found -> {
            KeyValue entry = found.entries().stream()
                    .findFirst()
                    .orElseThrow(() -> new Problem(ProblemType.KEY_NOT_FOUND, "the key does not exist"));
            if (wanted.isPresent() && !wanted.get().matches(entry)) {
                throw preconditionFailed();
            }
            Reply reply = known.isPresent() && known.get().matches(entry)
                    ? Reply.empty(304)
                    : Reply.json(200, json -> write(json, entry));
            return tagged(reply, entry.modRevision());
        });
    }

    static CompletableFuture<Reply> put(RestCall call) {
        Bytes key = call.bytes("key");
        Fields body = call.body().allow("value", "valueBase64", "lease", "ttl", "keepTtl");
        Put put = CommitRoute.put(key, body);
        // With If-Match, this is a compare-and-set of a key that exists.
        boolean keeps = call.header(IF_MATCH).isPresent()
                && Stream.of("lease", "ttl", "keepTtl").noneMatch(body::has);
        return change(call, keeps ? put.keepingLease() : put)
                .thenApply(result ->
                        tagged(Reply.json(200, json -> json.int64("revision", result.revision())), result.revision()));
    }

    static CompletableFuture<Reply> add(RestCall call) {
        Add add = CommitRoute.addition(
                call.bytes("key"), call.body().allow("delta", "atLeast", "atMost", "ttl", "window"));
        return call.client()
                .add(add)
                .thenApply(result -> Reply.json(
                        200, json -> json.int64("revision", result.revision()).int64("value", result.value())));
    }

    static CompletableFuture<Reply> delete(RestCall call) {
        return change(call, Delete.key(call.bytes("key")))
                .thenApply(result -> Reply.json(
                        200,
                        json -> json.int64("revision", result.revision())
                                .count("deleted", result.delete(0).deleted())));
    }

    private static CompletableFuture<TxnResult> change(RestCall call, Op operation) {
        List<Compare> conditions = new ArrayList<>();
        Tag.of(call, IF_MATCH).ifPresent(tag -> conditions.add(tag.compare(call.bytes("key"), true)));
        Tag.of(call, IF_NONE_MATCH).ifPresent(tag -> conditions.add(tag.compare(call.bytes("key"), false)));
        return call.client()
                .txn(Txn.of(conditions, List.of(operation), List.of()))
                .thenApply(result -> {
                    if (!result.succeeded()) {
                        throw preconditionFailed();
                    }
                    return result;
                });
    }

    static CompletableFuture<Reply> list(RestCall call) {
        Bytes prefix = call.parameter("prefix").orElse(Bytes.EMPTY);
        int limit = call.limit();
        boolean descending = call.flag("descending");
        Range range = call.textParameter("cursor")
                .map(cursor -> rest(prefix, descending, cursor))
                .orElse(Range.of(KeyRange.prefix(prefix)))
                .order(new Range.Order(Range.SortBy.KEY, descending));
        return Turns.page(call.transport(), range.limit(limit)).thenApply(found -> page(found, descending));
    }

    private static Range rest(Bytes prefix, boolean descending, String text) {
        Matcher cursor = CURSOR.matcher(text);
        Bytes key = cursor.matches() ? Bytes.of(HexFormat.of().parseHex(cursor.group(3))) : Bytes.EMPTY;
        if (key.isEmpty() || !key.startsWith(prefix) || (descending && key.equals(prefix))) {
            throw Problem.invalid("cursor", "is not from a page of this prefix");
        }
        if (cursor.group(2).equals("-") != descending) {
            throw Problem.invalid("cursor", "is from a page in the opposite direction");
        }
        KeyRange all = KeyRange.prefix(prefix);
        return Range.of(descending ? all.below(key) : KeyRange.of(key, all.end()))
                .atRevision(Fields.parseInt64("cursor", cursor.group(1)));
    }

    private static Reply page(RangeResult found, boolean descending) {
        List<KeyValue> entries = found.entries();
        int count = 0;
        for (long bytes = 0; count < entries.size() && bytes < PAGE_BYTES; count++) {
            bytes += entries.get(count).key().length()
                    + entries.get(count).value().length();
        }
        List<KeyValue> page = entries.subList(0, count);
        boolean isCut = count < entries.size();
        Optional<Bytes> boundary;
        if (descending) {
            boundary = isCut || found.more() ? Optional.of(page.get(count - 1).key()) : Optional.empty();
        } else {
            boundary = isCut ? Optional.of(entries.get(count).key()) : found.nextKey();
        }
        return Reply.json(200, json -> {
            json.int64("revision", found.revision()).objects("keys", page, KeyRoutes::write);
            boundary.ifPresent(key -> json.text(
                    "cursor",
                    found.revision() + (descending ? "-" : ".") + HexFormat.of().formatHex(key.toArray())));
        });
    }

    static void write(JsonWriter json, KeyValue entry) {
        json.bytes("key", entry.key())
                .bytes("value", entry.value())
                .int64("revision", entry.modRevision())
                .int64("createRevision", entry.createRevision())
                .int64("version", entry.version());
        if (entry.lease() != 0) {
            json.int64("lease", entry.lease());
        }
        entry.expiresAt().ifPresent(time -> json.text("expiresAt", time.toString()));
    }

    private static Reply tagged(Reply reply, long revision) {
        return reply.with("ETag", "\"" + revision + "\"");
    }

    private static Problem preconditionFailed() {
        return new Problem(ProblemType.PRECONDITION_FAILED, "the key does not satisfy If-Match or If-None-Match");
    }
}
