package io.ratiskv.server.propose;

import static io.ratiskv.server.fakes.Outcomes.put;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.ratiskv.protocol.CommitRequest;
import io.ratiskv.protocol.Compare;
import io.ratiskv.protocol.DeleteRangeRequest;
import io.ratiskv.protocol.LeaseKeepAliveRequest;
import io.ratiskv.protocol.LeaseRevokeRequest;
import io.ratiskv.protocol.Operation;
import io.ratiskv.protocol.SendRequest;
import io.ratiskv.protocol.SettleRequest;
import io.ratiskv.protocol.TxnRequest;
import io.ratiskv.server.command.Command;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that the heaviest client bears an overload. */
class FairWritesTest extends BatchedWrites {
    private static final Command KEEP_ALIVE = Command.newBuilder()
            .setLeaseKeepAlive(LeaseKeepAliveRequest.newBuilder().addIds(1))
            .build();
    private static final Command EXTENSION = Command.newBuilder()
            .setTxn(TxnRequest.newBuilder()
                    .addSuccess(Operation.newBuilder()
                            .setSettle(SettleRequest.newBuilder().setKind(SettleRequest.Kind.EXTEND))))
            .build();
    private static final Command PREFIX_DELETE = Command.newBuilder()
            .setDeleteRange(DeleteRangeRequest.newBuilder().setRangeEnd(ByteString.copyFromUtf8("z")))
            .build();

    private int committed;

    @Test
    void clients_are_served_equal_cost_and_each_in_its_own_order() {
        send("large", rows(2), 2);
        List.of("a", "b", "c", "d", "e").forEach(key -> send("small", put(key), 1));
        propose.runAll();

        assertThat(entry(0)).containsExactly(put("a"), rows(2), put("b"), put("c"), rows(2), put("d"), put("e"));
    }

    @Test
    void renewals_come_first_and_take_at_most_half_of_an_entry() {
        batcher = batcher(limits(4, 64 << 20, false));
        send("gateway", put("a"), 3);
        send("gateway", EXTENSION, 1);
        send("gateway", KEEP_ALIVE, 2);
        propose.runAll();

        assertThat(entry(0)).containsExactly(EXTENSION, KEEP_ALIVE, put("a"), put("a"));
        assertThat(entry(1)).containsExactly(KEEP_ALIVE, put("a"));
    }

    @Test
    void renewals_do_not_starve_a_write_that_needs_a_whole_entry() {
        batcher = batcher(limits(4, 64 << 20, false));
        send("holder", KEEP_ALIVE, 100);
        send("large", put("a", 1 << 20), 1);
        propose.runAll();

        assertThat(log.batchSizes()).containsExactly(2, 1, 2, 2);
    }

    @Test
    void an_import_waits_outside_the_log_where_other_writes_overtake_it() {
        send("light", put("a"), 1);
        send("import", rows(1_024), 50);
        propose.runAll();
        send("light", put("b"), 1);
        propose.runAll();
        assertThat(log.batchSizes()).containsExactly(2, 1);
        assertThat(entry(1)).containsExactly(put("b"));

        while (batcher.pendingCommands() > 0) {
            commitAfter(Duration.ofMillis(1));
        }
        assertThat(outcomes.received("import")).hasSize(50).allMatch(outcome -> outcome.startsWith("answered"));
        assertThat(log.batchSizes()).as("a fast log takes more").anyMatch(size -> size > 4);
    }

    @Test
    void only_the_client_with_the_backlog_is_refused_for_its_deadline() {
        batcher = batcher(limits(10, 64 << 20, false));
        send("import", put("a"), 1_000);
        for (int i = 0; i < 10; i++) {
            commitAfter(Duration.ofMillis(100));
        }
        send("import", put("a"), 1);
        send("import", KEEP_ALIVE, 1);
        send("light", put("b"), 5);

        assertThat(outcomes.received("import")).containsOnlyOnce("OVERLOADED");
        assertThat(outcomes.received("light")).isEmpty();
    }

    @Test
    void light_clients_and_renewals_have_bounded_room_beyond_the_pending_limit() {
        batcher = batcher(limits(4_096, 64_000, false));
        send("import", put("a"), 5_000);
        send("light", put("b"), 1);
        send("holder", KEEP_ALIVE, 100);
        assertThat(outcomes.received("import")).contains("OVERLOADED");
        assertThat(outcomes.received("light")).isEmpty();
        assertThat(outcomes.received("holder")).isEmpty();

        send("holder", KEEP_ALIVE, 1_000);
        assertThat(batcher.pendingBytes()).isLessThanOrEqualTo(72_000);
        tickAfter(TIMEOUT);
        assertThat(batcher.pendingBytes()).isZero();
        assertThat(log.proposals()).isEmpty();
    }

    @Test
    void the_range_deletes_of_a_client_enter_the_log_one_by_one_while_they_are_slow() {
        send("cleaner", PREFIX_DELETE, 20);
        commitAfter(Duration.ofMillis(500));
        commitAfter(Duration.ofMillis(500));
        commitAfter(Duration.ofMillis(500));
        commitAfter(Duration.ofMillis(1));
        commitAfter(Duration.ofMillis(1));

        assertThat(log.batchSizes()).containsExactly(1, 1, 1, 1, 3, 9);
    }

    @Test
    void few_transactions_of_a_client_that_scan_a_range_are_in_the_log_while_another_writes() {
        send("light", put("a"), 1);
        Compare.Builder range = Compare.newBuilder().setRangeEnd(ByteString.copyFromUtf8("z"));
        send(
                "checker",
                Command.newBuilder()
                        .setTxn(TxnRequest.newBuilder().addCompare(range))
                        .build(),
                256);
        propose.runAll();

        assertThat(log.batchSizes().stream().mapToInt(size -> size).sum()).isBetween(20, 50);
    }

    @Test
    void a_broadcast_costs_as_much_as_its_copies() {
        copies = 4_096;
        Operation broadcast = Operation.newBuilder()
                .setSend(SendRequest.newBuilder().setTopic("pods"))
                .build();
        send(
                "publisher",
                Command.newBuilder()
                        .setTxn(TxnRequest.newBuilder().addSuccess(broadcast))
                        .build(),
                100);
        propose.runAll();

        assertThat(log.batchSizes()).containsExactly(1, 1);
    }

    @Test
    void a_revocation_costs_as_much_as_the_keys_of_its_lease() {
        leaseKeys = id -> id == 7 ? 10_000 : 0;
        Command revoke = Command.newBuilder()
                .setLeaseRevoke(LeaseRevokeRequest.newBuilder().setId(7))
                .build();
        List.of("a", "b", "c").forEach(client -> send(client, revoke, 1));
        propose.runAll();

        assertThat(log.batchSizes()).containsExactly(1);
    }

    private void send(String client, Command command, int times) {
        for (int i = 0; i < times; i++) {
            batcher.submit(command, clock.in(TIMEOUT), outcomes.of(client, client));
        }
    }

    private void commitAfter(Duration time) {
        propose.runAll();
        clock.advance(time);
        log.proposal(committed++).commit();
        propose.runAll();
    }

    private List<Command> entry(int index) {
        return log.proposal(index).batch().getCommandsList();
    }

    private static Command rows(int count) {
        Operation row = Operation.newBuilder().setPut(put("r").getPut()).build();
        return Command.newBuilder()
                .setCommit(CommitRequest.newBuilder().addAllWrites(Collections.nCopies(count, row)))
                .build();
    }
}
