package io.ratiskv.server.apply;

import static io.ratiskv.server.apply.ExpiringKeys.KEYS_PER_EMPTY_ENTRY;
import static io.ratiskv.server.apply.ExpiringKeys.KEYS_PER_ENTRY;
import static io.ratiskv.server.apply.Requests.bytes;
import static io.ratiskv.server.apply.Requests.put;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.TextFormat;
import io.ratiskv.protocol.Error;
import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.Response;
import io.ratiskv.server.command.ClockOffset;
import io.ratiskv.server.command.Command;
import io.ratiskv.server.command.CommandBatch;
import io.ratiskv.server.command.LogFormat;
import io.ratiskv.server.command.RangeMessages;
import io.ratiskv.server.lease.LeaseTable;
import io.ratiskv.server.mvcc.ChangeQuery;
import io.ratiskv.server.mvcc.HistoryPosition;
import io.ratiskv.server.mvcc.KeyEvent;
import io.ratiskv.server.mvcc.KeyVersion;
import io.ratiskv.server.mvcc.ReadView;
import io.ratiskv.server.storage.Family;
import io.ratiskv.server.storage.StoreBatch;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What the model of {@link StatePropertiesTest} lacks: bounds of work, wall clocks, restores and queues. */
class AddAndExpiryTest {
    private static final long WALL = 1_800_000_000_000L;

    private final StateReplica replica = new StateReplica(Requests.SMALL, queues -> {});
    private long nowMillis;
    private long wallAheadMillis = WALL;
    private int format = LogFormat.VERSION;
    private @Nullable ClockOffset offset;

    @AfterEach
    void close() {
        replica.close();
    }

    @Test
    void a_passed_bound_rejects_the_whole_commit_with_its_message() {
        apply(command("queue { define { name: 'orders' } }"), put("stock", "1"));
        Command take = command("commit { writes { send { queue: 'orders' body: 'x' } }"
                + " writes { add { key: 'taken' delta: 1 } } writes { add { key: 'stock' delta: -1 min: 0 } } }");

        List<Response> answers = apply(take, take);

        assertThat(answers.get(0).hasCommit()).isTrue();
        assertThat(answers.get(1).getError().getCode()).isEqualTo(ErrorCode.OUT_OF_BOUNDS);
        assertThat(answers.get(1).getError().getKey()).isEqualTo(bytes("stock"));
        assertThat(replica.state.queuedMessages()).isEqualTo(1);
        assertThat(get("taken").orElseThrow().value()).asString(UTF_8).isEqualTo("1");
    }

    @Test
    void only_ascii_decimals_of_64_bits_are_numbers() {
        Command add = command("txn { success { add { key: 'n' delta: 1 } } }");
        for (String value : List.of("", " 1", "1.0", "1e3", "-", "\u0661", "9223372036854775808")) {
            assertThat(apply(put("n", value), add).get(1).getError().getCode())
                    .as(value)
                    .isEqualTo(ErrorCode.NOT_A_NUMBER);
        }
        assertThat(apply(put("n", "9223372036854775807"), add).get(1).getError().getCode())
                .isEqualTo(ErrorCode.OVERFLOW);
        assertThat(apply(put("n", "+007"), add)
                        .get(1)
                        .getTxn()
                        .getResults(0)
                        .getAdd()
                        .getValue())
                .isEqualTo(8);
    }

    @Test
    void invalid_times_to_live_and_bounds_are_refused() {
        List<Response> answers = apply(
                command("put { key: 'a' ttl_ms: -1 }"),
                command("put { key: 'a' ttl_ms: 315360000001 }"),
                command("put { key: 'a' ttl_ms: 1 lease: 7 }"),
                command("put { key: 'a' ttl_ms: 1 ignore_lease: true }"),
                command("commit { writes { add { key: 'a' ttl_ms: 315360000001 } } }"),
                command("txn { success { add { key: 'a' min: 1 max: 0 } } }"));

        assertThat(answers)
                .extracting(answer -> answer.getError().getField())
                .containsExactly(
                        "put.ttl_ms",
                        "put.ttl_ms",
                        "put.ttl_ms",
                        "put.ttl_ms",
                        "commit.writes[0].add.ttl_ms",
                        "txn.success[0].add.min");
    }

    @Test
    void history_tells_an_expiry_from_a_delete_and_keeps_the_time_of_expiry() {
        apply(expiring("a", 1_000), expiring("b", 1_000));
        long written = replica.state.revision();
        nowMillis = 999;
        apply(command("delete_range { key: 'a' }"));
        assertThat(replica.state.nextLeaseDeadlineMillis()).isEqualTo(1_000);
        nowMillis = 1_000;
        apply();
        assertThat(replica.state.nextLeaseDeadlineMillis()).isEqualTo(LeaseTable.NEVER);
        apply(put("b", "again"));
        replica.reload();

        ChangeQuery deletions =
                new ChangeQuery(RangeMessages.interval(bytes("a"), bytes("z")), false, true, true, false);
        List<KeyEvent> events = replica.state
                .changes()
                .read(deletions, HistoryPosition.after(written), Long.MAX_VALUE, 1 << 20)
                .events();

        assertThat(events).extracting(event -> event.state().isExpired()).containsExactly(false, true);
        assertThat(events)
                .extracting(event -> Objects.requireNonNull(event.previous()).expiresAtMillis())
                .containsOnly(WALL + 1_000);
    }

    @Test
    void keys_that_are_due_together_expire_in_bounded_steps_and_do_not_delay_a_lease() {
        int keys = 2 * KEYS_PER_ENTRY + KEYS_PER_EMPTY_ENTRY + 2;
        apply(many("k", keys, 1_000));
        apply(QueueRequests.grant(7, 2_000), command("put { key: 'lock' lease: 7 }"));
        nowMillis = 2_000;

        apply(put("other", "write"));

        assertThat(get("lock")).isEmpty();
        assertThat(expiringKeys()).isEqualTo(keys - KEYS_PER_ENTRY);
        assertThat(get("k999")).as("due, but not deleted yet").isPresent();
        assertThat(replica.state.nextLeaseDeadlineMillis()).isLessThanOrEqualTo(nowMillis);

        apply(put("k999", "again"));
        replica.reload();
        apply();
        assertThat(expiringKeys()).isEqualTo(1);
        apply();
        assertThat(expiringKeys()).isZero();
        assertThat(replica.state.figures().keysEstimate()).isEqualTo(2);
    }

    @Test
    void commands_do_not_find_the_due_keys_that_they_name() {
        apply(many("k", 3 * KEYS_PER_ENTRY, 1_000));
        nowMillis = 1_000;

        List<Response> answers = apply(
                command("delete_range { key: 'k999' }"),
                command("txn { success { range { key: 'k998' } } }"),
                command("put { key: 'k997' ignore_lease: true }"),
                command("commit { read_revision: %d reads { key: 'k996' } writes { put { key: 'a' } } }"
                        .formatted(replica.state.revision())));

        assertThat(answers.get(0).getDeleteRange().getDeleted()).isZero();
        assertThat(answers.get(1).getTxn().getResults(0).getRange().getKvsList())
                .isEmpty();
        assertThat(answers.get(2).getError().getCode()).isEqualTo(ErrorCode.KEY_NOT_FOUND);
        assertThat(answers.get(3).getError().getCode()).isEqualTo(ErrorCode.CONFLICT);
        replica.reload();
        apply();
        assertThat(expiringKeys()).isZero();
    }

    @Test
    void a_backlog_is_deleted_in_larger_steps_and_refuses_the_commands_that_find_it_in_a_range() {
        for (String prefix : List.of("a", "b", "c", "d", "e")) {
            apply(many(prefix, ExpiringKeys.KEYS_PER_LATE_ENTRY / 4, 1_000));
        }
        Command read = command("txn { success { range { key: 'e' range_end: 'f' count_only: true } } }");
        Command compare = command("txn { compare { key: 'e' range_end: 'f' result: GREATER } }");
        nowMillis = 1_001 + ExpiringKeys.OVERDUE_MILLIS;

        assertThat(apply(read, compare, command("txn { success { range { key: 'a' range_end: 'e' } } }")))
                .extracting(answer -> answer.getError().getCode())
                .containsExactly(ErrorCode.CONFLICT, ErrorCode.CONFLICT, ErrorCode.ERROR_UNSPECIFIED);
        assertThat(apply(read, compare)).allMatch(Response::hasTxn);
    }

    @Test
    void an_outage_counts_once_by_its_least_length_and_not_against_leases() {
        measure(0, 20, false);
        apply(expiring("short", 30_000), expiring("long", 100_000));
        apply(QueueRequests.grant(7, 2_000), command("put { key: 'lock' lease: 7 }"));
        replica.reload();

        measure(60_020, 70_000, true);
        apply(expiring("new", 40_020));
        replica.reload();
        apply();

        assertThat(get("short")).isEmpty();
        assertThat(get("lock")).isPresent();
        nowMillis = 39_999;
        apply();
        assertThat(get("long")).isPresent();
        nowMillis = 40_000;
        apply();
        assertThat(get("long")).isEmpty();
        assertThat(get("new")).isPresent();
    }

    @Test
    void clocks_that_are_stepped_without_an_outage_expire_nothing_then_or_later() {
        measure(0, 0, false);
        apply(expiring("a", 1_000));
        measure(3_600_000, 3_600_000, false);
        apply();
        measure(3_600_500, 3_600_500, true);
        apply();

        assertThat(get("a")).isPresent();
    }

    @Test
    void an_outage_does_not_count_against_a_key_that_was_written_before_its_measurement() {
        measure(0, 0, false);
        apply(expiring("a", 1_000));
        offset = null;
        apply(expiring("b", 1_000));
        replica.reload();
        measure(60_000, 60_000, true);
        apply();

        assertThat(get("b")).isPresent();
    }

    @Test
    void format_8_counts_no_outage() {
        format = 8;
        measure(0, 0, false);
        apply(expiring("a", 1_000));
        measure(60_000, 60_000, true);
        apply();

        assertThat(get("a")).isPresent();
    }

    @Test
    void on_format_8_only_a_windowed_add_restarts_an_overdue_key() {
        format = 8;
        Command windowed =
                command("txn { success { add { key: 'new' delta: 1 max: 2 ttl_ms: 2000 windowed: true } } }");
        Command plain = command("txn { success { add { key: 'old' delta: 1 ttl_ms: 2000 } } }");
        apply(many("k", 2 * KEYS_PER_ENTRY, 1_000));
        apply(windowed, windowed, plain);
        nowMillis = 2_000;

        assertThat(apply(windowed, plain))
                .extracting(answer -> answer.getTxn().getResults(0).getAdd().getValue())
                .containsExactly(1L, 2L);

        nowMillis = 3_999;
        apply(windowed);
        assertThat(expiringKeys()).isEqualTo(1);
        assertThat(get("new").orElseThrow().value()).asString(UTF_8).isEqualTo("2");
        nowMillis = 4_000;
        apply();
        assertThat(get("new")).isEmpty();
    }

    @Test
    void a_windowed_add_restarts_a_permanent_key_at_its_bound_but_not_a_leased_one() {
        Command add = command("txn { success { add { key: 'n' delta: 1 max: 5 ttl_ms: 100 windowed: true } } }");
        apply(put("n", "5"), add);
        assertThat(get("n").orElseThrow().value()).asString(UTF_8).isEqualTo("1");
        assertThat(get("n").orElseThrow().expiresAtMillis()).isEqualTo(WALL + 100);

        apply(QueueRequests.grant(7, 2_000), command("put { key: 'n' value: '5' lease: 7 }"), add);
        assertThat(get("n").orElseThrow().value()).asString(UTF_8).isEqualTo("5");
    }

    @Test
    void a_windowed_add_gives_a_permanent_key_an_expiry_and_keeps_a_lease() {
        String add = "txn { success { add { key: 'n' delta: 1 ttl_ms: 100 windowed: true } } }";
        apply(put("n", "3"), command(add));
        assertThat(get("n").orElseThrow().expiresAtMillis()).isEqualTo(WALL + 100);
        assertThat(get("n").orElseThrow().value()).asString(UTF_8).isEqualTo("4");

        apply(QueueRequests.grant(7, 2_000), command("put { key: 'n' value: '0' lease: 7 }"), command(add));
        assertThat(get("n").orElseThrow().lease()).isEqualTo(7);
        assertThat(expiringKeys()).isZero();
        assertThat(apply(command(add.replace("100", "0"))).get(0).getError().getField())
                .endsWith("add.ttl_ms");
    }

    @Test
    void expiry_keeps_up_with_entries_that_set_many_times_to_live() {
        for (int entry = 0; entry < 3; entry++, nowMillis += 100) {
            apply(many(entry + "/", 2 * KEYS_PER_ENTRY, 100));
        }

        assertThat(expiringKeys()).isEqualTo(2 * KEYS_PER_ENTRY);
    }

    @Test
    void an_entry_expires_few_large_values() {
        for (int i = 0; i < 6; i++) {
            Command.Builder large = expiring("k" + i, 100).toBuilder();
            large.getPutBuilder().setValue(bytes("v".repeat(1 << 20)));
            apply(large.build());
        }
        nowMillis = 100;

        apply();

        assertThat(expiringKeys()).isEqualTo(2);
    }

    @Test
    void a_step_of_the_wall_clock_expires_nothing() {
        apply(expiring("a", 1_000));
        wallAheadMillis += 3_600_000;

        apply();

        assertThat(get("a")).isPresent();
    }

    @Test
    void each_restore_counts_the_time_since_its_backup_once() {
        apply(expiring("short", 60_000), expiring("long", 300_000));
        nowMillis = 30_000;
        apply();
        for (int restore = 0; restore < 2; restore++) {
            replica.restoreFromBackup();
            wallAheadMillis += 100_000;
            apply();
            replica.reload();
            assertThat(get("short")).isEmpty();
        }
        apply(expiring("new", 70_020));

        nowMillis += 69_999;
        apply();
        assertThat(get("long")).isPresent();
        assertThat(replica.state.nextLeaseDeadlineMillis()).isEqualTo(nowMillis + 1);
        nowMillis++;
        apply();
        assertThat(get("long")).isEmpty();
        assertThat(get("new")).isPresent();
    }

    @Test
    void at_the_limit_only_further_expiring_keys_are_refused() {
        apply(expiring("a", 1_000));
        byte[] summary = Objects.requireNonNull(replica.state.store().get(Family.LEASES, new byte[] {'W'}));
        ByteBuffer.wrap(summary).putLong(ExpiringKeys.KEYS_MAX);
        StoreBatch batch = replica.state.store().newBatch();
        batch.put(Family.LEASES, new byte[] {'W'}, summary);
        replica.state.store().write(batch);
        replica.reload();

        List<Response> answers = apply(expiring("b", 1_000), expiring("a", 2_000), put("a", ""), expiring("b", 1_000));

        assertThat(answers)
                .extracting(Response::getError)
                .extracting(Error::getCode)
                .containsExactly(
                        ErrorCode.TOO_MANY_EXPIRING_KEYS,
                        ErrorCode.ERROR_UNSPECIFIED,
                        ErrorCode.ERROR_UNSPECIFIED,
                        ErrorCode.ERROR_UNSPECIFIED);
    }

    private long expiringKeys() {
        return replica.state.figures().expiringKeys();
    }

    private Optional<KeyVersion> get(String key) {
        try (ReadView view = replica.state.readAt(0)) {
            return Optional.ofNullable(view.get(key.getBytes(UTF_8)));
        }
    }

    private List<Response> apply(Command... commands) {
        CommandBatch.Builder entry = Requests.entry(nowMillis, List.of(commands)).toBuilder()
                .setFormat(format)
                .setWallTimeMs(wallAheadMillis + nowMillis);
        return replica.apply((offset == null ? entry : entry.setClockOffset(offset)).build());
    }

    private void measure(long minMillis, long maxMillis, boolean afterOutage) {
        offset = ClockOffset.newBuilder()
                .setMinMs(WALL + minMillis)
                .setMaxMs(WALL + maxMillis)
                .setAfterOutage(afterOutage)
                .build();
    }

    private static Command[] many(String prefix, int keys, long ttlMillis) {
        return IntStream.range(0, keys)
                .mapToObj(i -> expiring(prefix + (999 - i), ttlMillis))
                .toArray(Command[]::new);
    }

    private static Command expiring(String key, long ttlMillis) {
        return Command.newBuilder()
                .setPut(Requests.putRequest(key, "v").toBuilder().setTtlMs(ttlMillis))
                .build();
    }

    private static Command command(String text) {
        try {
            return TextFormat.parse(text, Command.class);
        } catch (TextFormat.ParseException e) {
            throw new AssertionError(text, e);
        }
    }
}
