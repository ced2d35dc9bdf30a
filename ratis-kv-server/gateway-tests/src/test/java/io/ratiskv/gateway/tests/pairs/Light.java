package io.ratiskv.gateway.tests.pairs;

import static io.ratiskv.gateway.tests.pairs.Data.FEW;
import static io.ratiskv.gateway.tests.pairs.Data.FEW_REVISION;
import static io.ratiskv.gateway.tests.pairs.Data.repeat;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.TextFormat;
import io.ratiskv.gateway.tests.pairs.Caller.Script;
import io.ratiskv.gateway.wire.ElectionWire.CampaignResponse;
import io.ratiskv.gateway.wire.LockWire.LockResponse;
import io.ratiskv.gateway.wire.WatchWire.WatchResponse;
import io.ratiskv.protocol.OpenSessionResponse;
import io.ratiskv.protocol.WatchResponse.Kind;
import java.util.List;
import java.util.function.Predicate;

/** A kind of light request. One that needs others before or after it is a script, and each of them is measured. */
record Light(Api api, String name, Script script, Form form) {
    private static final String LEASE = "lease: " + Data.LEASE;

    /** Has a single key, unlike {@link Data#LEASE}. */
    private static final int QUIET_LEASE = Data.LEASE + 1;

    static final List<Light> ALL = List.of(
            member("get", "range { key: 'few/0' }").as(Form.KEY),
            member("local get", "range { key: 'few/0' consistency: LOCAL }").as(Form.KEY),
            member("get at a revision", "range { key: 'few/0' revision: " + FEW_REVISION + " }")
                    .as(Form.KEY),
            member("batch of keys", "range { key: 'few/0' further { key: 'few/1' } }")
                    .as(Form.BATCH),
            member("small range", "range { " + FEW + " }").as(Form.RANGE),
            member("waiters of a free lock", "range { key: 'free/1' range_end: 'free/g' waiters { name: 'free' } }")
                    .as(Form.WAITERS),
            member("put", "put { key: 'light/put' }"),
            member("delete", "delete_range { key: 'light/absent' }"),
            member("delete of a prefix", "delete_range { key: 'absent/' range_end: 'absent0' }"),
            member("txn", "txn { compare { key: 'light/absent' number: 0 } success { put { key: 'light/txn' } } }"),
            member(
                    "commit",
                    "commit { read_revision: " + FEW_REVISION + " reads { key: 'few/0' }"
                            + " writes { put { key: 'light/commit' } } }"),
            member("reservation", "reservation { id: $ writes { key: 'light/$' } wait_ms: 1000 hold_ms: 1 }"),
            member("lease", "lease_grant { id: $ ttl_ms: 600000 }", "lease_revoke { id: $ }"),
            member("lease renewal", "lease_keep_alive { ids: " + QUIET_LEASE + " }"),
            member("lease check", "lease_time_to_live { id: " + QUIET_LEASE + " }"),
            member("lease by id", "lease_list { ids: " + QUIET_LEASE + " }"),
            member("protection", "protect { key: 'protected/$' }", "protect { key: 'protected/$' remove: true }"),
            member("protected ranges", "protected_ranges {}"),
            member("queue status", "queue_status { queue: 'idle' }"),
            member("first queue", "queue_list { limit: 1 }"),
            member("first topic", "topic_list { limit: 1 }"),
            member("peek", "peek { queue: 'idle' }"),
            member("poll", "take { queue: 'idle' }"),
            member("queue change", "queue { resume: 'idle' }"),
            member(
                    "consumer",
                    "consumer { id: $ queue: 'idle' " + LEASE + " prefetch: 1 }",
                    "consumer { id: $ queue: 'idle' " + LEASE + " }"),
            member("ping", "status {}"),
            member("fresh status", "status { fresh: true }"),
            member("brief status", "status { brief: true }"),
            member("identity", "identify {}"),
            member("term", "term {}"),
            member("read index", "read_index {}"),
            member("state hash", "hash {}"),
            member("largest session", "session_list { limit: 1 }"),
            member("revision times", "revision_times {}"),
            member("access status", "access_query { status {} }"),
            member("list of watches", "watch_list {}"),
            member("watch control", "watch_control { watch: 1 progress: true }"),
            member("cancellation", "cancel { request_id: 1 }"),
            member("end of the log", "backup { read_log { from_index: 1000000000 } }"),
            new Light(Api.MEMBER, "session", Light::session),
            watch("new watch", "", Kind.CREATED),
            watch("watch from a snapshot", "snapshot: true", Kind.SNAPSHOT),
            watch("watch from history", "start_revision: " + FEW_REVISION, Kind.EVENTS),
            etcd("get", "KV/Range", "key: 'few/0'").as(Form.KEY),
            // A gateway estimates the size of a response from earlier ones.
            etcd("get of a new key", "KV/Range", "key: 'absent/$'").as(Form.KEY),
            etcd("small range", "KV/Range", FEW).as(Form.RANGE),
            etcd("small sorted range", "KV/Range", FEW + " sort_target: CREATE sort_order: DESCEND limit: 1")
                    .as(Form.RANGE),
            etcd("small count", "KV/Range", FEW + " count_only: true").as(Form.RANGE),
            etcd("put", "KV/Put", "key: 'light/put'"),
            etcd("delete", "KV/DeleteRange", "key: 'light/absent'"),
            etcd("txn", "KV/Txn", "compare { key: 'absent/$' } success { request_put { key: 'light/txn' } }"),
            etcd("txn that reads", "KV/Txn", "success { request_range { key: 'few/0' } }"),
            etcd("txn of two reads", "KV/Txn", repeat(2, i -> "success { request_range { key: 'few/" + i + "' } }")),
            etcd("lease check", "Lease/LeaseTimeToLive", "ID: " + QUIET_LEASE),
            etcd("status", "Maintenance/Status", ""),
            etcd("alarms", "Maintenance/Alarm", ""),
            etcd("defragmentation", "Maintenance/Defragment", ""),
            etcd("members", "Cluster/MemberList", "linearizable: true"),
            etcd("health", "Health/Check", ""),
            etcd("auth status", "Auth/AuthStatus", ""),
            etcd("lease", caller -> {
                caller.etcd("Lease/LeaseGrant", "ID: $ TTL: 600");
                caller.etcd("Lease/LeaseKeepAlive", "ID: $", any -> true);
                caller.etcd("Lease/LeaseRevoke", "ID: $");
            }),
            etcd("new watch", caller -> caller.etcd("Watch/Watch", "create_request { " + FEW + " }", until(0))),
            etcd(
                    "watch from history",
                    caller -> caller.etcd(
                            "Watch/Watch",
                            "create_request { " + FEW + " start_revision: " + FEW_REVISION + " }",
                            until(FEW_REVISION))),
            etcd("lock", caller -> {
                var held = LockResponse.parseFrom(caller.etcd("Lock/Lock", "name: 'lock-$' lease: 3"));
                caller.etcd("Lock/Unlock", "key: '" + held.getKey().toStringUtf8() + "'");
            }),
            etcd("election", Light::election),
            http("get", "GET /v1/keys/{few/0}", ""),
            http("small page", "GET /v1/keys?prefix=few/", ""),
            http("put", "PUT /v1/keys/{light/put}", "{'value': ''}"),
            http("delete", "DELETE /v1/keys/{light/absent}", ""),
            http("add", "POST /v1/counters/{light/counter}", "{'delta': 1}"),
            http("commit", "POST /v1/commit", "{'puts': [{'key': 'light/commit', 'value': ''}]}"),
            http("watch from history", "GET /v1/watch?prefix=few/&wait=60&after=" + (FEW_REVISION - 1), ""),
            http("queue status", "GET /v1/queues/{idle}", ""),
            http("first queue", "GET /v1/queues?limit=1", ""),
            http("peek", "GET /v1/queues/{idle}/messages", ""),
            http("pause", "POST /v1/queues/{listed-0}/pause", "{}", "POST /v1/queues/{listed-0}/resume", "{}"),
            http("purge", "POST /v1/queues/{idle}/purge", "{}", "POST /v1/queues/{idle.dead}/redrive", "{}"),
            http("queue", "PUT /v1/queues/{q$}", "{}", "DELETE /v1/queues/{q$}?withDeadLetterQueue=true", ""),
            http("binding", "PUT /v1/topics/{t$}/bindings/{idle}", "{}", "DELETE /v1/topics/{t$}/bindings/{idle}", ""),
            http(
                    "topic",
                    "PUT /v1/topics/{t}",
                    "{'unrouted': 'discard'}",
                    "POST /v1/topics/{t}/messages",
                    "{'body': ''}"),
            http("protection", "PUT /v1/protected/{p$}", "{}", "DELETE /v1/protected/{p$}", ""),
            http("lease check", "GET /v1/leases/{" + QUIET_LEASE + "}", ""),
            http("OpenAPI file", "GET /v1/openapi.json", ""),
            http("probe", "GET /readyz", ""),
            new Light(Api.HTTP, "lease", caller -> {
                String lease = "/v1/leases/{"
                        + caller.http("POST /v1/leases", "{'ttl': 600}")
                                .path("lease")
                                .asText() + "}";
                caller.http("POST " + lease + "/renew", "{}");
                caller.http("DELETE " + lease, "");
            }),
            new Light(Api.HTTP, "lock", caller -> {
                JsonNode held = caller.http("POST /v1/locks/{lock-$}", "{'lease': 3}");
                caller.http(
                        "DELETE /v1/locks/{lock-$}?lease=3&token="
                                + held.path("token").asText(),
                        "");
            }),
            settlement("done", "{}"),
            settlement("retry", "{'delay': 3600}"),
            settlement("release", "{'delay': 3600}"),
            settlement("dead", "{}"),
            settlement("extend", "{'timeout': 3600}"));

    private Light(Api api, String name, Script script) {
        this(api, name, script, Form.OTHER);
    }

    private Light as(Form newForm) {
        return new Light(api, name, script, newForm);
    }

    private static Light member(String name, String... requests) {
        return new Light(Api.MEMBER, name, caller -> {
            for (String request : requests) {
                caller.member(request);
            }
        });
    }

    private static Light watch(String name, String options, Kind awaited) {
        return new Light(
                Api.MEMBER,
                name,
                caller -> caller.member(
                        "watch { " + FEW + " " + options + " }",
                        frame -> frame.getWatch().getKind() == awaited));
    }

    private static void session(Caller caller) throws Exception {
        OpenSessionResponse opened = caller.member("open_session { identity: 'light-$' instance: $ }")
                .getOpenSession();
        String session = "session_id: " + opened.getSessionId();
        String incarnation = session + " incarnation: " + opened.getIncarnation();
        String sequence = " sequence: " + opened.getNextSequence();
        caller.member("write_id { " + incarnation + sequence + " } put { key: 'light/put' }");
        caller.member("resolve { " + session + sequence + " }");
        // Without a write id, a member rejects a write that returns values while its memory for responses is full.
        caller.member("write_id { " + incarnation + " sequence: " + (opened.getNextSequence() + 1) + " }"
                + " txn { success { range { " + FEW + " } } }");
        caller.member("close_session { " + incarnation + " }");
    }

    private static Light etcd(String name, String method, String request) {
        return etcd(name, caller -> caller.etcd(method, request));
    }

    private static Light etcd(String name, Script script) {
        return new Light(Api.ETCD, name, script);
    }

    /** Ends an etcd watch at the event of this revision; for 0, when it is created. */
    static Predicate<ByteString> until(long revision) {
        return message -> {
            WatchResponse response;
            try {
                response = WatchResponse.parseFrom(message);
            } catch (InvalidProtocolBufferException e) {
                throw new IllegalStateException(e);
            }
            if (response.getCanceled()) {
                throw new IllegalStateException("the gateway has cancelled the watch: " + response.getCancelReason());
            }
            return revision == 0
                    || response.getEventsList().stream()
                            .anyMatch(event -> event.getKv().getModRevision() == revision);
        };
    }

    private static void election(Caller caller) throws Exception {
        var elected = CampaignResponse.parseFrom(caller.etcd("Election/Campaign", "name: 'election-$' lease: 3"));
        String leader = "leader { " + TextFormat.printer().printToString(elected.getLeader()) + " }";
        caller.etcd("Election/Proclaim", leader);
        caller.etcd("Election/Leader", "name: 'election-$'");
        caller.etcd("Election/Observe", "name: 'election-$'", any -> true);
        caller.etcd("Election/Resign", leader);
    }

    /** @param requests a request line and a body in turn */
    private static Light http(String name, String... requests) {
        return new Light(Api.HTTP, name, caller -> {
            for (int i = 0; i < requests.length; i += 2) {
                caller.httpText(requests[i], requests[i + 1].replace('\'', '"'));
            }
        });
    }

    private static Light settlement(String kind, String body) {
        return new Light(Api.HTTP, "message " + kind, caller -> {
            caller.http("POST /v1/queues/{work}/messages", "{'body': ''}");
            JsonNode received = caller.http("POST /v1/queues/{work}/receive", "{'wait': 60}");
            caller.http(
                    "POST /v1/receipts/{" + received.at("/messages/0/receipt").asText() + "}/" + kind, body);
        });
    }
}
