package io.ratiskv.jepsen.money;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/**
 * Halts this process at the step named by the property {@value #PROPERTY}. With the value {@code STEP:COUNT}, the
 * process halts without any shutdown, as if killed, when it reaches that step for the COUNT-th time. With
 * {@code STEP@PLACE:COUNT}, only the steps in that place count. Also holds threads at {@link Breakpoint}s.
 */
final class NamedStep {
    static final String PROPERTY = "money.halt";

    /** Names the directory in which the process creates a {@link #marker} for each step, and looks for breakpoints. */
    static final String MARKERS_PROPERTY = "money.markers";

    /** Names a step at which the process first pauses, once it is busy, until it receives SIGCONT. */
    static final String STOP_PROPERTY = "money.stop";

    private static final int STOP_COUNT = 5;

    /** The time after the pause in which the process does not halt, so that its threads can complete their steps. */
    private static final long RESUMED_MILLIS = 5_000;

    /** The exit code of a process that has halted itself. */
    static final int EXIT_CODE = 77;

    /** The steps of the service that starts transfers. */
    private static final List<String> OF_ROOT = List.of(
            "before-prepare",
            "after-prepare",
            "before-decision",
            "after-decision",
            "before-commit-prepared",
            "after-commit-prepared",
            "before-local-commit",
            "after-local-commit");

    /** Steps of a service that is called. */
    private static final List<String> OF_PARTICIPANT = List.of(
            "before-prepare",
            "after-prepare",
            "before-answer",
            "before-commit-prepared",
            "after-commit-prepared",
            "before-local-commit",
            "after-local-commit");

    static final List<String> ALL =
            Stream.concat(OF_ROOT.stream(), OF_PARTICIPANT.stream()).distinct().toList();

    private static final String[] WANTED =
            System.getProperty(PROPERTY, "none:0").split(":", 2);
    private static final AtomicInteger LEFT = new AtomicInteger(Integer.parseInt(WANTED[1]));
    private static final String STOP_STEP = System.getProperty(STOP_PROPERTY, "");
    private static final AtomicInteger LEFT_TO_STOP = new AtomicInteger(STOP_COUNT);
    private static final Set<String> REACHED = ConcurrentHashMap.newKeySet();

    /**
     * Steps count only after the process has worked for as long as it took to reach its first step. Otherwise, on a
     * slow machine, the services would spend nearly the whole run starting.
     */
    private static volatile long armedAtUptimeMillis = STOP_STEP.isEmpty() ? 2 * uptimeMillis() : Long.MAX_VALUE;

    private NamedStep() {}

    private static long uptimeMillis() {
        return ManagementFactory.getRuntimeMXBean().getUptime();
    }

    static Path marker(Path directory, String step) {
        return directory.resolve("reached-" + step);
    }

    static List<String> of(String service) {
        return service.equals(Transfer.A) ? OF_ROOT : OF_PARTICIPANT;
    }

    /** Returns the name of a step in one place. The decision belongs to no place. */
    static String at(String step, String place) {
        return step.endsWith("-decision") ? step : step + "@" + place;
    }

    static void reached(String step, String place) {
        String here = at(step, place);
        if (REACHED.add(here)) {
            mark(here);
        }
        new Breakpoint(directory(), here).pass();
        if (step.equals(STOP_STEP) && LEFT_TO_STOP.decrementAndGet() == 0) {
            System.out.println("stop-" + step);
            stop();
            armedAtUptimeMillis = uptimeMillis() + RESUMED_MILLIS;
        }
        boolean isWanted = step.equals(WANTED[0]) || here.equals(WANTED[0]);
        if (isWanted && uptimeMillis() >= armedAtUptimeMillis && LEFT.decrementAndGet() == 0) {
            System.out.println(WANTED[0]);
            System.out.flush();
            Runtime.getRuntime().halt(EXIT_CODE);
        }
    }

    private static Path directory() {
        return Path.of(System.getProperty(MARKERS_PROPERTY));
    }

    private static void mark(String step) {
        try {
            Files.writeString(marker(directory(), step), "");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void stop() {
        try {
            new ProcessBuilder(
                            "sh", "-c", "kill -STOP " + ProcessHandle.current().pid())
                    .start()
                    .waitFor();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
