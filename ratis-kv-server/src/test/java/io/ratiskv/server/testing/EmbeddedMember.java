package io.ratiskv.server.testing;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.ratiskv.server.KvServer;
import io.ratiskv.server.ServerParts;
import io.ratiskv.server.config.ServerConfig;
import io.ratiskv.server.restore.RestoreMain;
import io.ratiskv.server.restore.UnpausedRestore;
import io.ratiskv.server.runtime.FatalFaultHandler;
import io.ratiskv.testing.FreePorts;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.net.Proxy;
import java.net.URI;
import java.net.URLConnection;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.apache.ratis.util.ExitUtils;
import org.awaitility.Awaitility;

/**
 * Runs a member in the test's JVM, which costs a tenth of a process. It can be stopped, but not killed or paused. It
 * keeps its loopback ports across restarts. Settings have the form {@code --key=value}, and later ones win.
 *
 * <p>Any thread may call it, but only one at a time.
 */
public final class EmbeddedMember implements AutoCloseable {

    private final int port = FreePorts.free();
    private final Map<String, String> settings = new LinkedHashMap<>();
    private ServerParts parts = ServerParts.STANDARD;
    private FatalFaultHandler faults = (sentence, cause) -> {
        throw new AssertionError(sentence, cause);
    };
    private volatile KvServer server;

    /** Prepares a member of the cluster {@code test} that knows no peers yet. */
    public EmbeddedMember(String id, Path dataDirectory) {
        set("--cluster.id=test", "--member.id=" + id, "--member.data-directory=" + dataDirectory);
    }

    /** Prepares {@code n1}, the only member of its cluster. */
    public static EmbeddedMember alone(Path dataDirectory, String... settings) {
        EmbeddedMember member = new EmbeddedMember("n1", dataDirectory);
        return member.set("--cluster.peers=" + member.peer(), "--cluster.founder-wait=0s")
                .set(settings);
    }

    public static EmbeddedMember startAlone(Path dataDirectory, String... settings)
            throws IOException, InterruptedException {
        return alone(dataDirectory, settings).start();
    }

    /** Changes settings for all later starts. */
    public EmbeddedMember set(String... changes) {
        put(settings, changes);
        return this;
    }

    public EmbeddedMember parts(ServerParts substitutes) {
        parts = substitutes;
        return this;
    }

    /** By default, a fatal fault throws an {@link AssertionError} in the thread that reports it. */
    public EmbeddedMember onFault(FatalFaultHandler handler) {
        faults = handler;
        return this;
    }

    /** Returns once the member accepts connections. The additional settings apply only to this start. */
    public EmbeddedMember start(String... additional) throws IOException, InterruptedException {
        if (isRunning()) {
            throw new IllegalStateException(id() + " is already running");
        }
        Map<String, String> all = new LinkedHashMap<>(settings);
        // The plan would give each member most of the heap that they share.
        all.putIfAbsent("--storage.newest-bytes", "64MiB");
        put(all, additional);
        String[] flags = all.entrySet().stream()
                .map(flag -> flag.getKey() + "=" + flag.getValue())
                .toArray(String[]::new);
        ExitUtils.disableSystemExit();
        server = KvServer.start(ServerConfig.parse(flags, Map.of()), parts, faults);
        return this;
    }

    private static void put(Map<String, String> target, String... flags) {
        for (String flag : flags) {
            String[] pair = flag.split("=", 2);
            target.put(pair[0], pair[1]);
        }
    }

    /** Waits until the readiness probe succeeds. */
    public EmbeddedMember awaitReady() {
        Awaitility.await(id() + " to be ready")
                .atMost(TIMEOUT)
                .ignoreExceptionsInstanceOf(IOException.class)
                .untilAsserted(() -> page("/readyz"));
        return this;
    }

    public boolean isRunning() {
        return server != null;
    }

    /** Shuts the member down gracefully, if it is running. */
    public void stop() throws IOException, InterruptedException {
        KvServer running = server;
        server = null;
        if (running != null) {
            running.close();
        }
    }

    public void restart(String... additional) throws IOException, InterruptedException {
        stop();
        start(additional);
    }

    /** Restarts the member on an empty disk. */
    public void replaceWithEmpty() throws IOException, InterruptedException {
        stopAndReplaceDisk();
        start();
    }

    /** Like {@link #restore}, but as release 0.8 did it by default. */
    public void restoreUnpaused(Path backup) throws IOException, InterruptedException {
        stopAndReplaceDisk();
        UnpausedRestore.of(backup, dataDirectory(), Objects.requireNonNull(settings.get("--cluster.id")), id());
        start();
    }

    /** Restarts the member from a backup, under the same cluster ID. It is paused until the restore is accepted. */
    public void restore(Path backup) throws IOException, InterruptedException {
        stopAndReplaceDisk();
        List<String> words = new ArrayList<>(
                List.of("restore", backup.toString(), settings.get("--cluster.id"), "1000000000", "same", "refuse"));
        words.add(id() + "=" + dataDirectory());
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        try {
            // Its main method would exit this JVM.
            Constructor<RestoreMain> program = RestoreMain.class.getDeclaredConstructor(PrintStream.class);
            Method run = RestoreMain.class.getDeclaredMethod("run", String[].class);
            program.setAccessible(true);
            run.setAccessible(true);
            Object arguments = words.toArray(String[]::new);
            if (!run.invoke(program.newInstance(new PrintStream(output, true, UTF_8)), arguments)
                    .equals(0)) {
                throw new IOException("the restore has failed: " + output.toString(UTF_8));
            }
        } catch (ReflectiveOperationException e) {
            throw new IOException("cannot run the restore program", e);
        }
        start();
    }

    /** The new directory is inside the old one, so that the test's cleanup deletes both. */
    private void stopAndReplaceDisk() throws IOException, InterruptedException {
        stop();
        set("--member.data-directory=" + Files.createTempDirectory(Files.createDirectories(dataDirectory()), "disk"));
    }

    public String id() {
        return settings.get("--member.id");
    }

    public Path dataDirectory() {
        return Path.of(settings.get("--member.data-directory"));
    }

    public int clientPort() {
        return port;
    }

    public int raftPort() {
        return port + 100;
    }

    public int httpPort() {
        return port + 200;
    }

    public int httpsPort() {
        return port + 300;
    }

    public String endpoint() {
        return "127.0.0.1:" + port;
    }

    public String httpEndpoint() {
        return "127.0.0.1:" + httpPort();
    }

    /** Returns the member's entry in {@code cluster.peers}. */
    String peer() {
        return id() + "=127.0.0.1:" + raftPort() + "/" + endpoint();
    }

    /** Returns the sum of the series whose name and labels match a regular expression; there must be one. */
    public double metric(String series) throws IOException {
        Predicate<String> matches = Pattern.compile(series + " .*").asMatchPredicate();
        return page("/metrics")
                .lines()
                .filter(matches)
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                .reduce(Double::sum)
                .orElseThrow();
    }

    private String page(String path) throws IOException {
        URLConnection connection =
                URI.create("http://" + httpEndpoint() + path).toURL().openConnection(Proxy.NO_PROXY);
        connection.setReadTimeout((int) TIMEOUT.toMillis());
        try (InputStream in = connection.getInputStream()) {
            return new String(in.readAllBytes(), UTF_8);
        }
    }

    @Override
    public void close() throws IOException, InterruptedException {
        stop();
    }
}
