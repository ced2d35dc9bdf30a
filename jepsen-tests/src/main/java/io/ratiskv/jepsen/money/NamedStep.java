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

/**
 * Halts this process at the step named by the property {@value #PROPERTY}. With the value {@code STEP:COUNT}, the
 * process halts without any shutdown, as if killed, when it reaches that step for the COUNT-th time. With the prefix
 * {@value #STOPS}, it pauses there instead, until it receives SIGCONT.
 */
final class NamedStep {
    static final String PROPERTY = "money.halt";

    /** Names the directory in which the process creates a {@link #marker} for each step that it reaches. */
    static final String MARKERS_PROPERTY = "money.markers";

    static final String STOPS = "stop-";

    /** The exit code of a process that has halted itself. */
    static final int EXIT_CODE = 77;

    /** The steps of the service that starts transfers. */
    static final List<String> OF_ROOT = List.of(
            "before-prepare",
            "after-prepare",
            "before-decision",
            "after-decision",
            "before-commit-prepared",
            "after-commit-prepared",
            "before-local-commit",
            "after-local-commit");

    /** Steps of a service that is called. */
    static final List<String> OF_PARTICIPANT = List.of(
            "before-prepare",
            "after-prepare",
            "before-answer",
            "before-commit-prepared",
            "after-commit-prepared",
            "before-local-commit",
            "after-local-commit");

    private static final String[] WANTED =
            System.getProperty(PROPERTY, "none:0").split(":", 2);
    private static final AtomicInteger LEFT = new AtomicInteger(Integer.parseInt(WANTED[1]));
    private static final Set<String> REACHED = ConcurrentHashMap.newKeySet();

    /**
     * Steps count only after the process has worked for as long as it took to reach its first step. Otherwise, on a
     * slow machine, the services would spend nearly the whole run starting.
     */
    private static final long ARMED_AT_UPTIME_MILLIS = 2 * uptimeMillis();

    private NamedStep() {}

    private static long uptimeMillis() {
        return ManagementFactory.getRuntimeMXBean().getUptime();
    }

    static Path marker(Path directory, String step) {
        return directory.resolve("reached-" + step);
    }

    static void reached(String step) {
        if (REACHED.add(step)) {
            mark(step);
        }
        boolean stops = WANTED[0].equals(STOPS + step);
        boolean halts = step.equals(WANTED[0]) && uptimeMillis() >= ARMED_AT_UPTIME_MILLIS;
        if ((stops || halts) && LEFT.decrementAndGet() == 0) {
            System.out.println(WANTED[0]);
            System.out.flush();
            if (stops) {
                stop();
            } else {
                Runtime.getRuntime().halt(EXIT_CODE);
            }
        }
    }

    private static void mark(String step) {
        try {
            Files.writeString(marker(Path.of(System.getProperty(MARKERS_PROPERTY)), step), "");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void stop() {
        try {
            new ProcessBuilder(
                            "kill",
                            "-STOP",
                            Long.toString(ProcessHandle.current().pid()))
                    .start()
                    .waitFor();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
