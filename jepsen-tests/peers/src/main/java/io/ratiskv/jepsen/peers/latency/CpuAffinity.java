package io.ratiskv.jepsen.peers.latency;

import java.io.IOException;
import java.util.List;

/** Pins processes to CPUs with the Linux command {@code taskset}. */
final class CpuAffinity {
    private CpuAffinity() {}

    /**
     * Pins the members to the first half of the CPUs and this process to the second half. This applies to existing and
     * future threads.
     *
     * @throws IllegalStateException if there is only one CPU, or if {@code taskset} fails
     */
    static void divide(List<Long> members) throws IOException, InterruptedException {
        int all = Runtime.getRuntime().availableProcessors();
        if (all < 2) {
            throw new IllegalStateException("--apart needs at least two CPUs");
        }
        for (long member : members) {
            place(member, 0, all / 2 - 1);
        }
        place(ProcessHandle.current().pid(), all / 2, all - 1);
    }

    static void place(long process, int first, int last) throws IOException, InterruptedException {
        List<String> command = List.of("taskset", "-acp", first + "-" + last, Long.toString(process));
        int exit = new ProcessBuilder(command)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start()
                .waitFor();
        if (exit != 0) {
            throw new IllegalStateException(String.join(" ", command) + " failed, exit code " + exit);
        }
    }
}
