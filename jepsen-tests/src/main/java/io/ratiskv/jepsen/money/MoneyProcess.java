package io.ratiskv.jepsen.money;

import io.ratiskv.jepsen.cluster.Distribution;
import io.ratiskv.jepsen.cluster.LocalCluster;
import io.ratiskv.jepsen.cluster.Poll;
import io.ratiskv.jepsen.cluster.ServerCommand;
import io.ratiskv.jepsen.cluster.ServerProcess;
import io.ratiskv.jepsen.holder.EventFile;
import io.ratiskv.jepsen.money.MoneyService.Settings;
import io.ratiskv.jepsen.money.SagaInput.Kind;
import io.ratiskv.jepsen.money.SagaInput.Response;
import io.ratiskv.jepsen.money.Transfer.Protocol;
import io.ratiskv.jepsen.money.Transfer.Report;
import io.ratiskv.jepsen.wire.Identity;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Runs one service, and restarts it whenever it has halted itself. Each process halts at the next step, in the next
 * place, and every second one has a pool with auto-commit off.
 */
final class MoneyProcess implements AutoCloseable {
    /** How often a step is passed before the process halts there, at most, in all places together. */
    private static final int COUNT_MAX = 25;

    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(20);

    /** The libraries that an application adds to those of a build. */
    private static final Pattern APPLICATION_JARS =
            Pattern.compile("(HikariCP|postgresql|mysql-connector-j|mariadb-java-client)-.*\\.jar");

    private final ServerProcess process;
    private final Settings settings;
    private final Sabotage sabotage;
    private final Optional<Distribution> oldBuild;
    private final List<String> steps;
    private final Random random;
    private final List<Path> events = new ArrayList<>();
    private final Map<String, Integer> deaths = new TreeMap<>();
    private FrontEnd.Kind kind;
    private String step = "";
    private int halts;

    MoneyProcess(Settings settings, Sabotage sabotage, Optional<Distribution> oldBuild, Path directory, long seed) {
        this.process = new ServerProcess(settings.name(), directory.resolve("service-" + settings.name()));
        this.settings = settings;
        this.sabotage = sabotage;
        this.oldBuild = oldBuild;
        this.kind = settings.kind();
        this.steps = new ArrayList<>(NamedStep.of(settings.name()));
        this.random = new Random(seed);
        Collections.shuffle(steps, random);
    }

    /** Sets the kind of the processes that start from now on. */
    void restartAs(FrontEnd.Kind next) {
        kind = next;
    }

    /** Starts it; it halts at the next step. In each round through the steps, a step has another place. */
    void start() {
        startToStop("");
    }

    /** Like {@link #start}, but once it is busy, it first pauses at this step until it is resumed. */
    void startToStop(String stopStep) {
        List<String> places = settings.places();
        int index = halts % steps.size();
        String place = places.get((index + halts / steps.size()) % places.size());
        start(
                NamedStep.at(steps.get(index), place),
                1 + random.nextInt(COUNT_MAX / places.size()),
                stopStep,
                settings.tellers());
    }

    /** Starts a process that does not halt itself. */
    void startWithoutHalt() {
        start("none", 0, "", settings.tellers());
    }

    /** Kills it while one of its threads is held at this step in its first database. */
    void killAt(String namedStep) throws IOException {
        Breakpoint breakpoint =
                breakpoint(NamedStep.at(namedStep, settings.places().get(0)));
        breakpoint.arm();
        Poll.until(
                "service " + settings.name() + " to reach " + namedStep,
                LocalCluster.START_TIMEOUT,
                () -> Optional.of(breakpoint).filter(Breakpoint::isHit));
        process.kill();
        breakpoint.release();
        deaths.merge(namedStep, 1, Integer::sum);
    }

    /** Kills it and restarts it only to recover unfinished work, without new transfers. */
    void restartToFinish() {
        process.kill();
        start("none", 0, "", 0);
    }

    private void start(String at, int count, String stopStep, int tellers) {
        step = at;
        String run = settings.name() + events.size();
        Path file = process.directory().resolve("events-" + run).toAbsolutePath();
        events.add(file);
        Settings now = new Settings(
                settings.name(),
                settings.databases(),
                settings.addresses(),
                kind,
                events.size() % 2 == 0,
                settings.endpoints(),
                settings.portA(),
                settings.portB(),
                run,
                tellers,
                file);
        List<String> flags = new ArrayList<>(List.of(
                "-Xmx128m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-Xshare:auto",
                sabotage.jvmFlag(),
                "-D" + NamedStep.STOP_PROPERTY + "=" + stopStep,
                "-D" + NamedStep.MARKERS_PROPERTY + "=" + process.directory().toAbsolutePath(),
                "-D" + NamedStep.PROPERTY + "=" + at + ":" + count));
        flags.addAll(Identity.jvmFlags());
        process.start(new ServerCommand(MoneyService.class.getName(), flags, List.of(now.toArguments()), classPath()));
    }

    /** A process of the old build gets no class of this build's product. */
    private String classPath() {
        if (kind != FrontEnd.Kind.OLD_BUILD) {
            return ServerCommand.ownClassPath();
        }
        Stream<String> libraries = Stream.of(ServerCommand.ownClassPath().split(File.pathSeparator))
                .filter(entry ->
                        APPLICATION_JARS.matcher(new File(entry).getName()).matches());
        String jars = Stream.concat(libraries, Stream.of(oldBuild.orElseThrow().classPath()))
                .collect(Collectors.joining(File.pathSeparator));
        return ServerCommand.recompiled(jars, process.logFile().resolveSibling("classes"), "main", Observed.class)
                + ServerCommand.classesOf(MoneyService.class)
                + jars;
    }

    /** Returns whether it has started, which takes a while on a busy machine. */
    boolean isReady() {
        return Files.exists(events.get(events.size() - 1));
    }

    /** Starts the next one if the last has halted. */
    void keepAlive() {
        if (!process.isAlive()) {
            int code = process.awaitExit(Duration.ofSeconds(1)).orElseThrow();
            if (code != NamedStep.EXIT_CODE) {
                throw new IllegalStateException(
                        "service " + settings.name() + " has ended with " + code + ", see " + process.logFile());
            }
            deaths.merge(step, 1, Integer::sum);
            halts++;
            start();
        }
    }

    /** Kills it wherever it is, and starts the next one. */
    void kill() {
        process.kill();
        deaths.merge("any moment", 1, Integer::sum);
        start();
    }

    /** Returns how many processes have been started. */
    int starts() {
        return events.size();
    }

    Breakpoint breakpoint(String at) {
        return new Breakpoint(process.directory(), at);
    }

    /** Sends SIGSTOP. Returns false if the process has just halted. */
    boolean pause() {
        try {
            process.pause();
        } catch (IllegalStateException e) {
            if (process.awaitExit(Duration.ofSeconds(1)).isEmpty()) {
                throw e;
            }
        }
        return Poll.until(
                "service " + settings.name() + " to stop",
                STOP_TIMEOUT,
                () -> process.isStopped() || !process.isAlive() ? Optional.of(process.isAlive()) : Optional.empty());
    }

    boolean isStopped() {
        return process.isStopped();
    }

    void resume() {
        process.resume();
    }

    /** How often it died at which step. */
    Map<String, Integer> deaths() {
        return deaths;
    }

    /** Returns the steps at which it has not halted yet in any place. */
    List<String> missingHalts() {
        return steps.stream()
                .skip(halts)
                .map(name -> "halt service " + settings.name() + " at " + name)
                .toList();
    }

    /** Steps that no process of this service has reached in a place: {@link Observed} may no longer recognize them. */
    List<String> unreachedSteps() {
        return steps.stream()
                .flatMap(name -> settings.places().stream().map(place -> NamedStep.at(name, place)))
                .distinct()
                .filter(name -> !Files.exists(NamedStep.marker(process.directory(), name)))
                .map(name -> settings.name() + " " + name)
                .toList();
    }

    /** Returns the lines that its processes have logged with this prefix. */
    List<String> logged(String prefix) {
        return process.log().lines().filter(line -> line.startsWith(prefix)).toList();
    }

    /** What its tellers have reported. */
    List<Transfer> transfers() {
        return calls(Teller.TRANSFER_EVENT).stream()
                .map(call -> new Transfer(
                        call.arguments().get(0),
                        Protocol.valueOf(call.arguments().get(1)),
                        List.of(call.arguments().get(2).split(",", -1)),
                        Long.parseLong(call.arguments().get(3)),
                        call.result().map(Report::valueOf).orElse(Report.UNKNOWN)))
                .toList();
    }

    /** What its tellers have sent to sagas. */
    List<SagaInput> inputs() {
        return calls(Teller.INPUT_EVENT).stream()
                .map(call -> new SagaInput(
                        call.arguments().get(0),
                        Kind.valueOf(call.arguments().get(1)),
                        call.result().map(Response::valueOf).orElse(Response.UNKNOWN)))
                .toList();
    }

    /** Counts the two-phase commits that its tellers have reported as done, by {@link #pair}. */
    Map<String, Integer> commitsByKinds() {
        Map<String, Integer> counts = new TreeMap<>();
        for (Call call : calls(Teller.KINDS_EVENT)) {
            List<FrontEnd.Kind> kinds =
                    call.arguments().stream().map(FrontEnd.Kind::valueOf).toList();
            counts.merge(pair(kinds.get(0), kinds.get(1)), 1, Integer::sum);
        }
        return counts;
    }

    static String pair(FrontEnd.Kind caller, FrontEnd.Kind called) {
        return caller + " calls " + called;
    }

    private record Call(List<String> arguments, Optional<String> result) {}

    private List<Call> calls(String event) {
        List<Call> all = new ArrayList<>();
        for (Path file : events) {
            Map<Long, Call> calls = new LinkedHashMap<>();
            for (EventFile.Line line : EventFile.read(file)) {
                List<String> words = line.words();
                if (!line.begin()) {
                    calls.computeIfPresent(
                            line.call(), (number, begun) -> new Call(begun.arguments(), Optional.of(words.get(0))));
                } else if (words.get(0).equals(event)) {
                    calls.put(line.call(), new Call(words.subList(1, words.size()), Optional.empty()));
                }
            }
            all.addAll(calls.values());
        }
        return all;
    }

    @Override
    public void close() {
        process.close();
    }
}
