package io.ratiskv.jepsen.cluster;

import io.ratiskv.testing.ClassArchive;
import io.ratiskv.testing.Jvms;
import java.io.File;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Describes how to start a member's process: the main class, class path, JVM flags and arguments.
 *
 * @param mainClass the name of the main class, because this module never imports the server
 * @param jvmFlags flags and system properties ({@code -Xmx448m}, {@code -Dname=value})
 * @param arguments the program's arguments
 * @param classPath the value of {@code CLASSPATH}; a long class path would exceed the command line limit
 */
public record ServerCommand(String mainClass, List<String> jvmFlags, List<String> arguments, String classPath) {
    /** The product's own main class. */
    public static final String SERVER_MAIN = "io.ratiskv.server.KvServerMain";

    /** Its twin with mechanisms that can be sabotaged, in the server's test sources. */
    public static final String SABOTAGED_MAIN = "io.ratiskv.server.testing.SabotagedServerMain";

    /** Its twin that reads one more log format, as the next version may, in the server's test sources. */
    public static final String NEXT_MAIN = "io.ratiskv.server.testing.NextServerMain";

    public ServerCommand {
        jvmFlags = List.copyOf(jvmFlags);
        arguments = List.copyOf(arguments);
    }

    /** The same with further arguments. */
    public ServerCommand with(String... more) {
        List<String> all = new ArrayList<>(arguments);
        all.addAll(List.of(more));
        return new ServerCommand(mainClass, jvmFlags, all, classPath);
    }

    /** The same with another main class. */
    public ServerCommand running(String otherMainClass) {
        return new ServerCommand(otherMainClass, jvmFlags, arguments, classPath);
    }

    /**
     * A member's, with the class path that members need and their loaded classes at hand.
     *
     * @param flags of its JVM that other members may not have; {@code common} are those of all
     */
    static ServerCommand ofMember(
            ShippedPrograms programs,
            String mainClass,
            List<String> common,
            List<String> flags,
            List<String> arguments) {
        List<String> all = new ArrayList<>(common);
        all.addAll(flags);
        // Unpacked once, not at every start: 17 MB each, which hundreds of starts would write.
        all.add("-Dratiskv.native-code=" + ClusterSpec.RUNS.resolve("native-code"));
        all.addAll(ClassArchive.flags(programs.archivedClassPath()));
        return new ServerCommand(mainClass, all, arguments, programs.memberClassPath());
    }

    /** Class path of this JVM, for processes that are started in directories of their own. */
    public static String ownClassPath() {
        return absolute(System.getProperty("java.class.path", ""));
    }

    static String absolute(String classPath) {
        return Stream.of(classPath.split(Pattern.quote(File.pathSeparator)))
                .map(entry -> Path.of(entry).toAbsolutePath().toString())
                .collect(Collectors.joining(File.pathSeparator));
    }

    /**
     * Where this class is on the class path, with a separator behind it: for processes that have everything else of
     * another build.
     */
    public static String classesOf(Class<?> type) {
        return Path.of(URI.create(
                        type.getProtectionDomain().getCodeSource().getLocation().toString()))
                + File.pathSeparator;
    }

    /**
     * Compiles classes of the current module again for the libraries of another release, which accept the same source
     * but not the same class files. Returns the start of a class path.
     *
     * @param tree {@code main} or {@code test}
     */
    public static String recompiled(String libraries, Path directory, String tree, Class<?>... types) {
        List<String> arguments = new ArrayList<>(List.of("-proc:none", "-parameters", "-d", directory.toString()));
        arguments.addAll(List.of("-cp", libraries + File.pathSeparator + ownClassPath()));
        for (Class<?> type : types) {
            arguments.add("src/" + tree + "/java/" + type.getName().replace('.', '/') + ".java");
        }
        if (ToolProvider.findFirst("javac").orElseThrow().run(System.out, System.err, arguments.toArray(String[]::new))
                != 0) {
            throw new IllegalStateException("cannot compile " + List.of(types) + " with " + libraries);
        }
        return directory + File.pathSeparator;
    }

    /** Whether the class can be found on this JVM's class path. Does not initialise it. */
    public static boolean exists(String mainClass) {
        try {
            Class.forName(mainClass, false, ServerCommand.class.getClassLoader());
            return true;
        } catch (ClassNotFoundException e) {
            return false;
        }
    }

    List<String> commandLine() {
        List<String> line = new ArrayList<>();
        line.add(Jvms.JAVA);
        line.addAll(jvmFlags);
        line.add(mainClass);
        line.addAll(arguments);
        return line;
    }
}
