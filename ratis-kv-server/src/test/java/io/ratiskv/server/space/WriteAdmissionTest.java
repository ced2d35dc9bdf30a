package io.ratiskv.server.space;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.ratiskv.protocol.CloseSessionRequest;
import io.ratiskv.protocol.CommitRequest;
import io.ratiskv.protocol.CompactRequest;
import io.ratiskv.protocol.DeleteRangeRequest;
import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.LeaseGrantRequest;
import io.ratiskv.protocol.LeaseKeepAliveRequest;
import io.ratiskv.protocol.LeaseRevokeRequest;
import io.ratiskv.protocol.OpenSessionRequest;
import io.ratiskv.protocol.Operation;
import io.ratiskv.protocol.ProtectRequest;
import io.ratiskv.protocol.PutRequest;
import io.ratiskv.protocol.RangeRequest;
import io.ratiskv.protocol.SettleRequest;
import io.ratiskv.protocol.TxnRequest;
import io.ratiskv.server.command.Command;
import io.ratiskv.server.fakes.ManualClock;
import java.util.List;
import org.junit.jupiter.api.Test;

class WriteAdmissionTest {
    private static final long MIB = 1 << 20;
    private static final SpaceLimits DISK = new SpaceLimits(0, 128 * MIB, 64 * MIB);

    private static final long COMPACTION = 4 * MIB;

    private static final Operation PUT = Operation.newBuilder()
            .setPut(PutRequest.newBuilder().setKey(key("a")))
            .build();
    private static final Operation DELETE = Operation.newBuilder()
            .setDeleteRange(DeleteRangeRequest.newBuilder().setKey(key("a")))
            .build();
    private static final Operation READ = Operation.newBuilder()
            .setRange(RangeRequest.newBuilder().setKey(key("a")))
            .build();

    private static final List<Command> GROWING = List.of(
            Command.newBuilder().setPut(PUT.getPut()).build(),
            Command.newBuilder()
                    .setLeaseGrant(LeaseGrantRequest.newBuilder().setDetached(true))
                    .build(),
            txn(TxnRequest.newBuilder().addSuccess(DELETE).addFailure(PUT)),
            txn(TxnRequest.newBuilder()
                    .addSuccess(Operation.newBuilder()
                            .setTxn(TxnRequest.newBuilder().addSuccess(DELETE).addSuccess(PUT)))),
            Command.newBuilder()
                    .setCommit(CommitRequest.newBuilder().addWrites(DELETE).addWrites(PUT))
                    .build());

    private static final List<Command> FREEING = List.of(
            Command.newBuilder().setDeleteRange(DELETE.getDeleteRange()).build(),
            Command.newBuilder()
                    .setLeaseGrant(LeaseGrantRequest.getDefaultInstance())
                    .build(),
            Command.newBuilder().setProtect(ProtectRequest.getDefaultInstance()).build(),
            Command.newBuilder().setCompact(CompactRequest.getDefaultInstance()).build(),
            Command.newBuilder()
                    .setOpenSession(OpenSessionRequest.getDefaultInstance())
                    .build(),
            Command.newBuilder()
                    .setCloseSession(CloseSessionRequest.getDefaultInstance())
                    .build(),
            Command.newBuilder()
                    .setLeaseKeepAlive(LeaseKeepAliveRequest.getDefaultInstance())
                    .build(),
            Command.newBuilder()
                    .setLeaseRevoke(LeaseRevokeRequest.getDefaultInstance())
                    .build(),
            txn(TxnRequest.newBuilder().addSuccess(DELETE).addFailure(READ)),
            Command.newBuilder()
                    .setCommit(CommitRequest.newBuilder().addWrites(DELETE))
                    .build());

    private final GroupSpace group = new GroupSpace(new ManualClock());
    private long deleted = 1;
    private final WriteAdmission admission = new WriteAdmission(group, new OneQueue(), keys -> deleted);

    @Test
    void all_writes_are_admitted_when_space_is_plentiful() {
        look(500 * MIB);
        assertThat(GROWING)
                .allSatisfy(command -> assertThat(admission.refusal(command)).isEmpty());
        assertThat(FREEING)
                .allSatisfy(command -> assertThat(admission.refusal(command)).isEmpty());
    }

    @Test
    void at_the_quota_only_writes_that_can_grow_the_data_are_refused() {
        group.look("n1", Reports.used(900), List.of("n1"));
        admission.refill();
        assertThat(GROWING)
                .allSatisfy(command -> assertThat(admission.refusal(command))
                        .hasValueSatisfying(
                                refusal -> assertThat(refusal.field()).isEqualTo("storage.quota-bytes")));
        assertThat(FREEING)
                .allSatisfy(command -> assertThat(admission.refusal(command)).isEmpty());
    }

    @Test
    void on_a_full_or_critical_disk_only_writes_that_can_grow_the_data_are_refused() {
        for (long free : new long[] {100 * MIB, 40 * MIB}) {
            look(free);
            assertThat(GROWING)
                    .allSatisfy(
                            command -> assertThat(admission.refusal(command)).isPresent());
            assertThat(FREEING)
                    .allSatisfy(
                            command -> assertThat(admission.refusal(command)).isEmpty());
        }
    }

    @Test
    void deletes_on_a_full_disk_are_throttled_to_half_of_the_budget_per_space_check() {
        look(100 * MIB); // 64 MiB beyond the reserve and one compaction
        deleted = 10 * MIB;
        for (int i = 0; i < 3; i++) {
            assertThat(admission.refusal(delete())).isEmpty();
        }
        assertThat(admission.refusal(delete())).hasValueSatisfying(refusal -> {
            assertThat(refusal.code()).isEqualTo(ErrorCode.OUT_OF_SPACE);
            assertThat(refusal.retryAfterMs()).isPositive();
            assertThat(refusal.message()).contains("deletes are throttled");
        });
        look(100 * MIB);
        assertThat(admission.refusal(delete())).isEmpty();
    }

    @Test
    void a_delete_larger_than_the_budget_is_refused_with_advice_to_delete_fewer_keys() {
        look(100 * MIB);
        deleted = 33 * MIB;
        assertThat(admission.refusal(delete())).hasValueSatisfying(refusal -> {
            assertThat(refusal.message()).contains("33.0 MiB", "32.0 MiB", "fewer keys");
            assertThat(refusal.limit()).isEqualTo(32 * MIB);
            assertThat(refusal.actual()).isEqualTo(33 * MIB);
        });
    }

    @Test
    void the_first_small_delete_after_each_space_check_is_admitted_even_beyond_the_budget() {
        deleted = MIB;
        for (int look = 0; look < 3; look++) {
            look(35 * MIB);
            assertThat(admission.refusal(delete())).isEmpty();
            assertThat(admission.refusal(delete())).isPresent();
        }
    }

    @Test
    void at_a_followers_reserve_every_refusal_names_it_and_recommends_no_deletes() {
        group.received("n2", new SpacePolicy(DISK, COMPACTION).evaluate(new SpaceMeasurement(0, 0, 0, MIB, 500 * MIB)));
        group.look("n1", Reports.used(900), List.of("n1", "n2", "n3"));
        admission.refill();

        assertThat(List.of(delete(), GROWING.get(0)))
                .allSatisfy(command -> assertThat(
                                admission.refusal(command).orElseThrow().message())
                        .contains("the disk of member n2", "enlarge it", "'kvctl member remove n2'")
                        .doesNotContain("delete keys"));
    }

    @Test
    void a_delete_is_refused_if_only_the_reserve_for_the_log_is_free() {
        look(32 * MIB);
        assertThat(admission.refusal(delete()))
                .hasValueSatisfying(refusal -> assertThat(refusal.message()).contains("reserve for the log"));
        assertThat(admission.refusal(Command.newBuilder()
                        .setOpenSession(OpenSessionRequest.getDefaultInstance())
                        .build()))
                .isEmpty();
    }

    @Test
    void a_consumer_that_adds_data_stops_a_tenth_beyond_the_quota_and_one_that_frees_space_never_does() {
        SpacePolicy policy = new SpacePolicy(new SpaceLimits(100 * MIB, 0, 0), 0);
        group.look("n1", policy.evaluate(new SpaceMeasurement(109 * MIB, 0, 0, 0, 0)), List.of("n1"));
        assertThat(admission.refusal(consumes(100, 1_000))).isEmpty();

        group.look("n1", policy.evaluate(new SpaceMeasurement(110 * MIB, 0, 0, 0, 0)), List.of("n1"));
        assertThat(admission.refusal(consumes(100, 1_000)))
                .hasValueSatisfying(refusal -> assertThat(refusal.field()).isEqualTo("storage.quota-bytes"));
        assertThat(admission.refusal(consumes(1_000, 100))).isEmpty();
    }

    @Test
    void a_commit_that_finishes_no_message_leaves_half_of_the_overdraft_to_other_consumers() {
        Command sagaStep = txn(TxnRequest.newBuilder()
                .addSuccess(PUT)
                .addSuccess(settle(SettleRequest.newBuilder().setToken(1).setKind(SettleRequest.Kind.EXTEND))));
        SpacePolicy policy = new SpacePolicy(new SpaceLimits(100 * MIB, 0, 0), 0);
        group.look("n1", policy.evaluate(new SpaceMeasurement(104 * MIB, 0, 0, 0, 0)), List.of("n1"));
        assertThat(admission.refusal(sagaStep)).isEmpty();

        group.look("n1", policy.evaluate(new SpaceMeasurement(105 * MIB, 0, 0, 0, 0)), List.of("n1"));
        assertThat(admission.refusal(sagaStep)).isPresent();
        assertThat(admission.refusal(consumes(100, 1_000))).isEmpty();

        look(96 * MIB);
        assertThat(admission.refusal(sagaStep)).isEmpty();
        look(95 * MIB);
        assertThat(admission.refusal(sagaStep)).isPresent();
        assertThat(admission.refusal(consumes(100, 1_000))).isEmpty();
    }

    @Test
    void only_a_write_that_may_be_admitted_on_a_nearly_full_disk_needs_the_size_of_its_keys() {
        look(500 * MIB);
        assertThat(admission.readsStore(delete())).isFalse();

        look(100 * MIB);
        assertThat(GROWING).noneMatch(admission::readsStore);
        assertThat(List.of(delete(), consumes(100, 1_000), consumes(1_000, 100)))
                .allMatch(admission::readsStore);
        deleted = 1_000 * MIB;
        assertThat(admission.refusal(delete())).isPresent();
        assertThat(admission.refusalWithoutReading(delete())).isEmpty();
    }

    @Test
    void a_consumer_that_adds_data_never_uses_the_disk_space_that_a_compaction_needs() {
        look(100 * MIB, COMPACTION);
        assertThat(admittedOf(consumes(100, MIB))).as("a quarter of 64 MiB").isEqualTo(16);

        look(100 * MIB, 68 * MIB);
        assertThat(admittedOf(consumes(100, 1_000))).isZero();

        look(60 * MIB, COMPACTION);
        assertThat(admittedOf(consumes(100, 1_000))).as("on a critical disk").isZero();
    }

    @Test
    void a_consumer_that_frees_space_is_throttled_beside_deletes_and_leaves_the_reserve() {
        for (int look = 0; look < 2; look++) {
            look(35 * MIB);
            assertThat(admittedOf(consumes(MIB, MIB / 16))).isEqualTo(32);
            assertThat(admission.refusal(delete())).isEmpty();
        }

        look(32 * MIB);
        assertThat(admittedOf(consumes(MIB, 1))).isZero();
        assertThat(admission.refusal(txn(TxnRequest.newBuilder().addSuccess(settle(SettleRequest.newBuilder())))))
                .as("a plain acknowledgement")
                .isEmpty();
    }

    @Test
    void the_failure_reasons_of_a_consumer_do_not_use_the_reserve() {
        Command fails = txn(TxnRequest.newBuilder()
                .addSuccess(settle(SettleRequest.newBuilder()
                        .setKind(SettleRequest.Kind.RETRY)
                        .setReason("failed"))));
        look(35 * MIB);
        assertThat(admission.refusal(fails)).isEmpty();
        look(32 * MIB);
        assertThat(admission.refusal(fails)).isPresent();
    }

    /** How often the command is admitted before the next refill, up to 100 times. */
    private int admittedOf(Command command) {
        int admitted = 0;
        while (admitted < 100 && admission.refusal(command).isEmpty()) {
            admitted++;
        }
        return admitted;
    }

    /** Acknowledges a message and puts a value. */
    private static Command consumes(long messageBytes, long valueBytes) {
        return txn(TxnRequest.newBuilder()
                .addSuccess(settle(SettleRequest.newBuilder().setToken(messageBytes)))
                .addSuccess(Operation.newBuilder()
                        .setPut(PUT.getPut().toBuilder().setValue(ByteString.copyFrom(new byte[(int) valueBytes])))));
    }

    private static Operation settle(SettleRequest.Builder settlement) {
        return Operation.newBuilder().setSettle(settlement).build();
    }

    private void look(long freeBytes) {
        look(freeBytes, COMPACTION);
    }

    private void look(long freeBytes, long compactionBytes) {
        group.look(
                "n1",
                new SpacePolicy(DISK, compactionBytes).evaluate(new SpaceMeasurement(0, 0, 0, freeBytes, 1_000 * MIB)),
                List.of("n1"));
        admission.refill();
    }

    private static Command delete() {
        return FREEING.get(0);
    }

    private static Command txn(TxnRequest.Builder txn) {
        return Command.newBuilder().setTxn(txn).build();
    }

    private static ByteString key(String text) {
        return ByteString.copyFromUtf8(text);
    }
}
