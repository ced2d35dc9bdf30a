package io.ratiskv.cli.etcd;

import static io.ratiskv.cli.etcd.Responses.require;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.ratiskv.cli.output.Row;
import io.ratiskv.cli.text.Encoding;
import io.ratiskv.client.Bytes;
import io.ratiskv.client.KeyRange;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The result of one range request to etcd. Its entries are passed on while they arrive, so only one is in memory.
 *
 * @param latestRevision etcd's revision when it responded
 * @param rest the keys that the limit has left unread, if there are any
 */
record EtcdPage(long latestRevision, Optional<KeyRange> rest) {
    record Entry(Bytes key, Bytes value, boolean leased) {}

    /**
     * Reads up to {@code limit} keys in ascending order.
     *
     * @param revision 0 for the latest
     * @throws EtcdException if etcd refuses, or its response contradicts itself or the request
     */
    static EtcdPage read(EtcdEndpoint etcd, KeyRange keys, long revision, int limit, Consumer<Entry> entries) {
        Row request = new Row()
                .text("key", Encoding.BASE64.encode(keys.start()))
                .text("range_end", Encoding.BASE64.encode(keys.end()))
                .text("revision", Long.toString(revision))
                .number("limit", limit);
        return etcd.call("kv/range", request, json -> read(json, keys, entries));
    }

    private static EtcdPage read(JsonParser json, KeyRange keys, Consumer<Entry> entries) throws IOException {
        long revision = 0;
        long count = 0;
        long seen = 0;
        boolean more = false;
        Bytes unread = keys.start();
        for (String name = json.nextFieldName(); name != null; name = json.nextFieldName()) {
            JsonToken value = json.nextToken();
            switch (name) {
                case "header" -> revision = revision(json);
                case "count" -> count = Responses.number(json);
                case "more" -> more = json.getBooleanValue();
                case "kvs" -> {
                    require(json, value == JsonToken.START_ARRAY, "kvs is not an array");
                    while (json.nextToken() != JsonToken.END_ARRAY) {
                        Entry entry = entry(json);
                        boolean isNext =
                                keys.contains(entry.key()) && entry.key().compareTo(unread) >= 0;
                        require(json, isNext, "a key is out of order or outside the range");
                        entries.accept(entry);
                        unread = entry.key().next();
                        seen++;
                    }
                }
                default -> json.skipChildren();
            }
        }
        require(json, revision > 0, "it has no revision");
        require(json, more ? seen > 0 : seen == count, "it has " + seen + " of " + count + " keys");
        return new EtcdPage(revision, more ? Optional.of(KeyRange.of(unread, keys.end())) : Optional.empty());
    }

    private static long revision(JsonParser json) throws IOException {
        require(json, json.hasToken(JsonToken.START_OBJECT), "header is not an object");
        long revision = 0;
        for (String name = json.nextFieldName(); name != null; name = json.nextFieldName()) {
            json.nextToken();
            if (name.equals("revision")) {
                revision = Responses.number(json);
            }
            json.skipChildren();
        }
        return revision;
    }

    private static Entry entry(JsonParser json) throws IOException {
        require(json, json.hasToken(JsonToken.START_OBJECT), "an entry is not an object");
        Bytes key = Bytes.EMPTY;
        Bytes value = Bytes.EMPTY;
        boolean leased = false;
        for (String name = json.nextFieldName(); name != null; name = json.nextFieldName()) {
            json.nextToken();
            switch (name) {
                case "key" -> key = Responses.bytes(json);
                case "value" -> value = Responses.bytes(json);
                case "lease" -> leased = Responses.number(json) != 0;
                default -> json.skipChildren();
            }
        }
        return new Entry(key, value, leased);
    }
}
