package io.ratiskv.jepsen.sync;

import static io.ratiskv.jepsen.sync.SyncChecks.eventually;
import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.jepsen.cluster.LocalCluster;
import io.ratiskv.jepsen.cluster.Poll;
import io.ratiskv.jepsen.cluster.ServerCommand;
import io.ratiskv.jepsen.cluster.ServerProcess;
import io.ratiskv.jepsen.sync.Breakpoints.Fault;
import io.ratiskv.jepsen.sync.Breakpoints.Step;
import io.ratiskv.jepsen.workload.Clients;
import io.ratiskv.sync.Job;
import io.ratiskv.sync.JobStatus;
import io.ratiskv.sync.TableSync;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;
import javax.sql.DataSource;

/** Runs the same jobs in several processes, and injects faults at their {@link Breakpoints}. */
final class JobProcesses implements AutoCloseable {
    static final String HEAP = "-Xmx128m";

    private static final String READY = "ready";

    /** What the test does while a process is down. */
    interface Meanwhile {
        void run() throws Exception;
    }

    private final Path shared;
    private final ServerCommand command;
    private final List<ServerProcess> processes = new ArrayList<>();

    /** Each database's follower copies the table of the previous database. */
    JobProcesses(LocalCluster cluster, int count, Set<Job.Type> types, List<SyncDatabase> databases) {
        this(cluster.directory(), count, JobProcesses.class, List.of(HEAP), arguments(cluster, types, databases));
    }

    /**
     * @param shared the directory that no other group of processes uses
     * @param main a class whose main method calls {@link #serve}
     */
    JobProcesses(Path shared, int count, Class<?> main, List<String> jvmFlags, List<String> arguments) {
        this.shared = shared;
        List<String> flags = new ArrayList<>(jvmFlags);
        flags.addAll(List.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-XX:+ExitOnOutOfMemoryError"));
        command = new ServerCommand(main.getName(), flags, arguments, ServerCommand.ownClassPath());
        for (int i = 1; i <= count; i++) {
            ServerProcess process = new ServerProcess("jobs" + i, shared.resolve("jobs" + i));
            processes.add(process);
            process.start(command);
        }
    }

    private static List<String> arguments(LocalCluster cluster, Set<Job.Type> types, List<SyncDatabase> databases) {
        List<String> arguments = new ArrayList<>(
                List.of(cluster.endpoints(), types.stream().map(Job.Type::name).collect(Collectors.joining(","))));
        for (SyncDatabase database : databases) {
            arguments.addAll(
                    List.of(database.name(), followedBy(database, databases).name(), database.url()));
        }
        return arguments;
    }

    static SyncDatabase followedBy(SyncDatabase follower, List<SyncDatabase> databases) {
        return databases.get(Math.floorMod(databases.indexOf(follower) - 1, databases.size()));
    }

    public static void main(String[] arguments) throws IOException, InterruptedException {
        Set<String> types = Set.of(arguments[1].split(",", -1));
        serve(arguments[0], pools -> {
            List<Job> jobs = new ArrayList<>();
            for (int i = 2; i < arguments.length; i += 3) {
                jobs.addAll(new Jobs(arguments[i], arguments[i + 1], pools.apply(arguments[i + 2])).all());
            }
            jobs.removeIf(job -> !types.contains(job.type().name()));
            return jobs;
        });
    }

    /** Defines the jobs of a process. */
    interface Definitions {
        /** @param pools opens a pool for a JDBC URL */
        List<Job> define(Function<String, DataSource> pools);
    }

    /** Runs the jobs in this process, with breakpoints, until the test ends. */
    static void serve(String endpoints, Definitions definitions) throws IOException, InterruptedException {
        Path own = Path.of("").toAbsolutePath();
        Breakpoints breakpoints = new Breakpoints(own.getParent(), own);
        TableSync sync = TableSync.of(breakpoints.wrap(Clients.open(endpoints, "jobs")));
        definitions.define(url -> breakpoints.wrap(SyncDatabase.pool(url))).forEach(sync::run);
        while (sync.jobs().stream().anyMatch(job -> job.status().state() == JobStatus.State.STARTING)) {
            TimeUnit.MILLISECONDS.sleep(50);
        }
        Files.createFile(own.resolve(READY));
        // Ends with the test's JVM, which holds the other end of this pipe.
        System.in.readAllBytes();
        System.exit(0);
    }

    /** Waits until all processes run, and then until one of them has had the fault at the step and has recovered. */
    void inject(Fault fault, Step step, Meanwhile meanwhile) throws Exception {
        awaitReady();
        Files.createFile(Breakpoints.request(shared, step, fault));
        ServerProcess victim = Poll.until(
                "a process to reach " + step,
                TIMEOUT,
                () -> processes.stream()
                        .filter(process -> Files.exists(file(process, Breakpoints.HIT)))
                        .findAny());
        if (fault == Fault.KILL) {
            victim.kill();
        } else if (fault == Fault.PAUSE) {
            victim.pause();
            eventually(
                    "SIGSTOP to take effect",
                    () -> assertThat(victim.isStopped()).isTrue());
        }
        Files.delete(file(victim, Breakpoints.HIT));
        meanwhile.run();
        if (fault == Fault.KILL) {
            restart(victim);
            return;
        }
        if (fault == Fault.PAUSE) {
            victim.resume();
        }
        Path continued = file(victim, Breakpoints.CONTINUED);
        eventually(
                "the job to continue after " + fault + " at " + step,
                () -> assertThat(continued).exists());
        Files.delete(continued);
    }

    /** Kills all processes, whatever they are doing, and restarts them. */
    void killAll() throws IOException {
        awaitReady();
        processes.forEach(ServerProcess::kill);
        for (ServerProcess process : processes) {
            restart(process);
        }
    }

    private void restart(ServerProcess process) throws IOException {
        Files.delete(file(process, READY));
        process.start(command);
    }

    void awaitReady() {
        for (ServerProcess process : processes) {
            Poll.until("the jobs in " + process.directory() + " to start", TIMEOUT, () -> {
                assertThat(process.isAlive())
                        .as("the process of %s is alive", process.logFile())
                        .isTrue();
                return Optional.of(file(process, READY)).filter(Files::exists);
            });
        }
    }

    /** Returns what the processes have printed. */
    String log() {
        return processes.stream().map(ServerProcess::log).collect(Collectors.joining());
    }

    private static Path file(ServerProcess process, String name) {
        return process.directory().resolve(name);
    }

    @Override
    public void close() {
        processes.forEach(ServerProcess::close);
    }
}
