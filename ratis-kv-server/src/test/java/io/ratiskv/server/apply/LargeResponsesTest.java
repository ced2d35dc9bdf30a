package io.ratiskv.server.apply;

import static io.ratiskv.server.apply.Requests.as;
import static io.ratiskv.server.apply.Requests.bytes;
import static io.ratiskv.server.apply.Requests.entry;
import static io.ratiskv.server.apply.Requests.open;
import static io.ratiskv.server.apply.Requests.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ratiskv.protocol.Operation;
import io.ratiskv.protocol.RangeRequest;
import io.ratiskv.protocol.ResolveRequest;
import io.ratiskv.protocol.Response;
import io.ratiskv.protocol.TxnRequest;
import io.ratiskv.server.command.Command;
import java.lang.ref.WeakReference;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Large stored responses are only in the store. */
class LargeResponsesTest {
    private final StateReplica member = new StateReplica(Requests.SMALL, queues -> {});
    private final long session =
            member.apply(entry(open("client", 1))).get(0).getOpenSession().getSessionId();

    @AfterEach
    void close() {
        member.close();
    }

    @Test
    void a_retry_gets_the_original_response_in_the_same_entry_afterwards_and_after_a_restart() {
        member.apply(entry(put("a", "a".repeat(100_000)), put("b", "b".repeat(100_000))));
        List<Response> first =
                member.apply(entry(read(1, "a"), read(2, "b"), put("a", ""), put("b", ""), read(1, "a")));
        assertThat(first.get(0).getSerializedSize()).isGreaterThan(100_000);
        assertThat(first.get(4)).isEqualTo(first.get(0));

        assertThat(member.apply(entry(read(1, "a"), read(2, "b")))).isEqualTo(first.subList(0, 2));
        member.reload();
        assertThat(member.apply(entry(read(1, "a"), read(2, "b")))).isEqualTo(first.subList(0, 2));
        member.reload();
        ResolveRequest second =
                ResolveRequest.newBuilder().setSessionId(session).setSequence(2).build();
        assertThat(member.state.resolve(second).orElseThrow().getAnswer())
                .isEqualTo(first.get(1).toByteString());
    }

    @Test
    void the_state_does_not_keep_one_on_the_heap_and_retries_share_a_copy() {
        member.apply(entry(put("a", "a".repeat(100_000))));
        WeakReference<byte[]> original =
                new WeakReference<>(applyRaw(read(1, "a")).get(0));

        await().until(() -> {
            System.gc();
            return original.refersTo(null);
        });

        List<byte[]> retries = applyRaw(read(1, "a"), read(1, "a"));
        assertThat(retries.get(0)).hasSizeGreaterThan(100_000).isSameAs(retries.get(1));
    }

    private List<byte[]> applyRaw(Command... commands) {
        return member.state.apply(1, member.state.applied().index() + 1, entry(commands));
    }

    private Command read(long sequence, String key) {
        Operation.Builder range =
                Operation.newBuilder().setRange(RangeRequest.newBuilder().setKey(bytes(key)));
        return as(
                session,
                1,
                sequence,
                1,
                Command.newBuilder()
                        .setTxn(TxnRequest.newBuilder().addSuccess(range))
                        .build());
    }
}
