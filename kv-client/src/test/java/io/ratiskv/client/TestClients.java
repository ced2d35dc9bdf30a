package io.ratiskv.client;

import io.ratiskv.client.fake.FakeMember;
import io.ratiskv.client.fake.SteppedTime;
import io.ratiskv.client.fake.UntimedCluster;
import io.ratiskv.client.internal.BlockingKvClient;
import io.ratiskv.client.internal.connection.ConnectedCluster;
import java.net.InetAddress;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Creates clients of fake members whose behavior does not depend on the speed of the machine. */
public final class TestClients {
    /** The attempt timeout of {@link #retrying}. */
    public static final Duration ATTEMPT = Duration.ofMillis(100);

    private TestClients() {}

    /**
     * Has timeouts that outlast any test. A call that returns has not waited for one of them, so a test need not
     * measure how long it took, and it can count requests.
     */
    public static KvClientBuilder untimed(FakeMember... members) {
        return KvClient.builder()
                .endpoints(Stream.of(members).map(FakeMember::address).toList())
                .deadline(UntimedCluster.TIMEOUT)
                .attemptTimeout(UntimedCluster.TIMEOUT)
                .connectTimeout(UntimedCluster.TIMEOUT);
    }

    /** For tests that lose requests or responses. Unless its time is stopped, it may repeat any other request too. */
    public static KvClientBuilder retrying(FakeMember... members) {
        return untimed(members).attemptTimeout(ATTEMPT);
    }

    /** Builds a client in running {@link SteppedTime}, for tests in which a short deadline or timeout must pass. */
    public static KvClient stepped(KvClientBuilder builder) {
        return stepped(builder, SteppedTime.running());
    }

    public static KvClient stepped(KvClientBuilder builder, SteppedTime time) {
        ClientSettings settings = builder.settings();
        return BlockingKvClient.over(
                settings,
                new ConnectedCluster(settings, InetAddress::getAllByName, UntimedCluster.TIMEOUT, name -> time));
    }

    /** Makes a call that competes with the current thread's transaction, and waits for it. */
    public static void elsewhere(Runnable call) {
        CompletableFuture.runAsync(call, Thread::startVirtualThread).join();
    }
}
