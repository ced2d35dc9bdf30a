package io.ratiskv.server.apply;

import static io.ratiskv.server.apply.Requests.as;
import static io.ratiskv.server.apply.Requests.bytes;
import static io.ratiskv.server.apply.Requests.entry;
import static io.ratiskv.server.apply.Requests.open;
import static io.ratiskv.server.apply.Requests.put;
import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.protocol.DeleteRangeRequest;
import io.ratiskv.protocol.Operation;
import io.ratiskv.protocol.RangeRequest;
import io.ratiskv.protocol.Response;
import io.ratiskv.protocol.TxnRequest;
import io.ratiskv.server.command.Command;
import io.ratiskv.server.command.LogFormats;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The cache of keys uses the heap that stored responses do not need. */
class KeyCacheRoomTest {
    private static final long MIB = 1L << 20;
    private static final long CACHE_BYTES = 16 * MIB;
    private static final int RESPONSES = 5;

    private final StateReplica member = new StateReplica(
            new StateLimits(Requests.SMALL.store(), MIB, MIB, CACHE_BYTES, 32 * MIB, LogFormats.OURS), queues -> {});

    @AfterEach
    void close() {
        member.close();
    }

    @Test
    void it_shrinks_for_stored_responses_also_after_a_restart_and_grows_when_they_are_confirmed() {
        fillCache();
        assertThat(member.state.keyCacheBytes()).isGreaterThan(CACHE_BYTES * 3 / 4);
        member.apply(entry(put("large", "x".repeat((int) MIB))));
        Command read = Command.newBuilder()
                .setTxn(TxnRequest.newBuilder()
                        .addSuccess(Operation.newBuilder()
                                .setRange(RangeRequest.newBuilder().setKey(bytes("large")))))
                .build();
        List<Long> sessions = new ArrayList<>();
        for (int i = 0; i < RESPONSES; i++) {
            sessions.add(member.apply(entry(open("client " + i, 1)))
                    .get(0)
                    .getOpenSession()
                    .getSessionId());
        }

        List<Response> responses = member.applyAll(
                entry(0, sessions.stream().map(id -> as(id, 1, 1, 1, read)).toList()));

        assertThat(responses).allMatch(Response::hasTxn);
        assertThat(member.state.keyCacheBytes()).isLessThanOrEqualTo(CACHE_BYTES / 2);
        member.reload();
        fillCache();
        assertThat(member.state.keyCacheBytes()).isBetween(CACHE_BYTES / 4, CACHE_BYTES / 2);

        member.apply(entry(
                0,
                sessions.stream().map(id -> as(id, 1, 2, 2, put("small", ""))).toList()));
        fillCache();
        assertThat(member.state.keyCacheBytes()).isGreaterThan(CACHE_BYTES * 3 / 4);
    }

    @Test
    void it_shrinks_for_the_log_that_is_retained_for_other_members() {
        fillCache();

        member.state.leaveRoomForLog(CACHE_BYTES / 2);
        member.apply(entry());

        assertThat(member.state.keyCacheBytes()).isBetween(CACHE_BYTES / 4, CACHE_BYTES / 2);
    }

    @Test
    void it_shrinks_for_a_large_delete() {
        fillCache();
        DeleteRangeRequest.Builder all =
                DeleteRangeRequest.newBuilder().setKey(bytes("key ")).setRangeEnd(bytes("key!"));

        List<Response> responses =
                member.apply(entry(Command.newBuilder().setDeleteRange(all).build()));

        assertThat(responses).noneMatch(Response::hasError);
        assertThat(member.state.keyCacheBytes()).isLessThan(2 * MIB);
    }

    @Test
    void a_closed_state_keeps_only_the_minimum_while_its_successor_loads() {
        fillCache();

        member.state.close();

        assertThat(member.state.keyCacheBytes()).isLessThan(2 * MIB);
    }

    /** A key enters the main part of the cache with its second write. */
    private void fillCache() {
        String value = "v".repeat(16 * 1024);
        for (int round = 0; round < 2; round++) {
            member.applyAll(entry(
                    0,
                    IntStream.range(0, 1_024)
                            .mapToObj(i -> put("key " + i, value))
                            .toList()));
        }
        member.state.flush();
    }
}
