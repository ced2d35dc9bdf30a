package io.ratiskv.cli.local;

import io.ratiskv.protocol.platform.Platform;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Builds the command line of a member: the same Java runtime as kvctl, the server's jars, and the settings as flags.
 *
 * @param classPath the server's class path
 * @param heap the value for {@code -Xmx}; the store's native memory is additional
 * @param javaOptions additional JVM options, which override the defaults
 * @param settings additional member settings, as {@code key=value}
 */
public record ServerJvm(String classPath, String heap, List<String> javaOptions, List<String> settings) {
    /** Default heap of a member. */
    public static final String HEAP = "512m";

    /** Uses the system properties that kvctl's launcher script has set. */
    public static ServerJvm ofProcess(String heap, List<String> settings) {
        String classPath =
                ClassPaths.inProperty("kvctl.server.classpath").orElse(System.getProperty("java.class.path", ""));
        String options = System.getProperty(
                "kvctl.server.java-opts", System.getenv().getOrDefault("KVCTL_SERVER_JAVA_OPTS", ""));
        List<String> javaOptions = Stream.of(options.split("\\s+"))
                .filter(option -> !option.isEmpty())
                .toList();
        return new ServerJvm(classPath, heap, javaOptions, settings);
    }

    private static final String MAIN_CLASS = "io.ratiskv.server.KvServerMain";

    private static final int FIRST_HEAP_MIB = 192;

    private static final Path HUGE_PAGES = Path.of("/sys/kernel/mm/transparent_hugepage/enabled");

    private static final Pattern SIZE = Pattern.compile("(\\d{1,9})([kmg])");

    /** Generous for a JVM that only prints its version. */
    private static final Duration TRIAL_TIME = Duration.ofSeconds(30);

    List<String> line(ClusterDirectory directory, ClusterLayout layout, LocalMember member, List<String> javaFlags) {
        List<String> line = detachedJava(javaFlags);
        line.add(MAIN_CLASS);
        line.add("--member.id=" + member.id());
        line.add("--member.data-directory=" + member.data());
        line.add("--cluster.id=" + layout.clusterId());
        line.add("--cluster.peers=" + layout.peers());
        // A member that has lost its data still has its log file.
        if (Files.notExists(member.log()) && settings.stream().noneMatch(s -> s.startsWith("cluster.founder-wait="))) {
            line.add("--cluster.founder-wait=0s");
        }
        if (layout.isSecured()) {
            line.add("--security.certificates=" + directory.certificatesOf(member.id()));
        }
        if (settings.stream().noneMatch(setting -> setting.startsWith("http.listen="))) {
            line.add("--http.listen=" + member.place().http());
        }
        settings.forEach(setting -> line.add("--" + setting));
        return line;
    }

    /** As {@link #java}, for a process that outlives kvctl. */
    List<String> detachedJava(List<String> flags) {
        List<String> line = new ArrayList<>(Platform.CURRENT.detach());
        line.addAll(java(flags));
        if (Runtime.version().feature() < 26) { // As in server_options of launch.sh.
            line.add("-XX:+AlwaysActAsServerClassMachine");
        }
        return line;
    }

    /** Returns the command line for another main class in the server's jars. */
    List<String> program(String mainClass, List<String> words) {
        List<String> line = java(List.of());
        line.add(mainClass);
        line.addAll(words);
        return line;
    }

    /** Returns whether the members' JVM starts with these additional flags. */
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

    /** Returns the JVM's command line up to the main class. */
    List<String> java(List<String> flags) {
        List<String> line = new ArrayList<>();
        line.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        line.add("-Xmx" + heap);
        // As in member.options. By default, direct memory could grow as large as the heap.
        line.add("-XX:MaxDirectMemorySize=256m");
        line.addAll(sharedOptions());
        if (javaOptions.contains("-XX:TieredStopAtLevel=1")) { // That option asks for as little compiling as possible.
            line.removeIf(option -> option.matches("-XX:Tier.*(Threshold|FreqLog)=.*"));
        }
        // As in bin/ratis-kv-server of a release. The JVM does not start if the initial heap exceeds the maximum.
        if (!isSmallerThan(heap, FIRST_HEAP_MIB) && javaOptions.stream().noneMatch(ServerJvm::boundsHeap)) {
            line.add("-Xms" + FIRST_HEAP_MIB + "m");
        }
        if (Platform.CURRENT.hasKernelFiles()) {
            line.addAll(hugePages(HUGE_PAGES));
        }
        line.addAll(flags);
        line.addAll(javaOptions);
        line.add("-cp");
        line.add(classPath);
        return line;
    }

    private static List<String> sharedOptions() {
        try (InputStream file = Objects.requireNonNull(ServerJvm.class.getResourceAsStream("jvm.options"))) {
            return new String(file.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> line.startsWith("-"))
                    .toList();
        } catch (IOException e) {
            throw new LocalClusterException("cannot read jvm.options in the jar of kvctl: " + e.getMessage(), e);
        }
    }

    /**
     * Requests transparent huge pages if Linux provides them only on request. On other systems the JVM rejects this
     * option.
     */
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

    /** Returns false for an invalid size, which the JVM will report. */
    private static boolean isSmallerThan(String size, long mebibytes) {
        Matcher parts = SIZE.matcher(size.toLowerCase(Locale.ROOT));
        return parts.matches()
                && Long.parseLong(parts.group(1)) << (10 * "kmg".indexOf(parts.group(2))) < mebibytes << 10;
    }
}
