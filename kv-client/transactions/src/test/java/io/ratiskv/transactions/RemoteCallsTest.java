package io.ratiskv.transactions;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.transactions.RemoteCalls.Context;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class RemoteCallsTest {
    private static final int CALLS = 20_000;

    @Test
    void the_votes_of_concurrent_calls_are_all_recorded() {
        TransactionId id = new TransactionId(1, 1);
        RemoteCalls calls = new RemoteCalls(new Context("shop/test", id, 1_790_000_000_000L, ""));

        IntStream.range(0, CALLS).parallel().forEach(number -> {
            BranchName branch = new BranchName("shop/test", id, "stock", new TransactionId(2, number), 0);
            assertThat(calls.end(RemoteCalls.vote(Context.parse(calls.begin()), List.of(branch))))
                    .isNull();
        });

        assertThat(calls.isOpen()).isFalse();
        assertThat(calls.branches()).hasSize(CALLS);
    }
}
