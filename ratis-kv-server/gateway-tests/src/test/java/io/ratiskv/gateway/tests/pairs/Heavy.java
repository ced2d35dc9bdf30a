package io.ratiskv.gateway.tests.pairs;

import static io.ratiskv.gateway.tests.pairs.Data.FIRST_SMALL_REVISION;
import static io.ratiskv.gateway.tests.pairs.Data.LARGE;
import static io.ratiskv.gateway.tests.pairs.Data.LAST_LARGE_REVISION;
import static io.ratiskv.gateway.tests.pairs.Data.LAST_SMALL_REVISION;
import static io.ratiskv.gateway.tests.pairs.Data.OLD_SMALL_REVISION;
import static io.ratiskv.gateway.tests.pairs.Data.SMALL;
import static io.ratiskv.gateway.tests.pairs.Data.repeat;
import static java.util.Comparator.comparingLong;

import com.google.protobuf.ByteString;
import com.google.protobuf.TextFormat;
import io.ratiskv.client.Range;
import io.ratiskv.client.Txn;
import io.ratiskv.gateway.tests.pairs.Caller.Script;
import io.ratiskv.gateway.wire.KvWire;
import io.ratiskv.protocol.BackupFile;
import io.ratiskv.protocol.Request;
import io.ratiskv.protocol.Response;
import io.ratiskv.protocol.WatchResponse.Kind;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * A kind of heavy caller. One run of its script is a turn.
 *
 * @param callers how many of them share one connection; a quarter as many have a connection each
 */
record Heavy(Api api, String name, Script script, int callers, Reader reader, Form form) {
    enum Reader {
        PROMPT,
        SLOW,
        STALLED
    }

    private static final int CALLERS = 256;

    /** The writes of all callers together fit into the budgets of a member and a gateway, which reject any excess. */
    private static final String VALUE = Data.text(128 << 10).toStringUtf8();

    private static final String FILTERS =
            " min_mod_revision: 1 max_mod_revision: 1000 min_create_revision: 2 max_create_revision: 2";

    /** Writes come last, so that the reads of all data, and of the log, cost the same in every run. */
    static final List<Heavy> ALL = List.of(
            range("count", SMALL + " count_only: true"),
            range("bounded count", SMALL + " count_only: true consistency: BOUNDED max_age_ms: 60000 min_revision: 1"),
            range("keys only", SMALL + " keys_only: true consistency: LOCAL"),
            range("values", SMALL),
            range("limit with a count", SMALL + " limit: 10 want_count: true"),
            range("descending keys", SMALL + " sort_order: DESCEND"),
            range("sort by version", SMALL + " sort_target: VERSION sort_order: ASCEND"),
            range("sort by creation", SMALL + " sort_target: CREATE sort_order: DESCEND limit: 1"),
            range("sort by modification", SMALL + " sort_target: MOD sort_order: DESCEND limit: 100"),
            range("sort by value", SMALL + " sort_target: VALUE sort_order: ASCEND keys_only: true"),
            range("revision filters", SMALL + FILTERS + " progress_ms: 1"),
            range("old revision", SMALL + " revision: " + OLD_SMALL_REVISION),
            range(
                    "further ranges",
                    SMALL + " count_only: true " + repeat(3, i -> "further { " + SMALL + " count_only: true }")),
            range("further keys", "key: 'small/0' " + repeat(500, i -> "further { key: 'small/" + i + "' }"))
                    .as(Form.BATCH),
            range("small pages", SMALL + " page_bytes: 4096"),
            range("waiters", "key: 'crowded/1' range_end: 'crowded/g' waiters { name: 'crowded' }")
                    .as(Form.WAITERS),
            range("large value", "key: 'large/0'").as(Form.KEY),
            range("large range", LARGE + " limit: 4"),
            range("slow reader", LARGE).read(Reader.SLOW),
            range("stalled reader", LARGE).read(Reader.STALLED),
            member("list of leases", "lease_list {}"),
            member("keys of a lease", "lease_time_to_live { id: " + Data.LEASE + " keys: true }"),
            member("list of queues", "queue_list {}"),
            member("list of topics", "topic_list {}"),
            member("large peek", "peek { queue: 'held' }"),
            member("large delivery", "take { " + Data.HELD + " }"),
            watch("watch from history", SMALL + " start_revision: " + (OLD_SMALL_REVISION + 1), LAST_SMALL_REVISION),
            watch("slow watch", LARGE + " start_revision: 1", LAST_LARGE_REVISION)
                    .read(Reader.SLOW),
            member(
                    "watch from a snapshot",
                    "watch { " + SMALL + " snapshot: true }",
                    frame -> frame.getWatch().getKind() == Kind.SNAPSHOT
                            && !frame.getWatch().getMore()),
            member("log for the archive", "backup { read_log { from_index: 1 } }")
                    .callers(64),
            new Heavy(Api.MEMBER, "backup", Heavy::backup),
            etcdRange("count", SMALL + " count_only: true"),
            etcdRange("keys only", SMALL + " keys_only: true serializable: true"),
            etcdRange("limit", SMALL + " limit: 10"),
            etcdRange("descending keys", SMALL + " sort_order: DESCEND limit: 100"),
            etcdRange("sort by version", SMALL + " sort_target: VERSION sort_order: ASCEND"),
            etcdRange("sort by creation", SMALL + " sort_target: CREATE sort_order: DESCEND limit: 1"),
            etcdRange("sort by modification", SMALL + " sort_target: MOD sort_order: DESCEND limit: 100"),
            etcdRange("sort by value", SMALL + " sort_target: VALUE sort_order: ASCEND limit: 100"),
            etcdRange("revision filters", SMALL + FILTERS),
            etcdRange("old revision", SMALL + " limit: 100 revision: " + OLD_SMALL_REVISION),
            etcdRange("large value", "key: 'large/0'").as(Form.KEY),
            etcdRange("large range", LARGE + " limit: 3"),
            etcdRange("slow reader", LARGE).read(Reader.SLOW),
            etcdRange("stalled reader", LARGE).read(Reader.STALLED),
            etcd("list of leases", "Lease/LeaseLeases", ""),
            etcd("keys of a lease", "Lease/LeaseTimeToLive", "ID: " + Data.LEASE + " keys: true"),
            etcd("hash", "Maintenance/Hash", "").callers(64),
            etcd("hash of keys", "Maintenance/HashKV", "revision: " + LAST_SMALL_REVISION),
            etcdWatch("watch from history", SMALL + " start_revision: " + FIRST_SMALL_REVISION, OLD_SMALL_REVISION),
            etcdWatch("slow watch", LARGE + " start_revision: 1", LAST_LARGE_REVISION)
                    .read(Reader.SLOW),
            etcdWatch("stalled watch", LARGE + " start_revision: 1", LAST_LARGE_REVISION)
                    .read(Reader.STALLED),
            http("large value", "GET /v1/keys/{large/0}", ""),
            http("large page", "GET /v1/keys?prefix=large/&limit=2", ""),
            http("slow reader", "GET /v1/keys?prefix=large/", "").read(Reader.SLOW),
            http("stalled reader", "GET /v1/keys?prefix=large/", "").read(Reader.STALLED),
            http("large peek", "GET /v1/queues/{held}/messages", ""),
            http("list of queues", "GET /v1/queues", ""),
            http("watch from history", "GET /v1/watch?prefix=small/&wait=60&after=" + FIRST_SMALL_REVISION, ""),
            etcd("txn that reads a large value", "KV/Txn", "success { request_range { key: 'large/0' } }"),
            etcd(
                    "txn that compares and reads a large value",
                    "KV/Txn",
                    "compare { key: 'absent' } success { request_range { key: 'large/0' } }"),
            etcd(
                    "txn of many reads",
                    "KV/Txn",
                    repeat(100, i -> "success { request_range { key: 'small/" + i + "' } }")),
            etcd("txn that counts", "KV/Txn", "success { request_range { " + SMALL + " count_only: true } }"),
            member("txn that reads a large value", "txn { success { range { key: 'large/0' } } }"),
            member("txn that counts", "txn { success { range { " + SMALL + " count_only: true } } }"),
            member("txn that compares a range", "txn { compare { " + SMALL + " result: GREATER number: 0 } }"),
            new Heavy(
                    Api.MEMBER,
                    "Java client that reads in a txn",
                    caller -> caller.java(db -> db.txn(Txn.of(Range.key("large/0"))))),
            member(
                    "commit of many keys",
                    "commit { read_revision: " + LAST_SMALL_REVISION + " reads { " + SMALL + " } "
                            + repeat(200, i -> "writes { put { key: 'heavy/" + i + "' } }") + " }"),
            member("large put", "put { key: 'heavy' value: '" + VALUE + "' }"),
            member("large put with the previous value", "put { key: 'heavy' prev_kv: true value: '" + VALUE + "' }"),
            member("large message", "txn { success { send { queue: 'capped' body: '" + VALUE + "' } } }"),
            new Heavy(Api.ETCD, "large put with the previous value", Heavy::etcdPut),
            http("large put", "PUT /v1/keys/{heavy}", "{\"value\": \"" + VALUE + "\"}"));

    private Heavy(Api api, String name, Script script) {
        this(api, name, script, CALLERS, Reader.PROMPT, Form.OTHER);
    }

    private Heavy callers(int count) {
        return new Heavy(api, name, script, count, reader, form);
    }

    private Heavy read(Reader how) {
        return new Heavy(api, name, script, callers, how, form);
    }

    private Heavy as(Form newForm) {
        return new Heavy(api, name, script, callers, reader, newForm);
    }

    /**
     * Returns whether light requests have a bounded wait on these callers' own connection. That is promised beside
     * reads of keys, unless the reader itself delays the responses, which arrive in order.
     */
    boolean admitsLightRequests() {
        return form != Form.OTHER && reader == Reader.PROMPT;
    }

    private static Heavy range(String name, String range) {
        return member(name, "range { " + range + " }").as(Form.RANGE);
    }

    private static Heavy watch(String name, String watch, long last) {
        return member(
                name,
                "watch { " + watch + " }",
                frame -> frame.getWatch().getRevision() >= last
                        && !frame.getWatch().getMore());
    }

    private static Heavy member(String name, String text) {
        return member(name, text, frame -> false);
    }

    private static Heavy member(String name, String text, Predicate<Response> enough) {
        try {
            Request request = TextFormat.parse(text, Request.class);
            return new Heavy(Api.MEMBER, name, caller -> caller.member(request, enough));
        } catch (TextFormat.ParseException e) {
            throw new IllegalArgumentException(name, e);
        }
    }

    /** All callers read the largest file of one copy, because a member holds only two. */
    private static void backup(Caller caller) throws Exception {
        List<BackupFile> files = caller.member("backup { open { id: 'pairs' } }")
                .getBackup()
                .getManifest()
                .getFilesList();
        int largest = IntStream.range(0, files.size())
                .boxed()
                .max(comparingLong(i -> files.get(i).getSize()))
                .orElse(0);
        caller.member("backup { read { id: 'pairs' file: " + largest + " bytes_max: 131072 } }");
    }

    private static Heavy etcdRange(String name, String range) {
        return etcd(name, "KV/Range", range).as(Form.RANGE);
    }

    private static Heavy etcd(String name, String method, String request) {
        return new Heavy(Api.ETCD, name, caller -> caller.etcd(method, request));
    }

    private static Heavy etcdWatch(String name, String watch, long last) {
        return new Heavy(
                Api.ETCD,
                name,
                caller -> caller.etcd("Watch/Watch", "create_request { " + watch + " }", Light.until(last)));
    }

    private static void etcdPut(Caller caller) throws Exception {
        KvWire.PutRequest.Builder put = KvWire.PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("heavy"))
                .setValue(ByteString.copyFromUtf8(VALUE))
                .setPrevKv(true);
        caller.etcd("KV/Put", put.build(), message -> false);
    }

    private static Heavy http(String name, String line, String json) {
        return new Heavy(Api.HTTP, name, caller -> caller.httpText(line, json));
    }

    @Override
    public String toString() {
        return api + " " + name;
    }
}
