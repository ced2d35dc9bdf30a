package io.ratiskv.jepsen.holder;

import io.ratiskv.jepsen.cluster.NameService;
import io.ratiskv.jepsen.cluster.ServerCommand;
import io.ratiskv.jepsen.cluster.ServerProcess;
import io.ratiskv.jepsen.wire.Identity;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Runs a {@link LockHolder} or {@link QueueHolder} in a separate process.
 *
 * <p>Not thread-safe.
 */
public final class HolderProcess implements AutoCloseable {
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(15);

    private final ServerProcess process;
    private final Path events;

    /**
     * What all holders of an experiment have in common.
     *
     * @param endpoints of the cluster
     * @param locks prefix of the locks' names, which end in numbers
     * @param protects prefix of the keys that they protect, with the same numbers
     * @param count of locks
     * @param ttl of the holders' leases
     * @param fenced whether writes carry fencing tokens
     * @param directory where the holders' files are
     */
    public record Plan(
            String endpoints, String locks, String protects, int count, Duration ttl, boolean fenced, Path directory) {}

    private HolderProcess(ServerProcess process, Path events) {
        this.process = process;
        this.events = events;
    }

    /** Starts one that takes locks. */
    public static HolderProcess start(Plan plan, String name, long seed) {
        return start(plan, name, seed, ServerCommand.ownClassPath());
    }

    /** Starts one that takes locks with the first client on this class path. */
    public static HolderProcess start(Plan plan, String name, long seed, String classPath) {
        return start(
                LockHolder.class,
                classPath,
                plan.directory(),
                name,
                List.of(
                        plan.endpoints(),
                        name,
                        plan.locks(),
                        plan.protects(),
                        Integer.toString(plan.count()),
                        Long.toString(plan.ttl().toMillis()),
                        Boolean.toString(plan.fenced()),
                        Long.toString(seed)));
    }

    /**
     * Starts one that takes messages.
     *
     * @param effects prefix of the keys that it puts, each named after a message
     */
    public static HolderProcess consume(
            String endpoints, String queue, String effects, Path directory, String name, long seed) {
        return start(
                QueueHolder.class,
                ServerCommand.ownClassPath(),
                directory,
                name,
                List.of(endpoints, name, queue, effects, Long.toString(seed)));
    }

    /** @param arguments all but the last, which is the file for events */
    private static HolderProcess start(
            Class<?> main, String classPath, Path directory, String name, List<String> arguments) {
        Path home = directory.resolve(name).toAbsolutePath();
        ServerProcess process = new ServerProcess(name, home);
        Path events = home.resolve("events");
        List<String> all = new ArrayList<>(arguments);
        all.add(events.toString());
        List<String> flags =
                new ArrayList<>(List.of("-Xmx96m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Xshare:auto"));
        flags.addAll(Identity.jvmFlags());
        flags.addAll(NameService.jvmFlags());
        process.start(new ServerCommand(main.getName(), flags, all, classPath));
        return new HolderProcess(process, events);
    }

    /** Sends SIGSTOP. */
    public void pause() {
        process.pause();
    }

    /** Sends SIGCONT. */
    public void resume() {
        process.resume();
    }

    public boolean isAlive() {
        return process.isAlive();
    }

    /** What it did so far. */
    List<EventFile.Line> events() {
        return EventFile.read(events);
    }

    /** Lets it complete the calls in flight, and kills it if that takes too long. */
    public void stop() {
        if (process.isAlive()) {
            process.terminate();
            process.awaitExit(STOP_TIMEOUT);
        }
        process.kill();
    }

    @Override
    public void close() {
        process.close();
    }
}
