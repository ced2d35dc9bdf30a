package io.ratiskv.client.internal.connection.threads;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ratiskv.client.internal.cluster.CallbackKind;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class ClientThreadsTest {
    @Test
    void callbacks_beyond_the_limit_wait_for_a_thread_of_their_own_kind() throws Exception {
        ClientThreads threads = new ClientThreads("test", new NioThread("test"));
        Executor listeners = threads.callbacks(CallbackKind.LISTENER);
        Semaphore end = new Semaphore(0);
        try {
            for (int i = 0; i < ClientThreads.POOL_MAX; i++) {
                listeners.execute(end::acquireUninterruptibly);
            }
            CompletableFuture<String> oneMore = CompletableFuture.supplyAsync(() -> "done", listeners);
            await().until(() -> end.getQueueLength() == ClientThreads.POOL_MAX);
            assertThat(oneMore).isNotDone();
            end.release();
            assertThat(oneMore.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isEqualTo("done");
        } finally {
            end.release(ClientThreads.POOL_MAX);
            threads.close();
        }
    }

    @Test
    void callbacks_use_the_class_loader_of_the_thread_that_created_the_client() throws Exception {
        Thread current = Thread.currentThread();
        ClassLoader before = current.getContextClassLoader();
        try (URLClassLoader application = new URLClassLoader(new URL[0], before)) {
            current.setContextClassLoader(application);
            ClientThreads threads = new ClientThreads("test", new NioThread("test"));
            current.setContextClassLoader(before);
            try {
                CompletableFuture<ClassLoader> used = CompletableFuture.supplyAsync(
                        () -> Thread.currentThread().getContextClassLoader(), threads.callbacks(CallbackKind.FUTURE));
                assertThat(used.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isSameAs(application);
            } finally {
                threads.close();
            }
        } finally {
            current.setContextClassLoader(before);
        }
    }
}
