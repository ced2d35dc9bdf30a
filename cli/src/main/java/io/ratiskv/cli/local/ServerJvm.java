package io.ratiskv.cli.local;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * How a member is started: the same Java, the server's jars, its settings as flags.
 *
 * @param classPath of the server
 * @param heap most memory for Java objects, as {@code -Xmx} wants it; the store's memory comes on top
 * @param javaOptions further options for the members' Java; stronger than our own
 * @param settings further settings of the members, {@code key=value}
 */
public record ServerJvm(String classPath, String heap, List<String> javaOptions, List<String> settings) {
    /** Default heap of a member. */
    public static final String HEAP = "512m";

    /** With the properties that the script has set that started this process. */
    public static ServerJvm ofProcess(String heap, List<String> settings) {
        String classPath = System.getProperty("kvctl.server.classpath", System.getProperty("java.class.path", ""));
        List<String> javaOptions = Stream.of(
                        System.getProperty("kvctl.server.java-opts", "").split("\\s+"))
                .filter(option -> !option.isEmpty())
                .toList();
        return new ServerJvm(classPath, heap, javaOptions, settings);
    }

    private static final String MAIN_CLASS = "io.ratiskv.server.KvServerMain";

    private static final int FIRST_HEAP_MIB = 192;

    private static final Path HUGE_PAGES = Path.of("/sys/kernel/mm/transparent_hugepage/enabled");

    private static final Pattern SIZE = Pattern.compile("(\\d{1,9})([kmg])");

    /** Long for a start of Java that runs nothing, on any machine. */
    private static final Duration TRIAL_TIME = Duration.ofSeconds(30);

    List<String> line(ClusterDirectory directory, ClusterLayout layout, LocalMember member, List<String> javaFlags) {
        List<String> line = new ArrayList<>();
        // Out of the terminal's process group, or Ctrl-C at a later kvctl would stop the members too.
        Path setsid = Path.of("/usr/bin/setsid");
        if (Files.isExecutable(setsid)) {
            line.add(setsid.toString());
        }
        line.addAll(java(javaFlags));
        line.add(MAIN_CLASS);
        line.add("--member.id=" + member.id());
        line.add("--member.data-directory=" + member.data());
        line.add("--cluster.id=" + layout.clusterId());
        line.add("--cluster.peers=" + layout.peers());
        if (layout.isSecured()) {
            line.add("--security.certificates=" + directory.certificatesOf(member.id()));
        }
        if (settings.stream().noneMatch(setting -> setting.startsWith("http.listen="))) {
            line.add("--http.listen=" + member.place().http());
        }
        settings.forEach(setting -> line.add("--" + setting));
        return line;
    }

    /** Another program of the server's jars, with these arguments. */
    List<String> program(String mainClass, List<String> words) {
        List<String> line = java(List.of());
        line.add(mainClass);
        line.addAll(words);
        return line;
    }

    /** Whether the members' Java accepts these flags among the others. */
    boolean javaStartsWith(List<String> flags) {
        List<String> line = java(flags);
        line.add("-version");
        try {
            Process trial = new ProcessBuilder(line)
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .start();
            try {
                return trial.waitFor(TRIAL_TIME.toSeconds(), TimeUnit.SECONDS) && trial.exitValue() == 0;
            } finally {
                trial.destroyForcibly();
            }
        } catch (IOException e) {
            throw new LocalClusterException("cannot start " + line.get(0) + ": " + e.getMessage(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /** All that a member's Java is given, but for its environment. */
    List<String> java(List<String> flags) {
        List<String> line = new ArrayList<>();
        line.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        line.add("-Xmx" + heap);
        // These are the image's (member.options). By itself it would be as much as the heap, and on top of it.
        line.add("-XX:MaxDirectMemorySize=256m");
        line.add("-XX:+UseParallelGC");
        line.add("-XX:MaxNewSize=96m");
        line.addAll(List.of("-XX:MaxInlineLevel=6", "-XX:InlineSmallCode=1000", "-XX:FreqInlineSize=150"));
        // As bin/ratis-kv-server of a release. Java does not start if that is more than its heap may be.
        if (!isSmallerThan(heap, FIRST_HEAP_MIB) && javaOptions.stream().noneMatch(ServerJvm::boundsHeap)) {
            line.add("-Xms" + FIRST_HEAP_MIB + "m");
        }
        line.addAll(hugePages(HUGE_PAGES));
        line.add("-XX:+ExitOnOutOfMemoryError");
        // Members look names up often by themselves; an agent may look one up before them, and Java asks for this only
        // once.
        line.add("-Dsun.net.inetaddr.ttl=1");
        if (Runtime.version().feature() >= 24) {
            line.add("--enable-native-access=ALL-UNNAMED");
            line.add("--sun-misc-unsafe-memory-access=allow");
        }
        line.addAll(flags);
        line.addAll(javaOptions);
        line.add("-cp");
        line.add(classPath);
        return line;
    }

    /** Asks for them where Linux gives them only to those who ask. Java of other systems does not start with that option. */
    static List<String> hugePages(Path setting) {
        try {
            return Files.readString(setting).contains("[madvise]")
                    ? List.of("-XX:+UseTransparentHugePages")
                    : List.of();
        } catch (IOException hasNone) {
            return List.of();
        }
    }

    private static boolean boundsHeap(String option) {
        return option.startsWith("-Xmx") || option.startsWith("-XX:MaxHeapSize=");
    }

    /** False for text that is no size: Java says what is wrong with it. */
    private static boolean isSmallerThan(String size, long mebibytes) {
        Matcher parts = SIZE.matcher(size.toLowerCase(Locale.ROOT));
        return parts.matches()
                && Long.parseLong(parts.group(1)) << (10 * "kmg".indexOf(parts.group(2))) < mebibytes << 10;
    }
}
