package io.ratiskv.jepsen.cluster;

import io.ratiskv.testing.Checkout;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Locates another build of the server, to run alongside this one. It is either a directory that contains the jars
 * (directly or in {@code lib}), or a checkout in which {@code bin/build cli} has been run.
 */
public final class Distribution {
    private final String classPath;

    private Distribution(String classPath) {
        this.classPath = classPath;
    }

    /** @throws IllegalArgumentException if there is no server in it, with what was expected */
    public static Distribution in(Path directory) {
        try {
            Path built = directory.resolve("cli/target").toAbsolutePath();
            if (Files.exists(built.resolve("member.classpath"))) {
                return new Distribution(Checkout.classPath(built, "member"));
            }
            for (Path jars : List.of(directory.resolve("lib"), directory)) {
                List<Path> found = jarsIn(jars);
                if (!found.isEmpty()) {
                    return new Distribution(found.stream()
                            .map(jar -> jar.toAbsolutePath().toString())
                            .collect(Collectors.joining(File.pathSeparator)));
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        throw new IllegalArgumentException("no build of the server in " + directory + ": name a directory of its jars,"
                + " or a checkout in which 'bin/build cli' was run");
    }

    private static List<Path> jarsIn(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> file.toString().endsWith(".jar"))
                    .sorted()
                    .toList();
        }
    }

    /** Of everything that this build's programs need, clients included. */
    public String classPath() {
        return classPath;
    }

    /** The member's command, but of this build. */
    public ServerCommand command(ServerCommand own) {
        return new ServerCommand(
                ServerCommand.SERVER_MAIN,
                own.jvmFlags().stream()
                        // Classes of ours that were kept are none of theirs.
                        .filter(flag -> !flag.startsWith("-XX:SharedArchiveFile"))
                        .toList(),
                own.arguments(),
                classPath);
    }
}
