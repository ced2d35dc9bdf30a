package io.ratiskv.server.apply;

import static io.ratiskv.server.apply.Requests.bytes;
import static io.ratiskv.server.apply.Requests.entry;
import static io.ratiskv.server.apply.Requests.put;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.TextFormat;
import io.ratiskv.protocol.Error;
import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.Request;
import io.ratiskv.protocol.Response;
import io.ratiskv.protocol.TakeRequest;
import io.ratiskv.protocol.TakeResponse;
import io.ratiskv.server.access.Caller;
import io.ratiskv.server.access.Permissions;
import io.ratiskv.server.command.Command;
import io.ratiskv.server.command.CommandBatch;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What users may do, decided where entries are applied. */
class AccessStateTest {
    @TempDir
    Path parent;

    private ReplicatedState state;
    private long index;

    /** A cluster that begins with certificates; ann may read and write everything below a. */
    @BeforeEach
    void open() {
        state = ReplicatedState.open(parent.resolve("db"), Requests.SMALL);
        administer("begin: true");
        administer(
                "grant { role: 'a' grants { verb: READ key: 'a/' range_end: 'a0' } grants { verb: WRITE key: 'a/' range_end: 'a0' } }");
        administer("add_user { name: 'ann' roles: 'a' }");
    }

    @AfterEach
    void close() {
        state.close();
    }

    @Test
    void a_retry_returns_the_first_response_after_its_user_lost_the_write_permission() {
        long ann = id("ann");
        apply(as(ann, Requests.open("client", 1)));
        Command write = as(ann, Requests.as(1, 1, 1, 1, put("a/1", "x")));
        Response first = apply(write);
        administer("remove_roles { user: 'ann' roles: 'a' }");

        assertThat(apply(write)).isEqualTo(first);
        assertThat(first.getPut().getRevision()).isPositive();

        // What the leader sees to be forbidden comes without its body.
        Command again = write.toBuilder()
                .setDenied(Error.newBuilder().setCode(ErrorCode.PERMISSION_DENIED))
                .build();
        assertThat(apply(again)).isEqualTo(first);
        assertThat(error(as(ann, Requests.as(1, 1, 2, 1, put("a/1", "y")))).getCode())
                .isEqualTo(ErrorCode.PERMISSION_DENIED);
    }

    @Test
    void a_retry_of_a_denied_write_is_denied_again_after_the_permission_is_granted() {
        long ann = id("ann");
        apply(as(ann, Requests.open("client", 1)));
        Command write = as(ann, Requests.as(1, 1, 1, 1, put("b", "x")));
        Response denied = apply(write);
        administer("grant { role: 'a' grants { verb: WRITE key: 'b' } }");

        assertThat(denied.getError().getCode()).isEqualTo(ErrorCode.PERMISSION_DENIED);
        assertThat(apply(write)).isEqualTo(denied);
        assertThat(apply(as(ann, Requests.as(1, 1, 2, 1, put("b", "x")))).hasPut())
                .isTrue();
    }

    @Test
    void a_range_that_is_only_partly_granted_is_refused_whole_and_the_first_key_is_named() {
        apply(as(Permissions.MEMBER, put("a/1", "x")));
        Error refusal = error(command(id("ann"), "delete_range { key: 'a/' range_end: 'b' }"));

        assertThat(refusal.getCode()).isEqualTo(ErrorCode.PERMISSION_DENIED);
        assertThat(refusal.getField()).isEqualTo("write");
        assertThat(refusal.getKey()).isEqualTo(bytes("a0"));
        assertThat(refusal.getMessage()).isEqualTo("no role of user ann grants write over 'a0'");
        assertThat(state.figures().keysEstimate()).isEqualTo(1);
    }

    @Test
    void ranges_of_several_roles_add_up() {
        administer("grant { role: 'b' grants { verb: WRITE key: 'a0' range_end: 'c' } }");
        administer("add_roles { user: 'ann' roles: 'b' }");

        assertThat(apply(command(id("ann"), "delete_range { key: 'a/' range_end: 'c' }"))
                        .hasError())
                .isFalse();
    }

    @Test
    void a_role_change_takes_effect_for_the_next_command_of_the_same_entry() {
        long ann = id("ann");
        List<Response> answers = state
                .apply(
                        1,
                        index++,
                        entry(
                                as(ann, put("a/1", "x")),
                                access("remove_roles { user: 'ann' roles: 'a' }"),
                                as(ann, put("a/1", "y")),
                                access("add_roles { user: 'ann' roles: 'a' }"),
                                as(ann, put("a/1", "z"))))
                .stream()
                .map(Requests::parse)
                .toList();

        assertThat(answers).extracting(Response::hasError).containsExactly(false, false, true, false, false);
    }

    @Test
    void the_last_administrator_cannot_be_removed_disabled_or_demoted() {
        for (String change : List.of(
                "remove_user: 'admin'",
                "disable_user: 'admin'",
                "remove_roles { user: 'admin' roles: 'admin' }",
                "remove_role: 'admin'",
                "revoke { role: 'admin' grants { verb: ADMIN } }")) {
            Error refusal = error(access(change));
            assertThat(refusal.getCode()).as(change).isEqualTo(ErrorCode.ACCESS_REFUSED);
            assertThat(refusal.getField()).as(change).isEqualTo("last-admin");
        }
        administer("add_roles { user: 'ann' roles: 'admin' }");
        administer("remove_user: 'admin'");
        assertThat(apply(command(id("ann"), "access { remove_role: 'a' }")).hasAccess())
                .isTrue();
    }

    @Test
    void a_user_with_the_name_of_a_removed_user_is_a_different_user() {
        long before = id("ann");
        administer("remove_user: 'ann'");
        assertThat(error(as(before, put("a/1", "x"))).getCode()).isEqualTo(ErrorCode.PERMISSION_DENIED);
        administer("add_user { name: 'ann' roles: 'a' }");

        assertThat(id("ann")).isGreaterThan(before);
        assertThat(error(as(before, put("a/1", "x"))).getCode()).isEqualTo(ErrorCode.PERMISSION_DENIED);
        assertThat(apply(as(id("ann"), put("a/1", "x"))).hasPut()).isTrue();
    }

    @Test
    void only_the_owner_or_an_administrator_can_use_a_lease() {
        administer("add_user { name: 'bob' roles: 'a' }");
        apply(command(id("ann"), "lease_grant { id: 5 ttl_ms: 1000 }"));
        long bob = id("bob");

        assertThat(apply(command(bob, "lease_keep_alive { ids: 5 }"))
                        .getLeaseKeepAlive()
                        .getTtlMs(0))
                .isZero();
        assertThat(error(command(bob, "lease_revoke { id: 5 }")).getCode()).isEqualTo(ErrorCode.LEASE_NOT_FOUND);
        assertThat(error(command(bob, "put { key: 'a/1' lease: 5 }")).getCode()).isEqualTo(ErrorCode.LEASE_NOT_FOUND);
        assertThat(apply(command(id("ann"), "put { key: 'a/1' lease: 5 }")).hasPut())
                .isTrue();
        assertThat(apply(command(id("admin"), "lease_revoke { id: 5 }"))
                        .getLeaseRevoke()
                        .getDeleted())
                .isOne();
    }

    @Test
    void leases_and_sessions_created_before_users_existed_pass_to_their_first_user() {
        administer("mode: PERMISSIVE");
        apply(Requests.open("client", 1));
        apply(command(0, "lease_grant { id: 5 ttl_ms: 1000 }"));
        administer("add_user { name: 'bob' roles: 'a' }");
        long ann = id("ann");
        long bob = id("bob");

        assertThat(apply(command(ann, "lease_keep_alive { ids: 5 }"))
                        .getLeaseKeepAlive()
                        .getTtlMs(0))
                .isEqualTo(1000);
        assertThat(apply(as(ann, Requests.as(1, 1, 3, 1, put("a/1", "w")))).hasPut())
                .isTrue();
        administer("mode: REQUIRED");
        assertThat(apply(command(bob, "lease_keep_alive { ids: 5 }"))
                        .getLeaseKeepAlive()
                        .getTtlMs(0))
                .isZero();
        assertThat(apply(as(ann, Requests.as(1, 1, 1, 1, put("a/1", "x")))).hasPut())
                .isTrue();
        assertThat(error(as(bob, Requests.as(1, 1, 2, 1, put("a/1", "y")))).getCode())
                .isEqualTo(ErrorCode.SESSION_NOT_FOUND);
    }

    @Test
    void users_cannot_use_ownerless_sessions_and_leases_once_permissions_are_required() {
        administer("mode: PERMISSIVE");
        apply(Requests.open("client", 1));
        Command write = Requests.as(1, 1, 1, 1, put("secret", "x"));
        apply(write);
        apply(command(0, "lease_grant { id: 5 ttl_ms: 1000 }"));
        administer("mode: REQUIRED");

        assertThat(refusal("ann", "resolve { session_id: 1 sequence: 1 }")).isEqualTo(ErrorCode.SESSION_NOT_FOUND);
        assertThat(refusal("admin", "resolve { session_id: 1 sequence: 1 }")).isNull();
        assertThat(error(as(id("ann"), write)).getCode()).isEqualTo(ErrorCode.SESSION_NOT_FOUND);
        assertThat(error(command(id("ann"), "lease_revoke { id: 5 }")).getCode())
                .isEqualTo(ErrorCode.LEASE_NOT_FOUND);
        assertThat(apply(as(id("ann"), Requests.open("client", 1)))
                        .getOpenSession()
                        .getSessionId())
                .isEqualTo(2);
    }

    @Test
    void a_time_to_live_request_reports_a_lease_of_another_user_as_not_found() {
        apply(command(Permissions.MEMBER, "lease_grant { id: 5 ttl_ms: 1000 }"));
        apply(command(Permissions.MEMBER, "put { key: 'salaries/eve' lease: 5 }"));

        assertThat(refusal("ann", "lease_time_to_live { id: 5 keys: true }")).isEqualTo(ErrorCode.LEASE_NOT_FOUND);
        assertThat(refusal("ann", "lease_time_to_live { id: 6 keys: true }")).isEqualTo(ErrorCode.LEASE_NOT_FOUND);
        assertThat(refusal("admin", "lease_time_to_live { id: 5 keys: true }")).isNull();
    }

    @Test
    void a_put_with_ignore_lease_keeps_the_key_attached_to_a_lease_of_another_user() {
        apply(command(Permissions.MEMBER, "lease_grant { id: 5 ttl_ms: 1000 }"));
        apply(command(Permissions.MEMBER, "put { key: 'a/1' lease: 5 }"));

        assertThat(apply(command(id("ann"), "put { key: 'a/1' value: 'x' ignore_lease: true }"))
                        .hasPut())
                .isTrue();
        assertThat(apply(command(Permissions.MEMBER, "lease_revoke { id: 5 }"))
                        .getLeaseRevoke()
                        .getDeleted())
                .isOne();
    }

    @Test
    void a_state_with_a_session_and_no_keys_is_not_empty() {
        try (ReplicatedState other = ReplicatedState.open(parent.resolve("other"), Requests.SMALL)) {
            assertThat(other.isEmpty()).isTrue();
            other.apply(1, 0, entry(Requests.open("worker", 1)));
            assertThat(other.isEmpty()).isFalse();
        }
    }

    @Test
    void clients_of_different_users_may_have_the_same_name() {
        administer("add_user { name: 'bob' roles: 'a' }");
        Response anns = apply(as(id("ann"), Requests.open("client", 1)));
        Response bobs = apply(as(id("bob"), Requests.open("client", 2)));

        assertThat(bobs.getOpenSession().getSessionId())
                .isNotEqualTo(anns.getOpenSession().getSessionId());
        assertThat(apply(as(id("ann"), Requests.open("client", 1)))).isEqualTo(anns);
        assertThat(error(command(id("bob"), "close_session { session_id: 1 incarnation: 1 }"))
                        .getCode())
                .isEqualTo(ErrorCode.SESSION_NOT_FOUND);
    }

    @Test
    void the_status_of_a_queue_requires_permission_to_manage_it_or_receive_from_it() {
        administer(
                "grant { role: 'a' grants { verb: MANAGE key: 'm' } grants { verb: RECEIVE key: 'r' } grants { verb: SEND key: 's' } }");

        assertThat(refusal("ann", "queue_status { queue: 'm' }")).isNull();
        assertThat(refusal("ann", "queue_status { queue: 'r' }")).isNull();
        assertThat(refusal("ann", "queue_status { queue: 's' }")).isEqualTo(ErrorCode.PERMISSION_DENIED);
        assertThat(refusal("ann", "hash {}")).isEqualTo(ErrorCode.PERMISSION_DENIED);
    }

    @Test
    void a_consumer_ends_when_its_user_may_no_longer_receive_and_others_get_its_messages() {
        administer("grant { role: 'q' grants { verb: RECEIVE key: 'q' } }");
        administer("add_roles { user: 'ann' roles: 'q' }");
        apply(command(Permissions.MEMBER, "queue { define { name: 'q' } }"));
        apply(command(Permissions.MEMBER, "txn { success { send { queue: 'q' body: 'x' } } }"));
        apply(command(id("ann"), "lease_grant { id: 5 ttl_ms: 1000 }"));
        apply(command(id("ann"), "consumer { id: 9 queue: 'q' lease: 5 prefetch: 1 }"));
        assertThat(take(9).getMessagesCount()).isOne();

        administer("remove_roles { user: 'ann' roles: 'q' }");

        assertThat(take(9).getUnknown()).isTrue();
        apply(command(Permissions.MEMBER, "lease_grant { id: 6 ttl_ms: 1000 }"));
        apply(command(Permissions.MEMBER, "consumer { id: 10 queue: 'q' lease: 6 prefetch: 1 }"));
        assertThat(take(10).getMessages(0).getFailures()).isZero();
    }

    @Test
    void permissive_mode_allows_any_write_but_only_administrators_can_change_the_mode() {
        administer("mode: PERMISSIVE");

        assertThat(apply(put("b", "x")).hasPut()).isTrue();
        assertThat(apply(as(id("ann"), put("b", "x"))).hasPut()).isTrue();
        assertThat(error(command(0, "access { mode: REQUIRED }")).getCode()).isEqualTo(ErrorCode.PERMISSION_DENIED);
        assertThat(error(command(id("ann"), "access { mode: REQUIRED }")).getField())
                .isEqualTo("admin");
        assertThat(apply(command(id("admin"), "access { mode: REQUIRED }")).hasAccess())
                .isTrue();
    }

    @Test
    void a_copy_and_a_restarted_member_have_the_same_state_and_continue_identically() {
        apply(command(id("ann"), "lease_grant { id: 5 ttl_ms: 100000 }"));
        apply(as(id("ann"), Requests.open("client", 1)));
        administer("revoke_certificate { fingerprint: '01234567890123456789012345678901' }");
        administer("add_user { name: 'bob' }");
        administer("remove_user: 'bob'");
        state.checkpoint(parent.resolve("copy"));
        CommandBatch next = entry(
                as(id("ann"), put("a/1", "x")),
                as(id("ann"), put("b", "x")),
                command(id("admin"), "lease_keep_alive { ids: 5 }"),
                command(id("ann"), "lease_revoke { id: 5 }"),
                as(id("ann"), Requests.open("client", 1)),
                access("add_user { name: 'bob' roles: 'a' }"));
        try (ReplicatedState copy = ReplicatedState.open(parent.resolve("copy"), Requests.SMALL)) {
            state.close();
            state = ReplicatedState.open(parent.resolve("db"), Requests.SMALL);
            List<String> answers = texts(state, next);

            assertThat(texts(copy, next)).isEqualTo(answers);
            assertThat(copy.stateHash()).isEqualTo(state.stateHash());
            assertThat(copy.access()
                            .permissions()
                            .isRevoked(bytes("01234567890123456789012345678901").toByteArray()))
                    .isTrue();
            assertThat(copy.access().permissions().idOf(Caller.password("bob"))).isEqualTo(id("bob"));
        }
    }

    @Test
    void a_restored_cluster_has_the_users_of_the_backup_unless_they_are_not_wanted() {
        long ann = id("ann");
        state.checkpoint(parent.resolve("one"));
        state.checkpoint(parent.resolve("other"));
        RestoredStateInit.make(parent.resolve("one"), parent.resolve("with"), Requests.SMALL, 10);
        RestoredStateInit.make(
                parent.resolve("other"),
                parent.resolve("without"),
                Requests.SMALL,
                10,
                "old",
                Set.of(RestoredStateInit.Option.RESET_ACCESS));
        try (ReplicatedState with = ReplicatedState.open(parent.resolve("with"), Requests.SMALL);
                ReplicatedState without = ReplicatedState.open(parent.resolve("without"), Requests.SMALL)) {
            assertThat(with.access().permissions().idOf(Caller.certificate("ann")))
                    .isEqualTo(ann);
            assertThat(without.access().permissions().areRequired()).isFalse();
            assertThat(without.access().permissions().areUsed()).isFalse();
            without.apply(1, 1, entry(access("add_user { name: 'ann' }")));
            assertThat(without.access().permissions().idOf(Caller.certificate("ann")))
                    .as("leases may still name the old one")
                    .isGreaterThan(ann);
        }
    }

    @Test
    void two_members_whose_users_differ_have_different_hashes() {
        long before = state.stateHash();
        try (ReplicatedState other = ReplicatedState.open(parent.resolve("other"), Requests.SMALL)) {
            other.apply(1, 0, entry(access("begin: true")));
            other.apply(1, 1, entry(access("grant { role: 'a' grants { verb: READ key: 'a/' range_end: 'a0' } }")));
            other.apply(1, 2, entry(access("add_user { name: 'ann' roles: 'a' }")));
            assertThat(other.stateHash()).isNotEqualTo(before);
        }
    }

    @Test
    void a_user_with_more_than_32_roles_is_refused_with_the_limit() {
        for (int i = 0; i < 33; i++) {
            administer("grant { role: 'r" + i + "' grants { verb: OBSERVE } }");
        }
        StringBuilder roles = new StringBuilder();
        for (int i = 0; i < 33; i++) {
            roles.append(" roles: 'r").append(i).append('\'');
        }
        Error refusal = error(access("add_user { name: 'bob'" + roles + " }"));

        assertThat(refusal.getField()).isEqualTo("too-many");
        assertThat(refusal.getLimit()).isEqualTo(32);
        assertThat(state.access().permissions().user("bob")).isNull();
    }

    // ---- helpers ----------------------------------------------------------------------------------------------

    private TakeResponse take(long consumer) {
        return state.queues()
                .take(TakeRequest.newBuilder().setConsumer(consumer).build());
    }

    /** Of what is no write; null: there is none. */
    private @Nullable ErrorCode refusal(String user, String request) {
        try {
            Error refusal = state.access().refusal(Caller.certificate(user), TextFormat.parse(request, Request.class));
            return refusal == null ? null : refusal.getCode();
        } catch (TextFormat.ParseException e) {
            throw new AssertionError(request, e);
        }
    }

    private long id(String user) {
        return state.access().permissions().idOf(Caller.certificate(user));
    }

    private void administer(String change) {
        Response answer = apply(access(change));
        assertThat(answer.hasAccess()).as("%s: %s", change, answer).isTrue();
    }

    private static Command access(String change) {
        return command(Permissions.MEMBER, "access { " + change + " }");
    }

    private static Command command(long user, String text) {
        try {
            return as(user, TextFormat.parse(text, Command.class));
        } catch (TextFormat.ParseException e) {
            throw new AssertionError(text, e);
        }
    }

    private static Command as(long user, Command command) {
        return command.toBuilder().setUser(user).build();
    }

    private Response apply(Command command) {
        return Requests.parse(state.apply(1, index++, entry(command)).get(0));
    }

    private Error error(Command command) {
        Response answer = apply(command);
        assertThat(answer.hasError()).as("%s: %s", command, answer).isTrue();
        return answer.getError();
    }

    private List<String> texts(ReplicatedState where, CommandBatch batch) {
        return where.apply(1, where.applied().index() + 1, batch).stream()
                .map(answer -> Requests.parse(answer).toString())
                .toList();
    }
}
