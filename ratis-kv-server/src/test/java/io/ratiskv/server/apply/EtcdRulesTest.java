package io.ratiskv.server.apply;

import static io.ratiskv.server.apply.Requests.bytes;
import static io.ratiskv.server.apply.Requests.entry;
import static io.ratiskv.server.apply.Requests.parse;
import static io.ratiskv.server.apply.Requests.put;
import static io.ratiskv.server.apply.Requests.putOperation;
import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.protocol.Compare;
import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.LeaseGrantRequest;
import io.ratiskv.protocol.Operation;
import io.ratiskv.protocol.RangeRequest;
import io.ratiskv.protocol.Response;
import io.ratiskv.protocol.TxnRequest;
import io.ratiskv.protocol.TxnResponse;
import io.ratiskv.server.command.Command;
import io.ratiskv.server.command.CommandValidator;
import io.ratiskv.server.lease.LeaseTable;
import java.nio.file.Path;
import java.util.Collections;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The rules that exist for the gateway: etcd's comparisons, detached leases and the epoch. */
class EtcdRulesTest {
    @TempDir
    Path parent;

    private ReplicatedState state;

    @BeforeEach
    void open() {
        state = ReplicatedState.open(parent.resolve("db"), Requests.SMALL);
    }

    @AfterEach
    void close() {
        state.close();
    }

    @Test
    void nested_comparisons_see_the_state_before_the_transaction() {
        TxnRequest.Builder outer = TxnRequest.newBuilder()
                .addSuccess(putOperation("a", "1"))
                .addSuccess(nested(when(version("a", "", 0)).addSuccess(nested(when(version("a", "", 1))))))
                .addSuccess(nested(when(version("a", "b", 0))));

        TxnResponse response = asInEtcd(outer).getTxn();

        assertThat(response.getResults(1).getTxn().getSucceeded()).isTrue();
        assertThat(response.getResults(1).getTxn().getResults(0).getTxn().getSucceeded())
                .isFalse();
        assertThat(response.getResults(2).getTxn().getSucceeded()).isTrue();
    }

    @Test
    void a_range_without_keys_is_compared_as_an_absent_key() {
        assertThat(apply(command(when(version("a", "b", 1)))).getTxn().getSucceeded())
                .isTrue();
        assertThat(asInEtcd(when(version("a", "b", 1))).getTxn().getSucceeded()).isFalse();
        assertThat(asInEtcd(when(version("a", "b", 0))).getTxn().getSucceeded()).isTrue();
        apply(put("ab", "1"));
        assertThat(asInEtcd(when(version("a", "b", 1))).getTxn().getSucceeded()).isTrue();
    }

    @Test
    void only_the_branch_that_runs_can_fail_and_its_puts_are_checked_first() {
        Operation future = Operation.newBuilder()
                .setRange(RangeRequest.newBuilder().setKey(bytes("a")).setRevision(9))
                .build();
        Operation leased = Operation.newBuilder()
                .setPut(Requests.putRequest("a", "1").toBuilder().setLease(7))
                .build();

        assertThat(asInEtcd(TxnRequest.newBuilder().addFailure(future).addFailure(leased))
                        .hasTxn())
                .isTrue();
        assertThat(asInEtcd(TxnRequest.newBuilder().addSuccess(future).addSuccess(leased))
                        .getError()
                        .getCode())
                .isEqualTo(ErrorCode.LEASE_NOT_FOUND);
    }

    @Test
    void etcd_compares_is_refused_if_only_a_nested_transaction_sets_it() {
        TxnRequest.Builder outer = TxnRequest.newBuilder()
                .addFailure(nested(TxnRequest.newBuilder().setEtcdCompares(true)));

        assertThat(apply(command(outer)).getError().getField()).isEqualTo("txn.etcd_compares");
    }

    @Test
    void detached_leases_last_as_long_as_those_of_etcd_and_have_no_limit_for_each_session() {
        long longest = CommandValidator.DETACHED_TTL_MILLIS_MAX;
        state.apply(1, 0, entry(0, Collections.nCopies(LeaseTable.LEASES_PER_SESSION_MAX + 1, detached(longest))));
        restore("db", "restored");
        state.apply(1, 1, entry());

        assertThat(state.figures().leases()).isEqualTo(LeaseTable.LEASES_PER_SESSION_MAX + 1);
        assertThat(state.nextLeaseDeadlineMillis()).isEqualTo(longest);
        assertThat(apply(detached(longest)).hasLeaseGrant()).isTrue();
        assertThat(apply(detached(longest + 1)).getError().getField()).isEqualTo("lease_grant.ttl_ms");
    }

    @Test
    void each_restore_begins_another_epoch_even_from_the_same_backup() {
        writeAt(1_000);
        assertThat(state.epoch()).isZero();
        state.checkpoint(parent.resolve("backup"));

        restore("db", "first");
        assertThat(state.epoch()).isEqualTo(1);
        writeAt(2_000);
        writeAt(3_000);
        state.close();
        state = ReplicatedState.open(parent.resolve("first"), Requests.SMALL);
        assertThat(state.epoch()).isEqualTo(2_000);

        restore("first", "second");
        assertThat(state.epoch()).isNotIn(0L, 1L, 2_000L);

        restore("backup", "again");
        writeAt(4_000);
        assertThat(state.epoch()).isEqualTo(4_000);
    }

    private void restore(String from, String to) {
        state.flush();
        state.close();
        RestoredStateInit.make(parent.resolve(from), parent.resolve(to), Requests.SMALL, 1_000);
        state = ReplicatedState.open(parent.resolve(to), Requests.SMALL);
    }

    private void writeAt(long wallMillis) {
        state.apply(
                1,
                state.applied().index() + 1,
                entry(put("a", "1")).toBuilder().setWallTimeMs(wallMillis).build());
    }

    private Response asInEtcd(TxnRequest.Builder txn) {
        return apply(command(txn.setEtcdCompares(true)));
    }

    private Response apply(Command command) {
        return parse(state.apply(1, state.applied().index() + 1, entry(command)).get(0));
    }

    private static Command command(TxnRequest.Builder txn) {
        return Command.newBuilder().setTxn(txn).build();
    }

    private static Command detached(long ttlMillis) {
        return Command.newBuilder()
                .setLeaseGrant(
                        LeaseGrantRequest.newBuilder().setTtlMs(ttlMillis).setDetached(true))
                .build();
    }

    private static TxnRequest.Builder when(Compare.Builder compare) {
        return TxnRequest.newBuilder().addCompare(compare);
    }

    private static Operation.Builder nested(TxnRequest.Builder txn) {
        return Operation.newBuilder().setTxn(txn);
    }

    private static Compare.Builder version(String key, String end, long version) {
        return Compare.newBuilder().setKey(bytes(key)).setRangeEnd(bytes(end)).setNumber(version);
    }
}
