package io.ratiskv.jepsen.peers.harness;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;

/**
 * A reading of the CPU time used since the machine started, to detect interference from other programs. Waiting for a
 * CPU costs a transaction far more than its own work, so such interference makes the results meaningless.
 *
 * @param busySeconds the CPU time of all processes
 * @param allSeconds the time of all CPUs, including idle time
 * @param ownSeconds the CPU time of this process and its running descendants
 * @param stolenSeconds the time for which the hypervisor has withheld CPUs from this virtual machine
 */
public record ProcessorTime(double busySeconds, double allSeconds, double ownSeconds, double stolenSeconds) {
    private static final double TICKS_PER_SECOND = 100;

    public static ProcessorTime now() throws IOException {
        String[] fields = Files.readAllLines(Path.of("/proc/stat")).get(0).split("\\s+");
        double all = 0;
        // The fields are user, nice, system, idle, iowait, irq, softirq and steal. Guest time is included in user.
        for (int i = 1; i <= 8; i++) {
            all += Long.parseLong(fields[i]) / TICKS_PER_SECOND;
        }
        double idle = (Long.parseLong(fields[4]) + Long.parseLong(fields[5])) / TICKS_PER_SECOND;
        double stolen = Long.parseLong(fields[8]) / TICKS_PER_SECOND;
        ProcessHandle self = ProcessHandle.current();
        double own = Stream.concat(Stream.of(self), self.descendants())
                .mapToDouble(process ->
                        process.info().totalCpuDuration().orElse(Duration.ZERO).toMillis() / 1e3)
                .sum();
        return new ProcessorTime(all - idle - stolen, all, own, stolen);
    }

    /** Returns the CPU time of a process, without that of its running JIT compiler threads. */
    public static double secondsWithoutCompilers(long pid) throws IOException {
        return secondsIn(Files.readString(Path.of("/proc", Long.toString(pid), "stat")))
                - compilerSeconds(pid).values().stream()
                        .mapToDouble(Double::doubleValue)
                        .sum();
    }

    /** Returns the CPU time of each running JIT compiler thread of a process, by its id. */
    static Map<Long, Double> compilerSeconds(long pid) throws IOException {
        Map<Long, Double> seconds = new HashMap<>();
        try (DirectoryStream<Path> threads = Files.newDirectoryStream(Path.of("/proc", Long.toString(pid), "task"))) {
            for (Path thread : threads) {
                try {
                    String stat = Files.readString(thread.resolve("stat"));
                    if (stat.contains(" CompilerThre)")) {
                        seconds.put(Long.valueOf(stat.substring(0, stat.indexOf(' '))), secondsIn(stat));
                    }
                } catch (IOException e) {
                    if (Files.exists(thread)) { // Otherwise the thread has ended since it was listed.
                        throw e;
                    }
                }
            }
        }
        return seconds;
    }

    /** User and system time are the 12th and 13th field after the name, which may contain any character. */
    private static double secondsIn(String stat) {
        String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
        return (Long.parseLong(fields[11]) + Long.parseLong(fields[12])) / TICKS_PER_SECOND;
    }

    /** Returns the share of CPU time that other programs have used since an earlier reading. */
    public double othersSince(ProcessorTime before) {
        return shareSince(before, (busySeconds - before.busySeconds) - (ownSeconds - before.ownSeconds));
    }

    /** Returns the share of CPU time that the hypervisor has withheld since an earlier reading. */
    double stolenSince(ProcessorTime before) {
        return shareSince(before, stolenSeconds - before.stolenSeconds);
    }

    private double shareSince(ProcessorTime before, double seconds) {
        return Math.max(0, seconds) / Math.max(1 / TICKS_PER_SECOND, allSeconds - before.allSeconds);
    }
}
