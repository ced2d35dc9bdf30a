package io.ratiskv.spring.internal.listener;

import static io.ratiskv.testing.Timeouts.BEYOND_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ratiskv.client.WatchItem;
import io.ratiskv.spring.KvListener;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;

class WatchCallsTest {
    static final class Slow {
        final List<Long> seen = new CopyOnWriteArrayList<>();
        final CountDownLatch goOn = new CountDownLatch(1);

        @KvListener(watch = "prices/")
        void changed(WatchItem item) throws InterruptedException {
            seen.add(item.revision());
            goOn.await();
        }
    }

    @Test
    void close_waits_for_the_running_listener_call_and_no_further_call_starts() throws Exception {
        Slow bean = new Slow();
        var method = Slow.class.getDeclaredMethod("changed", WatchItem.class);
        WatchCalls calls = new WatchCalls(new ListenerMethod(bean, method), null, event -> event, BEYOND_TIMEOUT);
        CompletableFuture<Void> items = CompletableFuture.runAsync(() -> {
            calls.told(new WatchItem.Progress(1));
            calls.told(new WatchItem.Progress(2));
        });
        await().until(() -> bean.seen.size() == 1);

        Thread end = new Thread(() -> {
            try {
                calls.close();
            } catch (InterruptedException e) {
                throw new AssertionError(e);
            }
        });
        end.start();
        await().until(() -> end.getState() == Thread.State.TIMED_WAITING);
        bean.goOn.countDown();
        end.join();
        items.join();

        assertThat(bean.seen).containsExactly(1L);
    }
}
