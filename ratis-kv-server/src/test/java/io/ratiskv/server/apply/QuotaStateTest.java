package io.ratiskv.server.apply;

import static io.ratiskv.server.apply.Requests.entry;
import static io.ratiskv.server.apply.Requests.put;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.TextFormat;
import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.QuotaUsage;
import io.ratiskv.protocol.Response;
import io.ratiskv.server.access.Caller;
import io.ratiskv.server.access.Permissions;
import io.ratiskv.server.command.Command;
import io.ratiskv.server.command.LogFormat;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The usage of quotas, and the reserve of the replicated limits. Ann has the role a, Bob the role b. */
class QuotaStateTest {
    private static final long ANN = 3;
    private static final long BOB = 4;
    private static final Caller MEMBER = Caller.member("n1");
    private static final String BYTES_OF_A = "set_quota { holder: ROLE name: 'a' resource: BYTES limit: 1000000 }";

    @TempDir
    Path parent;

    private ReplicatedState state;
    private int format = LogFormat.VERSION;
    private long nowMillis;

    @BeforeEach
    void open() {
        state = ReplicatedState.open(parent.resolve("db"), Requests.SMALL);
        format = 4;
        access("begin: true");
        for (String verb : List.of("WRITE", "SEND", "RECEIVE", "MANAGE")) {
            access("grant { role: 'a' grants { verb: " + verb + " key: 'a' range_end: 'b' } }");
            access("grant { role: 'b' grants { verb: " + verb + " key: 'b' range_end: 'c' } }");
        }
        access("add_user { name: 'ann' roles: 'a' }");
        access("add_user { name: 'bob' roles: 'b' }");
        format = LogFormat.VERSION;
    }

    @AfterEach
    void close() {
        state.close();
    }

    @Test
    void existing_keys_are_counted_in_steps_while_they_change_and_across_reloads() {
        int keys = 2 * ByteCounter.STEP_KEYS_MAX + 500;
        many(ANN, keys, i -> put("a" + (1000 + i), "12345"));
        apply(BOB, put("b", "not in the range"));

        access(BYTES_OF_A);
        assertThat(state.nextLeaseDeadlineMillis())
                .as("asks the leader for entries")
                .isZero();
        // The first key has been counted by now, the last one has not.
        apply(ANN, put("a1000", "1234567"), put("a3499", "1"));
        assertThat(usage().getCounting()).isTrue();
        state = Reloads.of(state, Requests.SMALL);
        apply(ANN, command("delete_range { key: 'a2000' range_end: 'a3400' }"));
        apply(ANN);

        assertThat(usage().getCounting()).isFalse();
        assertThat(usage().getUsed()).isEqualTo((keys - 1400) * 10L + 2 - 4);
        assertThat(state.nextLeaseDeadlineMillis()).isPositive();
    }

    @Test
    void history_refused_writes_and_keys_of_expired_leases_do_not_count() {
        access(BYTES_OF_A);
        apply(ANN, put("a1", "first value"), put("a1", "v"), command("put { key: 'a2' value: 'v' lease: 9 }"));
        assertThat(usage().getUsed()).isEqualTo(3);

        apply(ANN, command("lease_grant { id: 9 ttl_ms: 5000 }"), command("put { key: 'a2' value: 'v' lease: 9 }"));
        assertThat(usage().getUsed()).isEqualTo(6);
        nowMillis += 60_000;
        apply(ANN);
        assertThat(usage().getUsed()).isEqualTo(3);
    }

    @Test
    void sums_count_until_they_expire() {
        Command add = command("txn { success { add { key: 'a1' delta: -100 ttl_ms: 1000 } } }");
        access(BYTES_OF_A);
        access("grant { role: 'a' grants { verb: READ key: 'a1' } }");
        assertThat(apply(ANN, add)).allMatch(Response::hasTxn);
        assertThat(usage().getUsed()).isEqualTo(6);
        nowMillis += 1_000 + ExpiringKeys.TICK_MILLIS;
        apply(ANN);
        assertThat(usage().getUsed()).isZero();
    }

    @Test
    void a_quota_follows_the_grants_of_its_role_and_ends_with_it() {
        apply(Permissions.MEMBER, put("a", "v"), put("x", "vv"));
        access(BYTES_OF_A);
        access("grant { role: 'a' grants { verb: WRITE key: 'x' } }");
        apply(ANN);
        assertThat(usage().getUsed()).isEqualTo(5);

        access("remove_role: 'a'");
        assertThat(state.quotas().visibleTo(MEMBER)).isEmpty();
        assertThat(apply(Permissions.MEMBER, command("access { " + BYTES_OF_A + " }")))
                .allMatch(answer -> answer.getError().getField().equals("not-found"));
    }

    @Test
    void messages_count_for_their_sender_from_log_format_5_on_until_they_are_gone() {
        Command send = command("commit { writes { send { queue: 'a' body: 'x' } } }");
        format = 4;
        apply(ANN, command("queue { define { name: 'a' } }"), send);
        format = LogFormat.VERSION;
        access("set_quota { holder: ROLE name: 'a' resource: MESSAGES limit: 10 }");
        access("add_roles { user: 'bob' roles: 'a' }");
        apply(ANN, send, send);
        apply(BOB, send);
        apply(Permissions.MEMBER, send);
        state = Reloads.of(state, Requests.SMALL);

        assertThat(state.queuedMessages()).isEqualTo(5);
        assertThat(usage().getUsed()).isEqualTo(3);
        assertThat(state.quotas().messagesSentBy(ANN)).isEqualTo(2);
        apply(ANN, command("queue { purge: 'a' }"));
        assertThat(usage().getUsed()).isZero();
    }

    @Test
    void a_user_sees_only_the_quotas_that_limit_it() {
        access(BYTES_OF_A);
        assertThat(state.quotas().visibleTo(Caller.certificate("ann"))).hasSize(1);
        assertThat(state.quotas().visibleTo(Caller.certificate("bob"))).isEmpty();
        assertThat(state.quotas().visibleTo(Caller.certificate("admin"))).hasSize(1);
    }

    @Test
    void a_restored_backup_keeps_quotas_and_their_usage_unless_access_is_reset() {
        access(BYTES_OF_A);
        apply(ANN, put("a", "value"));
        for (boolean reset : List.of(false, true)) {
            state.checkpoint(parent.resolve("backup" + reset));
            RestoredStateInit.make(
                    parent.resolve("backup" + reset),
                    parent.resolve("restored" + reset),
                    Requests.SMALL,
                    10,
                    "old",
                    reset ? Set.of(RestoredStateInit.Option.RESET_ACCESS) : Set.of());
            try (ReplicatedState restored = ReplicatedState.open(parent.resolve("restored" + reset), Requests.SMALL)) {
                assertThat(restored.quotas().visibleTo(MEMBER).stream().map(QuotaUsage::getUsed))
                        .isEqualTo(reset ? List.of() : List.of(6L));
            }
        }
    }

    @Test
    void one_user_gets_nine_tenths_of_the_protected_ranges_and_others_get_the_rest() {
        assertThat(many(ANN, 901, i -> command("protect { key: 'a" + i + "' }")))
                .extracting(answer -> answer.getError().getCode())
                .endsWith(ErrorCode.ERROR_UNSPECIFIED, ErrorCode.TOO_MANY_PROTECTED);
        assertThat(apply(ANN, command("protect { key: 'a0' }"))).allMatch(Response::hasProtect);
        assertThat(apply(BOB, command("protect { key: 'b' }"))).allMatch(Response::hasProtect);
        assertThat(apply(ANN, command("protect { key: 'a0' remove: true }"))).allMatch(Response::hasProtect);
    }

    @Test
    void entries_of_log_format_4_keep_no_reserve() {
        format = 4;
        assertThat(many(ANN, 901, i -> command("protect { key: 'a" + i + "' }")))
                .allMatch(Response::hasProtect);
    }

    @Test
    void one_user_gets_nine_tenths_of_the_queues_and_others_get_the_rest() {
        format = 7; // Its limits are reached sooner.
        // Each has a dead-letter queue.
        assertLastIsRefused(4_501, i -> command("queue { define { name: 'a" + i + "' } }"), "queues");
        assertThat(apply(ANN, command("queue { define { name: 'a0' failures_max: 2 } }")))
                .allMatch(Response::hasQueue);
        assertThat(apply(ANN, command("queue { define { name: 'a0' dead_letter_queue: 'another' } }")))
                .allMatch(Response::hasError);
        assertThat(apply(BOB, command("queue { define { name: 'b' } }"))).allMatch(Response::hasQueue);
    }

    @Test
    @Tag("extended")
    void one_user_gets_nine_tenths_of_the_topics_patterns_and_consumers() {
        format = 7;
        apply(ANN, command("queue { define { name: 'a' } }"), command("lease_grant { id: 1 ttl_ms: 60000 }"));
        apply(BOB, command("queue { define { name: 'b' } }"), command("lease_grant { id: 2 ttl_ms: 60000 }"));

        assertLastIsRefused(9_001, i -> bind("a" + i, "a", ""), "topics");
        assertLastIsRefused(9_001, i -> bind("a" + i % 9_000, "a", "p" + i), "patterns");
        assertLastIsRefused(
                9_001, i -> command("consumer { id: " + (i + 1) + " queue: 'a' lease: 1 prefetch: 1 }"), "consumers");

        assertThat(apply(BOB, bind("b", "b", "p"), command("consumer { id: 99999 queue: 'b' lease: 2 prefetch: 1 }")))
                .noneMatch(Response::hasError);
    }

    private void assertLastIsRefused(int count, IntFunction<Command> each, String what) {
        List<Response> answers = many(ANN, count, each);
        assertThat(answers.subList(0, count - 1)).noneMatch(Response::hasError);
        assertThat(answers.get(count - 1).getError().getMessage()).contains(what, "reserved for other users");
    }

    private static Command bind(String topic, String queue, String pattern) {
        return command("queue { bind { topic: '" + topic + "' queue: '" + queue + "' pattern: '" + pattern + "' } }");
    }

    private QuotaUsage usage() {
        return state.quotas().visibleTo(MEMBER).get(0);
    }

    private void access(String change) {
        assertThat(apply(Permissions.MEMBER, command("access { " + change + " }")))
                .allMatch(Response::hasAccess);
    }

    private List<Response> many(long user, int count, IntFunction<Command> each) {
        return apply(user, IntStream.range(0, count).mapToObj(each).toArray(Command[]::new));
    }

    private List<Response> apply(long user, Command... commands) {
        List<Command> own = List.of(commands).stream()
                .map(command -> command.toBuilder().setUser(user).build())
                .toList();
        return state
                .apply(
                        1,
                        state.applied().index() + 1,
                        entry(++nowMillis, own).toBuilder().setFormat(format).build())
                .stream()
                .map(Requests::parse)
                .toList();
    }

    private static Command command(String text) {
        try {
            return TextFormat.parse(text, Command.class);
        } catch (TextFormat.ParseException e) {
            throw new AssertionError(text, e);
        }
    }
}
