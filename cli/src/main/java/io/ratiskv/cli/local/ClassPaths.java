package io.ratiskv.cli.local;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the class paths of members and gateways, which kvctl's launcher passes in system properties. */
final class ClassPaths {
    private ClassPaths() {}

    /**
     * Returns the class path in a property. {@code @FILE} names a file of the build that lists the jars, because a
     * command in a Windows batch file is limited to 8,191 characters.
     */
    static Optional<String> inProperty(String name) {
        return Optional.ofNullable(System.getProperty(name))
                .map(value -> value.startsWith("@") ? listedIn(Path.of(value.substring(1))) : value);
    }

    static String listedIn(Path file) {
        try {
            return Files.readString(file)
                    .lines()
                    .limit(1)
                    .flatMap(line -> Stream.of(line.split(":")))
                    .map(jar -> file.resolveSibling(jar).toString())
                    .collect(Collectors.joining(File.pathSeparator));
        } catch (IOException e) {
            throw new LocalClusterException("cannot read " + file + ": unpack the release again", e);
        }
    }
}
