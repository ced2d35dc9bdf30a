package io.ratiskv.cli.console.api;

import io.ratiskv.cli.text.JsonValue;
import io.ratiskv.client.Bytes;
import io.ratiskv.client.Compare;
import io.ratiskv.client.Delete;
import io.ratiskv.client.Event;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.KeyValue;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Op;
import io.ratiskv.client.Put;
import io.ratiskv.client.Range;
import io.ratiskv.client.RangeResult;
import io.ratiskv.client.TooLargeException;
import io.ratiskv.client.Txn;
import io.ratiskv.client.TxnResult;
import java.time.Duration;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;

/** Handles requests for keys: paginated ranges, current and past values of a key, and compare-and-set writes. */
final class KeyPages {
    static final int SHOWN_BYTES_MAX = 512;
    private static final int PAGE_MAX = 1_000;
    private static final int PAGE = 100;

    private KeyPages() {}

    static void addTo(Api api) {
        api.read("keys", (view, query) -> range(view.db(), query));
        api.read("key", (view, query) -> one(view.db(), query));
        api.read("key/history", KeyHistory::read);
        api.change("key/put", KeyPages::put);
        api.change("key/delete", KeyPages::delete);
    }

    /** Returns the range given by the query's {@code key} or {@code prefix}, or all keys if it has neither. */
    static KeyRange keys(Query query) {
        return query.bytes("key")
                .map(KeyRange::key)
                .orElseGet(() -> KeyRange.prefix(query.bytes("prefix").orElse(Bytes.EMPTY)));
    }

    private static JsonValue range(KvClient db, Query query) {
        KeyRange keys = keys(query);
        Range range = Range.of(keys)
                .limit(query.number("limit", PAGE, 1, PAGE_MAX))
                .atRevision(query.number("at", 0, 0, Long.MAX_VALUE));
        Optional<PageToken> token = query.text("page").map(PageToken::parse);
        if (token.isPresent()) {
            if (!keys.contains(token.get().next())) {
                throw Refused.invalid("page: belongs to another range");
            }
            range = range.over(KeyRange.of(token.get().next(), keys.end()))
                    .atRevision(token.get().revision());
        }
        if (query.flag("folders") && !keys.isSingleKey()) {
            Bytes prefix = query.bytes("prefix").orElse(Bytes.EMPTY);
            KeyFolders.Page page = KeyFolders.read(prefix, range, part -> page(db, part));
            return new Json()
                    .number("revision", page.revision())
                    .put("entries", new JsonValue.Array(page.entries()))
                    .put("next", next(page.next(), page.revision()))
                    .done();
        }
        RangeResult page = page(db, query.flag("count") ? range.withCount() : range);
        Json answer = new Json()
                .number("revision", page.revision())
                .list("entries", page.entries(), entry -> entry(entry, SHOWN_BYTES_MAX));
        page.count().ifPresent(count -> answer.number("count", count));
        return answer.put("next", next(page.nextKey().filter(next -> page.more()), page.revision()))
                .done();
    }

    private static JsonValue next(Optional<Bytes> key, long revision) {
        return Json.orNull(key.map(next -> new JsonValue.Text(new PageToken(next, revision).toString())));
    }

    /**
     * Reads a page, with fewer keys if the values are large. Values are read in full although only their start is
     * shown.
     */
    private static RangeResult page(KvClient db, Range range) {
        try {
            return db.range(range);
        } catch (TooLargeException large) {
            if (range.limit() == 1) {
                throw large;
            }
            return page(db, range.limit(Math.max(1, range.limit() / 8)));
        }
    }

    /** The position of the next page: its first key, and the revision at which all pages are read. */
    private record PageToken(Bytes next, long revision) {
        static PageToken parse(String text) {
            int dot = text.indexOf('.');
            try {
                return new PageToken(
                        Query.decoded("page", text.substring(0, Math.max(0, dot))),
                        Long.parseLong(text.substring(dot + 1)));
            } catch (NumberFormatException malformed) {
                throw Refused.invalid("page: is not a valid page token");
            }
        }

        @Override
        public String toString() {
            return Base64.getUrlEncoder().withoutPadding().encodeToString(next.toArray()) + "." + revision;
        }
    }

    private static JsonValue one(KvClient db, Query query) {
        Bytes key = query.bytes("key").orElseThrow(() -> Refused.invalid("key: is missing"));
        RangeResult found = db.range(Range.key(key).atRevision(query.number("at", 0, 0, Long.MAX_VALUE)));
        return new Json()
                .number("revision", found.revision())
                .put("entry", whole(found.entries().stream().findFirst()))
                .done();
    }

    private static JsonValue whole(Optional<KeyValue> entry) {
        return Json.orNull(entry.map(found -> entry(found, Integer.MAX_VALUE)));
    }

    static JsonValue.Document entry(KeyValue entry, int bytesMax) {
        Json json = new Json()
                .bytes("key", entry.key())
                .put("value", Json.of(entry.value(), bytesMax))
                .number("revision", entry.modRevision())
                .number("created", entry.createRevision())
                .number("version", entry.version())
                .id("lease", entry.lease());
        entry.expiresAt().ifPresent(time -> json.moment("expiresAt", time));
        return json.done();
    }

    /** Encodes a watch event. */
    static JsonValue.Document event(Event event) {
        return event.isPut()
                ? new Json()
                        .text("type", "put")
                        .put("entry", entry(event.keyValue(), SHOWN_BYTES_MAX))
                        .done()
                : new Json()
                        .text("type", "delete")
                        .bytes("key", event.key())
                        .number("revision", event.revision())
                        .done();
    }

    private static JsonValue put(KvClient db, Form form) {
        Bytes key = form.bytes("key");
        Put put = Put.of(key, form.bytes("value"));
        long shown = form.number("revision");
        if (form.fields().containsKey("ttlSeconds")) {
            put = put.withTtl(Duration.ofSeconds(form.number("ttlSeconds")));
        } else if (shown != 0) {
            put = put.keepingLease();
        }
        return ifUnchanged(db, key, shown, put);
    }

    private static JsonValue delete(KvClient db, Form form) {
        Bytes key = form.bytes("key");
        return ifUnchanged(db, key, form.number("revision"), Delete.key(key));
    }

    /** @param shown the key's revision, or 0 if it must not exist */
    private static JsonValue ifUnchanged(KvClient db, Bytes key, long shown, Op change) {
        TxnResult result =
                db.txn(Txn.when(Compare.modRevision(KeyRange.key(key)).equalTo(shown))
                        .then(change)
                        .otherwise(Range.key(key)));
        if (result.succeeded()) {
            return new Json().number("revision", result.revision()).done();
        }
        Optional<KeyValue> current = result.get(0);
        throw new Refused(
                409,
                "changed",
                current.map(now -> shown == 0
                                ? "this key already exists"
                                : "the key was changed at revision " + now.modRevision())
                        .orElse("the key no longer exists"),
                Map.of("current", whole(current)));
    }
}
