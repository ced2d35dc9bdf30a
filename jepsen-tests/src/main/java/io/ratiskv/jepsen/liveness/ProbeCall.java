package io.ratiskv.jepsen.liveness;

import java.util.List;
import java.util.regex.Pattern;

/**
 * One finished call of a client, which its process reports as a line of output. Times are those of the wall clock.
 *
 * @param failure empty if the call succeeded
 */
record ProbeCall(String client, long startMillis, long endMillis, String failure) {
    private static final Pattern LINE = Pattern.compile("call (\\S+) (\\d+) (\\d+) (.*)\n");

    /** Ignores other output, and a line that is still being written. */
    static List<ProbeCall> parse(String output) {
        return LINE.matcher(output)
                .results()
                .map(line -> new ProbeCall(
                        line.group(1), Long.parseLong(line.group(2)), Long.parseLong(line.group(3)), line.group(4)))
                .toList();
    }

    String line() {
        return "call " + client + " " + startMillis + " " + endMillis + " " + failure.replaceAll("\\R", " ") + "\n";
    }

    boolean succeeded() {
        return failure.isEmpty();
    }
}
