package io.ratiskv.junit;

import io.ratiskv.client.DeleteResult;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.KvException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * A JUnit extension that runs a real cluster for tests, with its data in memory.
 *
 * <pre>
 * {@literal @}RegisterExtension
 * static final KvCluster db = KvCluster.members(1);
 *
 * {@literal @}Test
 * void keeps_the_order(KvClient client) {
 * }
 * </pre>
 *
 * <p>In a static field, the cluster runs from before the first test of the class until after the last one. In an
 * instance field, each test gets its own cluster. To share a cluster among many classes, keep it in a constant and call
 * {@link #start}; it then runs until {@link #close} or the end of the JVM. No member process outlives the JVM, even if
 * the JVM is killed. Concurrent test runs do not interfere with each other.
 *
 * <p>The members are named {@code n1}, {@code n2} and so on. This class is thread-safe.
 */
public final class KvCluster
        implements BeforeAllCallback,
                AfterAllCallback,
                BeforeEachCallback,
                AfterEachCallback,
                ParameterResolver,
                AutoCloseable {
    /** Short, because a test has no important calls in flight when it closes a client. */
    private static final Duration CLIENT_DRAIN = Duration.ofSeconds(1);

    private static final Set<Members> RUNNING = ConcurrentHashMap.newKeySet();

    static {
        Runtime.getRuntime().addShutdownHook(new Thread(() -> RUNNING.forEach(Members::end), "end of test clusters"));
    }

    private final int count;
    private final Map<String, String> settings = new LinkedHashMap<>();

    /** The number of classes, tests and Spring applications that use the cluster, including nested classes. */
    private int users;

    private @Nullable Members members;
    private @Nullable KvClient client;

    private KvCluster(int count) {
        this.count = count;
    }

    /**
     * Creates a cluster that starts before the first test.
     *
     * @param count 1, 3 or 5. One member is enough for most tests and starts faster; three members tolerate the failure
     *     of one
     */
    public static KvCluster members(int count) {
        if (count != 1 && count != 3 && count != 5) {
            throw new IllegalArgumentException("a cluster has 1, 3 or 5 members, not " + count);
        }
        return new KvCluster(count);
    }

    /**
     * Sets a setting of all members, with the same name as in a member's configuration. It takes effect at the next
     * start of the cluster.
     */
    public synchronized KvCluster setting(String name, String value) {
        settings.put(name, value);
        return this;
    }

    /**
     * Starts the cluster now, unless it is running, and keeps it running until it is closed. Returns when all members
     * are ready.
     */
    public synchronized KvCluster start() {
        if (members == null) {
            Members started = new Members(count, Map.copyOf(settings));
            RUNNING.add(started);
            members = started;
            try {
                started.launch();
                // Warms up the client while the members start, so that the first test need not wait. This deletes
                // nothing.
                CompletableFuture<DeleteResult> first =
                        client().async().withDeadline(Members.READY).delete("first call");
                started.awaitReady();
                first.join();
            } catch (RuntimeException e) {
                close();
                throw e;
            }
        }
        users++;
        return this;
    }

    /** Returns a client that all tests share. Do not close it. To create further clients, use {@link #endpoints}. */
    public synchronized KvClient client() {
        Members running = running();
        if (client == null) {
            client = KvClient.builder()
                    .endpoints(running.endpoints())
                    .clusterId(running.clusterId())
                    .name("test")
                    .build();
        }
        return client;
    }

    /** Returns the address of each member as {@code host:port}, for the clients of the application under test. */
    public synchronized List<String> endpoints() {
        return running().endpoints();
    }

    /**
     * Returns the name of the current leader.
     *
     * @throws IllegalStateException if no running member knows a leader
     */
    public synchronized String leader() {
        Members running = running();
        for (MemberProcess member : running.all()) {
            if (member.isRunning() && !member.isPaused()) {
                String endpoint = running.endpoints().get(running.all().indexOf(member));
                String leader = leaderKnownAt(endpoint);
                if (!leader.isEmpty() && running.member(leader).isRunning()) {
                    return leader;
                }
            }
        }
        throw new IllegalStateException(
                "no member knows a leader: an election may be in progress, or a majority of the members" + " is down");
    }

    private String leaderKnownAt(String endpoint) {
        try {
            return client().admin().status(endpoint).leaderId();
        } catch (KvException notServing) {
            return "";
        }
    }

    /** Kills a member immediately, to simulate a crash. Its data is kept for {@link #restart}. */
    public synchronized void kill(String member) {
        running().kill(running().member(member));
    }

    /**
     * Suspends a member's process, to simulate a long pause of its machine. Its connections stay open, but it does not
     * respond.
     *
     * @throws UnsupportedOperationException on Windows
     */
    public synchronized void pause(String member) {
        running().member(member).pause();
    }

    /** Resumes a paused member. */
    public synchronized void resume(String member) {
        running().member(member).resume();
    }

    /**
     * Restarts a member with its existing data, and terminates it first if it is running. Returns when the member is
     * ready, or immediately if a majority of the members is down.
     */
    public synchronized void restart(String member) {
        running().restart(running().member(member));
    }

    /** Stops all members and deletes their data. */
    @Override
    public synchronized void close() {
        users = 0;
        if (members == null) {
            return;
        }
        Members running = members;
        members = null;
        if (client != null) {
            client.close(CLIENT_DRAIN);
            client = null;
        }
        running.end();
        RUNNING.remove(running);
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        start();
    }

    @Override
    public void afterAll(ExtensionContext context) {
        leave();
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        start();
    }

    @Override
    public void afterEach(ExtensionContext context) {
        leave();
    }

    /**
     * Supports only parameters without annotations, because {@code @Autowired KvClient} refers to the client of the
     * application under test.
     */
    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        Class<?> type = parameter.getParameter().getType();
        return (type == KvClient.class || type == KvCluster.class)
                && parameter.getParameter().getAnnotations().length == 0;
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        return parameter.getParameter().getType() == KvClient.class ? client() : this;
    }

    /** The counterpart of {@link #start}: the cluster stops when its last user leaves. */
    synchronized void leave() {
        if (users > 0 && --users == 0) {
            close();
        }
    }

    private Members running() {
        if (members == null) {
            throw new IllegalStateException(
                    "the cluster is not running: register it with @RegisterExtension, or call start()");
        }
        return members;
    }
}
