package io.ratiskv.jepsen.peers;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Where the processors' time goes during a workload, by {@link CpuPart}: from Linux' account of each thread, which has the
 * kernel's work and native threads, too, and slows nobody down. A thread that ends meanwhile is not counted.
 *
 * <p>Thread: one.
 */
final class CpuProfile {
    private static final double TICKS_PER_SECOND = 100;

    /** The id of the system: hexadecimal up to Java 18, decimal since. */
    private static final Pattern DUMPED = Pattern.compile("^\"(.*)\".* nid=(\\w+) ", Pattern.MULTILINE);

    /** Of {@code stat}, counted from behind the name: user and system time. */
    private static final int USER_FIELD = 11;

    private final List<Long> members;

    /** Linux keeps 15 characters of a name, which do not tell the threads of Ratis apart. */
    private final Map<Long, String> javaNames = new HashMap<>();

    private Map<Long, Used> before = Map.of();
    private Duration generatorBefore = Duration.ZERO;
    private long begunNanos;

    record Used(String name, double seconds) {}

    /** Asks these processes for their threads' names, which takes a moment: before anything is measured. */
    CpuProfile(List<Long> members) throws IOException, InterruptedException {
        this.members = members;
        for (long member : members) {
            javaNames.putAll(names(threadDump(member)));
        }
    }

    void begin() throws IOException {
        before = threads();
        generatorBefore = generator();
        begunNanos = System.nanoTime();
    }

    /** Of all processors' time since {@link #begin}, by {@link CpuPart#key}; none without members. */
    Map<String, Double> shares() throws IOException {
        if (members.isEmpty()) {
            return Map.of();
        }
        double all = Runtime.getRuntime().availableProcessors() * (System.nanoTime() - begunNanos) / 1e9;
        Map<String, Double> shares = new LinkedHashMap<>();
        Stream.of(CpuPart.values()).forEach(part -> shares.put(part.key(), 0.0));
        shares.put(CpuPart.GENERATOR.key(), generator().minus(generatorBefore).toNanos() / 1e9 / all);
        threads().forEach((id, now) -> {
            double seconds =
                    now.seconds() - before.getOrDefault(id, new Used("", 0)).seconds();
            shares.merge(
                    CpuPart.ofThread(javaNames.getOrDefault(id, now.name())).key(), seconds / all, Double::sum);
        });
        return shares;
    }

    private static Duration generator() {
        return ProcessHandle.current().info().totalCpuDuration().orElse(Duration.ZERO);
    }

    private Map<Long, Used> threads() throws IOException {
        Map<Long, Used> threads = new HashMap<>();
        for (long member : members) {
            for (Path task : tasksOf(member)) {
                try {
                    threads.put(
                            Long.valueOf(task.getFileName().toString()), used(Files.readString(task.resolve("stat"))));
                } catch (IOException e) {
                    if (Files.exists(task)) {
                        throw e; // Else it has ended just now.
                    }
                }
            }
        }
        return threads;
    }

    private static List<Path> tasksOf(long pid) throws IOException {
        try (Stream<Path> tasks = Files.list(Path.of("/proc", Long.toString(pid), "task"))) {
            return tasks.toList();
        } catch (NoSuchFileException ended) {
            return List.of();
        }
    }

    /** @param stat a thread's file of that name; the name in it may have spaces and brackets */
    static Used used(String stat) {
        int nameEnd = stat.lastIndexOf(')');
        String[] fields = stat.substring(nameEnd + 2).split(" ");
        long ticks = Long.parseLong(fields[USER_FIELD]) + Long.parseLong(fields[USER_FIELD + 1]);
        return new Used(stat.substring(stat.indexOf('(') + 1, nameEnd), ticks / TICKS_PER_SECOND);
    }

    /** By the system's ids. */
    static Map<Long, String> names(String threadDump) {
        Map<Long, String> names = new HashMap<>();
        for (Matcher thread = DUMPED.matcher(threadDump); thread.find(); ) {
            names.put(Long.decode(thread.group(2)), thread.group(1));
        }
        return names;
    }

    private static String threadDump(long pid) throws IOException, InterruptedException {
        String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
        Process asking = new ProcessBuilder(jcmd, Long.toString(pid), "Thread.print")
                .redirectErrorStream(true)
                .start();
        String printed = new String(asking.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (asking.waitFor() != 0) {
            throw new IOException("jcmd cannot list the threads of process " + pid + ": " + printed);
        }
        return printed;
    }
}
