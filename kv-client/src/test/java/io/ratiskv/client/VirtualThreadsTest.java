package io.ratiskv.client;

import static io.ratiskv.client.TestClients.untimed;
import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.client.fake.FakeMember;
import io.ratiskv.client.fake.FakeStore;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("extended")
class VirtualThreadsTest {
    @Test
    void virtual_threads_beyond_the_in_flight_limit_wait_and_all_succeed() throws Exception {
        FakeStore store = new FakeStore();
        try (FakeMember member = FakeMember.start(store);
                KvClient db = untimed(member).inFlightMax(16).build()) {

            ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
            List<Future<PutResult>> puts = new ArrayList<>();
            for (int i = 0; i < 2_000; i++) {
                puts.add(threads.submit(() -> db.put("a", "1")));
            }
            for (Future<PutResult> put : puts) {
                assertThat(put.get().revision()).isPositive();
            }
            threads.shutdown();
            assertThat(store.applied()).isEqualTo(2_000);
        }
    }
}
