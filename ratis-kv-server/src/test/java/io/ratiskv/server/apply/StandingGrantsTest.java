package io.ratiskv.server.apply;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.TextFormat;
import io.ratiskv.protocol.Error;
import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.LeaseListRequest;
import io.ratiskv.protocol.LeaseStatus;
import io.ratiskv.protocol.PeekRequest;
import io.ratiskv.protocol.QueueListRequest;
import io.ratiskv.protocol.QueueListResponse;
import io.ratiskv.protocol.QueueStatus;
import io.ratiskv.protocol.QueueStatusRequest;
import io.ratiskv.protocol.Request;
import io.ratiskv.protocol.Response;
import io.ratiskv.protocol.TopicListRequest;
import io.ratiskv.server.access.Caller;
import io.ratiskv.server.command.Command;
import io.ratiskv.server.command.LogFormat;
import io.ratiskv.server.queue.DroppedMessages;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Bindings, protections, passwords and lists of users with few grants, in the newest log format and in format 4. */
class StandingGrantsTest {
    private static final String NEWS = "role: 'news' grants { verb: RECEIVE key: 'news' }";
    private static final String BIND = "queue { bind { topic: 'news' queue: 'a.copy' } }";
    private static final String UNBIND = "queue { unbind { topic: 'news' queue: 'a.copy' } }";
    private static final String SEND = "txn { success { send { topic: 'news' } } }";
    private static final String CONSUME = "consumer { id: 1 queue: 'a.copy' lease: 1 prefetch: 1 }";
    private static final String RECEIVE = "queue { receive { queue: 'a.copy' tokens: 4611686018427387905 } }";
    private static final String PROTECT = "protect { key: 'a/' range_end: 'a0' }";
    private static final String LIFT = "protect { key: 'a/' range_end: 'a0' remove: true }";

    @TempDir
    Path parent;

    private ReplicatedState state;
    private int format;

    /** Ann and Bob share the keys a/, the queues a. and the topic news. Only Ann has a password. */
    private void start(int logFormat) {
        format = logFormat;
        state = ReplicatedState.open(parent.resolve("db"), Requests.SMALL);
        administer("begin: true");
        administer("grant { role: 'a' grants { verb: WRITE key: 'a/' range_end: 'a0' }"
                + " grants { verb: MANAGE key: 'a.' range_end: 'a/' } }");
        administer("grant { " + NEWS + " }");
        administer("add_user { name: 'ann' roles: 'a' roles: 'news' " + password('1') + " }");
        administer("add_user { name: 'bob' roles: 'a' roles: 'news' }");
        succeed("ann", "queue { define { name: 'a.copy' } }");
    }

    @AfterEach
    void close() {
        state.close();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "revoke { " + NEWS + " }",
                "remove_roles { user: 'ann' roles: 'news' }",
                "remove_role: 'news'",
                "disable_user: 'ann'",
                "remove_user: 'ann'"
            })
    void below_format_7_a_binding_ends_when_its_user_loses_the_topic_and_the_response_names_it(String change) {
        start(6);
        succeed("ann", BIND);
        administer("remove_user: 'bob'");
        restart();
        assertThat(receivers("x")).containsExactly("a.copy");

        assertThat(affectedBy(change)).containsExactly("news a.copy # ann deleted");

        assertThat(receivers("x")).isEmpty();
        restart();
        assertThat(receivers("x")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "revoke { " + NEWS + " }",
                "remove_roles { user: 'ann' roles: 'news' }",
                "remove_role: 'news'",
                "disable_user: 'ann'",
                "remove_user: 'ann'"
            })
    void a_binding_outlasts_every_change_of_access_and_the_response_names_it_once(String change) {
        start(LogFormat.VERSION);
        succeed("ann", BIND);

        assertThat(affectedBy(change)).containsExactly("news a.copy # ann kept");

        assertThat(affectedBy("add_user { name: 'eve' }")).isEmpty();
        restart();
        assertThat(receivers("x")).containsExactly("a.copy");
    }

    @Test
    void users_who_lose_a_topic_cannot_read_its_queue_by_any_route_until_the_grant_returns() {
        startWithReaders();
        succeed("ann", "lease_grant { id: 1 ttl_ms: 100000 }");
        succeed("ann", CONSUME);

        administer("revoke { " + NEWS + " }");
        succeed("admin", SEND);

        assertThat(status("a.copy").getConsumers()).isZero();
        restart();
        for (String user : List.of("ann", "bob", "reader")) {
            assertThat(readRefusal(user, "a.copy")).contains("grants receive over news");
            assertThat(readRefusal(user, "a.copy.dead")).contains("grants receive over news");
            for (String command :
                    List.of(CONSUME, RECEIVE, "queue { define { name: 'a.copy' dead_letter_queue: 'a.out' } }")) {
                assertThat(refusal(user, command)).as(command).isEqualTo(ErrorCode.PERMISSION_DENIED);
            }
        }
        assertThat(readRefusal("admin", "a.copy")).isEmpty();
        succeed("admin", "queue { define { name: 'a.copy' dead_letter_queue: 'a.later' } }");
        assertThat(readRefusal("ann", "a.later")).isNotEmpty();
        assertThat(status("a.copy").getReady()).isEqualTo(1);

        administer("grant { " + NEWS + " }");

        succeed("reader", RECEIVE);
        assertThat(status("a.copy").getOut()).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"ann bob", "bob ann"})
    void withholding_does_not_depend_on_the_order_of_revocations(String order) {
        startWithReaders();

        for (String user : order.split(" ", -1)) {
            administer("remove_roles { user: '" + user + "' roles: 'news' }");
        }

        assertThat(readRefusal("ann", "a.copy")).isNotEmpty();
        assertThat(readRefusal("bob", "a.copy")).isNotEmpty();
    }

    @Test
    void a_removed_users_binding_is_withheld_until_a_permitted_user_repeats_it() {
        startWithReaders();
        assertThat(readRefusal("reader", "a.copy")).isEmpty();

        administer("remove_user: 'ann'");
        administer("add_user { name: 'ann' roles: 'a' }");

        restart();
        assertThat(readRefusal("ann", "a.copy")).contains("grants receive over news");
        assertThat(readRefusal("bob", "a.copy")).isEmpty();
        succeed("bob", "queue { bind { topic: 'news' queue: 'a.copy' pattern: 'other' } }");
        assertThat(readRefusal("reader", "a.copy")).isNotEmpty();
        succeed("bob", BIND);
        restart();
        assertThat(readRefusal("reader", "a.copy")).isEmpty();
    }

    @Test
    void withholding_ends_when_an_unbound_queue_has_been_consumed() {
        startWithReaders();
        administer("remove_roles { user: 'ann' roles: 'news' }");
        succeed("admin", SEND);
        succeed("ann", UNBIND);
        restart();
        succeed("bob", RECEIVE);
        assertThat(readRefusal("ann", "a.copy")).isNotEmpty();

        succeed("bob", "txn { success { settle { token: 4611686018427387905 kind: DONE } } }");
        succeed("admin", "txn { success { send { queue: 'a.copy' } } }");

        assertThat(readRefusal("ann", "a.copy")).isEmpty();
    }

    @Test
    void a_consumer_ends_when_its_queue_begins_to_get_withheld_dead_letters() {
        startWithReaders();
        succeed("ann", "queue { define { name: 'a.later' } }");
        succeed("ann", "lease_grant { id: 1 ttl_ms: 100000 }");
        succeed("ann", CONSUME.replace("a.copy", "a.later"));
        administer("revoke { " + NEWS + " }");

        succeed("admin", "queue { define { name: 'a.copy' dead_letter_queue: 'a.later' } }");

        assertThat(status("a.later").getConsumers()).isZero();
    }

    @Test
    void the_hash_covers_the_definition_of_a_topic() {
        assertThat(hashAfter("one", () -> succeed("admin", defineTopic("REFUSE"))))
                .isEqualTo(hashAfter("same", () -> succeed("admin", defineTopic("REFUSE"))))
                .isNotEqualTo(hashAfter("other", () -> succeed("admin", defineTopic("DISCARD"))));
    }

    @Test
    void the_hash_covers_the_end_of_a_withholding() {
        Function<String, Runnable> unbinding = topic -> () -> {
            administer("revoke { " + NEWS + " }");
            succeed("ann", UNBIND.replace("news", topic));
        };

        assertThat(hashAfter("ended", unbinding.apply("news")))
                .isNotEqualTo(hashAfter("kept", unbinding.apply("none")));
    }

    private long hashAfter(String directory, Runnable commands) {
        Path root = parent;
        parent = root.resolve(directory);
        assertThat(parent.toFile().mkdir()).isTrue();
        if (state != null) {
            state.close();
        }
        startWithReaders();
        parent = root;
        commands.run();
        return state.stateHash();
    }

    @Test
    void unbinding_does_not_reveal_withheld_messages_and_a_purge_frees_the_queue() {
        startWithReaders();
        administer("revoke { " + NEWS + " }");
        succeed("admin", SEND);

        succeed("ann", UNBIND);
        assertThat(readRefusal("ann", "a.copy")).contains("Restore the grant while the binding exists");

        succeed("ann", "queue { purge: 'a.copy' }");
        restart();
        assertThat(readRefusal("ann", "a.copy")).isEmpty();
    }

    @Test
    void enforcing_permissions_withholds_the_queue_of_a_user_who_never_had_the_topic() {
        startWithReaders();
        administer("mode: PERMISSIVE");
        succeed("reader", "queue { bind { topic: 'secret' queue: 'a.copy' } }");

        assertThat(affectedBy("mode: REQUIRED")).containsExactly("secret a.copy # reader kept");

        assertThat(readRefusal("reader", "a.copy")).contains("grants receive over secret");
    }

    @Test
    void a_revocation_withholds_no_queue_that_an_administrator_has_bound() {
        startWithReaders();
        succeed("admin", BIND);

        assertThat(affectedBy("revoke { " + NEWS + " }")).isEmpty();

        assertThat(readRefusal("ann", "a.copy")).isEmpty();
    }

    @Test
    void the_manager_of_a_topic_removes_any_binding_from_format_7_on() {
        start(6);
        succeed("ann", BIND);
        administer("grant { role: 'editor' grants { verb: MANAGE key: 'news' } }");
        administer("add_user { name: 'eve' roles: 'editor' }");
        assertThat(refusal("eve", UNBIND)).isEqualTo(ErrorCode.PERMISSION_DENIED);

        format = LogFormat.VERSION;
        succeed("eve", UNBIND);

        assertThat(receivers("x")).isEmpty();
    }

    @Test
    void a_topic_that_refuses_unrouted_messages_rejects_the_whole_transaction() {
        start(LogFormat.VERSION);
        assertThat(refusal("ann", defineTopic("REFUSE"))).isEqualTo(ErrorCode.PERMISSION_DENIED);
        succeed("admin", defineTopic("REFUSE"));
        succeed("ann", "queue { bind { topic: 'news' queue: 'a.copy' pattern: 'order' } }");
        restart();
        long revision = state.revision();

        Response response = apply(
                Caller.certificate("admin"),
                "txn { success { put { key: 'a/1' } } success { send { topic: 'news' } } }");

        assertThat(response.getError().getTopic()).isEqualTo("news");
        assertThat(state.revision()).isEqualTo(revision);
        assertThat(state.queues().discards()).isEmpty();
        succeed("admin", "txn { success { send { topic: 'news' routing_key: 'order' } } }");
    }

    @Test
    void a_message_that_requires_a_binding_is_refused_unless_the_topic_discards_on_purpose() {
        start(LogFormat.VERSION);
        String send = "txn { success { send { topic: 'news' require_binding: true } } }";
        assertThat(refusal("admin", send)).isEqualTo(ErrorCode.QUEUE_NOT_FOUND);
        succeed("admin", SEND);
        assertThat(state.queues().discards())
                .map(QueueQueries.Discards::isProblem)
                .containsExactly(true);

        succeed("admin", defineTopic("DISCARD"));

        succeed("admin", send);
        assertThat(state.queues().discards())
                .map(QueueQueries.Discards::isProblem)
                .containsExactly(false);
    }

    @Test
    void dropped_messages_are_counted_by_reason_and_for_a_bounded_number_of_topics() {
        start(LogFormat.VERSION);
        for (int i = 0; i <= DroppedMessages.TOPICS_MAX; i++) {
            succeed("admin", "txn { success { send { topic: 't" + i + "' } } }");
        }
        refusal("admin", "txn { success { send { topic: 'news' } } success { send { queue: 'none' } } }");
        succeed("ann", BIND);
        succeed("admin", SEND);
        succeed("ann", "queue { purge: 'a.copy' }");
        succeed("ann", "queue { define { name: 'a.copy' messages_max: 1 overflow: OLDEST_DELETED } }");
        succeed("admin", SEND);
        succeed("admin", SEND);
        succeed("ann", "queue { delete: 'a.copy' force: true }");

        assertThat(state.queues().discards()).hasSize(DroppedMessages.TOPICS_MAX);
        assertThat(List.of("unrouted", "purged", "evicted", "queue_deleted"))
                .map(state.queues().dropped()::get)
                .containsExactly(DroppedMessages.TOPICS_MAX + 1L, 1L, 1L, 1L);
    }

    @Test
    void an_administrators_pattern_outlasts_both_the_administrator_and_a_user_that_repeats_it() {
        start(6);
        String orders = "queue { bind { topic: 'news' queue: 'a.copy' pattern: 'order' } }";
        succeed("admin", orders);
        succeed("ann", orders);
        succeed("ann", BIND);
        restart();
        administer("add_user { name: 'root' roles: 'admin' }");

        administer("remove_user: 'admin'");
        administer("remove_user: 'ann'");

        assertThat(receivers("order")).containsExactly("a.copy");
        assertThat(receivers("other")).isEmpty();
    }

    @Test
    void below_format_7_a_binding_ends_when_its_user_is_removed_while_permissions_are_not_required() {
        start(6);
        succeed("ann", BIND);
        administer("mode: PERMISSIVE");

        administer("remove_user: 'ann'");
        administer("mode: REQUIRED");

        assertThat(receivers("x")).isEmpty();
    }

    @Test
    void a_binding_passes_to_the_user_that_made_it_last() {
        start(6);
        succeed("ann", BIND);
        succeed("bob", BIND);

        administer("remove_user: 'ann'");
        assertThat(receivers("x")).containsExactly("a.copy");
        administer("remove_user: 'bob'");
        assertThat(receivers("x")).isEmpty();
    }

    @Test
    void a_binding_of_format_4_stays_until_it_is_made_again() {
        start(4);
        succeed("ann", BIND);
        administer("disable_user: 'ann'");
        format = 6;
        administer("remove_user: 'ann'");
        assertThat(receivers("x")).containsExactly("a.copy");

        succeed("bob", BIND);
        administer("remove_user: 'bob'");

        assertThat(receivers("x")).isEmpty();
    }

    @Test
    void bindings_survive_a_restore_that_resets_all_users() {
        start(LogFormat.VERSION);
        succeed("ann", BIND);
        state.close();
        RestoredStateInit.make(
                parent.resolve("db"),
                parent.resolve("restored"),
                Requests.SMALL,
                10,
                "old",
                Set.of(RestoredStateInit.Option.RESET_ACCESS));
        state = ReplicatedState.open(parent.resolve("restored"), Requests.SMALL);

        administer("begin: true");

        assertThat(receivers("x")).containsExactly("a.copy");
        administer("grant { role: 'a' grants { verb: RECEIVE key: 'a.copy' } }");
        administer("add_user { name: 'reader' roles: 'a' }");
        assertThat(readRefusal("reader", "a.copy")).isEmpty();
    }

    @Test
    void a_writer_can_lift_a_protection_set_by_a_writer_but_not_by_an_administrator() {
        start(LogFormat.VERSION);
        succeed("ann", PROTECT);
        restart();
        succeed("bob", LIFT);

        succeed("ann", PROTECT);
        succeed("admin", PROTECT);
        succeed("ann", PROTECT);
        restart();

        assertThat(refusal("ann", LIFT)).isEqualTo(ErrorCode.PERMISSION_DENIED);
        assertThat(refusal("ann", "put { key: 'a/1' }")).isEqualTo(ErrorCode.FENCE_REQUIRED);
        succeed("admin", LIFT);
    }

    @Test
    void a_token_beyond_the_newest_revision_is_refused_and_does_not_exclude_the_holder() {
        start(LogFormat.VERSION);
        succeed("bob", "lease_grant { id: 9 ttl_ms: 60000 }");
        succeed("bob", "put { key: 'a/lock/9' lease: 9 }");
        succeed("admin", PROTECT);

        assertThat(refusal("ann", fencedPut(state.revision() + 1))).isEqualTo(ErrorCode.FENCE_REQUIRED);

        succeed("bob", fencedPut(state.revision()));
    }

    @Test
    void a_user_replaces_only_her_own_existing_password() {
        start(LogFormat.VERSION);

        succeed("ann", setPassword("ann"));

        assertThat(refusal("bob", setPassword("ann"))).isEqualTo(ErrorCode.PERMISSION_DENIED);
        assertThat(refusal("bob", setPassword("bob"))).isEqualTo(ErrorCode.PERMISSION_DENIED);
        assertThat(refusal("ann", "access { set_password { user: 'ann' } }")).isEqualTo(ErrorCode.PERMISSION_DENIED);
    }

    @Test
    void entries_of_format_4_keep_their_results() {
        start(4);
        succeed("admin", PROTECT);

        succeed("ann", fencedPut(1_000_000));
        succeed("ann", LIFT);
        assertThat(refusal("ann", setPassword("ann"))).isEqualTo(ErrorCode.PERMISSION_DENIED);
    }

    @Test
    void lists_show_what_the_caller_may_see_and_pages_count_only_that() {
        start(LogFormat.VERSION);
        administer("grant { role: 'observer' grants { verb: OBSERVE } }");
        administer("add_user { name: 'eve' roles: 'observer' }");
        for (String queue : List.of("0.other", "b.other")) {
            succeed("admin", "queue { define { name: '" + queue + "' } }");
            succeed("admin", "queue { bind { topic: 'news' queue: '" + queue + "' } }");
            succeed("admin", "queue { bind { topic: 'hidden' queue: '" + queue + "' } }");
        }
        succeed("ann", BIND);
        succeed("bob", "lease_grant { id: 1 ttl_ms: 1000 }");
        succeed("ann", "lease_grant { id: 2 ttl_ms: 1000 }");
        succeed("admin", "protect { key: 'a' range_end: 'b' }");
        succeed("admin", "protect { key: 'a' range_end: 'a/' }");
        succeed("admin", "protect { key: 'a/1' }");
        succeed("admin", "protect { key: 'a0' range_end: 'b' }");
        Caller ann = Caller.password("ann");
        Caller eve = Caller.certificate("eve");

        QueueListResponse queues =
                state.queues().list(QueueListRequest.newBuilder().setLimit(2).build(), ann, 0);
        assertThat(queues.getQueuesList())
                .map(queue -> queue.getSpec().getName())
                .containsExactly("a.copy", "a.copy.dead");
        assertThat(queues.getMore()).isFalse();
        assertThat(state.queues()
                        .topics(TopicListRequest.getDefaultInstance(), ann)
                        .getTopicsList())
                .map(topic -> topic.getName() + topic.getQueuesList())
                .containsExactly("news[a.copy]");
        assertThat(List.of("hidden", "none"))
                .map(topic -> TopicListRequest.newBuilder().setTopic(topic).build())
                .map(request -> state.queues().topics(request, ann).getUnbound())
                .containsExactly(false, true);
        assertThat(state.leases()
                        .list(LeaseListRequest.getDefaultInstance(), ann, 0)
                        .getLeasesList())
                .map(LeaseStatus::getId)
                .containsExactly(2L);
        assertThat(state.leases().protectedRanges(ann).getRangesList())
                .map(range -> range.getKey().toStringUtf8() + ".."
                        + range.getRangeEnd().toStringUtf8())
                .containsExactly("a..b", "a/1..");

        assertThat(state.queues()
                        .list(QueueListRequest.getDefaultInstance(), eve, 0)
                        .getQueuesList())
                .hasSize(6);
        assertThat(state.leases()
                        .list(LeaseListRequest.getDefaultInstance(), eve, 0)
                        .getLeasesList())
                .hasSize(2);
        assertThat(state.leases().protectedRanges(eve).getRangesList()).hasSize(4);
    }

    /** Ann has bound the queue. She, Bob and a user without a grant for the topic may read it. */
    private void startWithReaders() {
        start(LogFormat.VERSION);
        String grants = "grants { verb: RECEIVE key: 'a.' range_end: 'a/' }";
        administer("grant { role: 'a' " + grants + " }");
        administer("add_user { name: 'reader' roles: 'a' }");
        succeed("ann", BIND);
    }

    private static String defineTopic(String unrouted) {
        return "queue { define_topic { name: 'news' unrouted: " + unrouted + " } }";
    }

    private List<String> affectedBy(String change) {
        Response response = apply(Caller.member("n1"), "access { " + change + " }");
        assertThat(response.getAccess().getAccessRevision()).isPositive();
        return response.getAccess().getBindingsList().stream()
                .map(one -> String.join(
                        " ",
                        one.getTopic(),
                        one.getQueue(),
                        one.getPattern(),
                        one.getUser(),
                        one.getDeleted() ? "deleted" : "kept"))
                .toList();
    }

    private QueueStatus status(String queue) {
        return state.queues()
                .status(QueueStatusRequest.newBuilder().setQueue(queue).build(), 0)
                .orElseThrow()
                .getStatus();
    }

    /** Empty if the user may peek. */
    private String readRefusal(String user, String queue) {
        Request peek = Request.newBuilder()
                .setPeek(PeekRequest.newBuilder().setQueue(queue))
                .build();
        Error refusal = state.access().refusal(Caller.certificate(user), peek);
        return refusal == null ? "" : refusal.getMessage().replace("\"", "").replace("'", "");
    }

    private static String fencedPut(long token) {
        return "fences { token: " + token + " } put { key: 'a/1' }";
    }

    private static String setPassword(String user) {
        return "access { set_password { user: '" + user + "' " + password('2') + " } }";
    }

    private static String password(char fill) {
        String bytes = "'" + String.valueOf(fill).repeat(32) + "'";
        return "password { iterations: 4096 salt: " + bytes + " stored_key: " + bytes + " server_key: " + bytes + " }";
    }

    private List<String> receivers(String routingKey) {
        return state.queues().routes().queuesOf("news", routingKey);
    }

    private void restart() {
        state.close();
        state = ReplicatedState.open(parent.resolve("db"), Requests.SMALL);
    }

    private void administer(String change) {
        assertThat(apply(Caller.member("n1"), "access { " + change + " }")
                        .getError()
                        .getMessage())
                .isEmpty();
    }

    private void succeed(String user, String command) {
        assertThat(apply(Caller.certificate(user), command).getError().getMessage())
                .as(command)
                .isEmpty();
    }

    private ErrorCode refusal(String user, String command) {
        return apply(Caller.certificate(user), command).getError().getCode();
    }

    private Response apply(Caller caller, String text) {
        Command.Builder command =
                Command.newBuilder().setUser(state.access().permissions().idOf(caller));
        try {
            TextFormat.merge(text, command);
        } catch (TextFormat.ParseException e) {
            throw new AssertionError(text, e);
        }
        long index = state.applied().index() + 1;
        return Requests.parse(state.apply(
                        1,
                        index,
                        Requests.entry(command.build()).toBuilder()
                                .setFormat(format)
                                .build())
                .get(0));
    }

    @Test
    void a_user_needs_its_own_lease_for_a_queue_and_the_permission_for_a_dead_letter_queue_that_it_deletes() {
        start(LogFormat.VERSION);
        succeed("bob", "lease_grant { id: 5 ttl_ms: 60000 }");
        succeed("admin", "queue { define { name: 'a.copy' dead_letter_queue: 'audit' } }");

        assertThat(apply(Caller.certificate("ann"), "queue { define { name: 'a.pod' lease: 5 } }")
                        .getError()
                        .getCode())
                .isEqualTo(ErrorCode.LEASE_NOT_FOUND);
        assertThat(apply(Caller.certificate("ann"), "queue { delete: 'a.copy' with_dead_letter_queue: true }")
                        .getError()
                        .getMessage())
                .contains("manage over 'audit'");
    }
}
