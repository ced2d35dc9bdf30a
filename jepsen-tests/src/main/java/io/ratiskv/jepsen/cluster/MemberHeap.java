package io.ratiskv.jepsen.cluster;

import io.ratiskv.testing.Jvms;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Measures a member's heap and threads from outside, with {@code jcmd} and {@code /proc}. */
public final class MemberHeap {
    /** The heap, or each of its generations, has a line with a total. */
    private static final Pattern USED = Pattern.compile(" total .*?used (\\d+)K");

    private MemberHeap() {}

    /** Runs a full garbage collection, which pauses the process. */
    public static void collect(ServerProcess process) {
        jcmd(process, "GC.run");
    }

    /** Bytes in use after a collection. */
    public static long afterCollection(ServerProcess process) {
        collect(process);
        return used(process);
    }

    /** Bytes in use, garbage included. */
    public static long used(ServerProcess process) {
        return used(jcmd(process, "GC.heap_info"));
    }

    /** @param heapInfo in the format of the collector in use */
    static long used(String heapInfo) {
        Matcher used = USED.matcher(heapInfo);
        long kibibytes = 0;
        boolean found = false;
        while (used.find()) {
            kibibytes += Long.parseLong(used.group(1));
            found = true;
        }
        if (!found) {
            throw new IllegalStateException("jcmd GC.heap_info reported no use of the heap: " + heapInfo);
        }
        return kibibytes * 1024;
    }

    /** Threads of the process. */
    public static long threads(ServerProcess process) {
        long pid = pid(process);
        try (Stream<String> lines = Files.lines(Path.of("/proc/" + pid + "/status"))) {
            return lines.filter(line -> line.startsWith("Threads:"))
                    .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")))
                    .findFirst()
                    .orElse(0);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static long pid(ServerProcess process) {
        return process.pid().orElseThrow(() -> new IllegalStateException("the member does not run"));
    }

    private static String jcmd(ServerProcess process, String command) {
        try {
            Process asked = new ProcessBuilder(Jvms.tool("jcmd"), Long.toString(pid(process)), command)
                    .redirectErrorStream(true)
                    .start();
            String output = new String(asked.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            if (asked.waitFor() != 0) {
                throw new IllegalStateException("jcmd " + command + " failed: " + output);
            }
            return output;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", e);
        }
    }
}
