package io.ratiskv.jepsen.system;

import io.ratiskv.testing.Checkout;
import io.ratiskv.testing.ClassArchive;
import io.ratiskv.testing.Jvms;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The programs, libraries and alerting rules of a built checkout.
 *
 * @param version such as {@code 0.9.0-SNAPSHOT}
 */
record Release(Path root, String version) {
    private static final Pattern VERSION = Pattern.compile("<version>([^<]+)</version>");

    /** Returns the release under test: {@code -Dsystem.release}, or this checkout. */
    static Release underTest() {
        return named("system.release").orElseGet(() -> in(Checkout.root()));
    }

    /** Returns the release on which some seeds begin: {@code -Dold.build}. */
    static Optional<Release> previous() {
        return named("old.build");
    }

    private static Optional<Release> named(String property) {
        return Optional.ofNullable(System.getProperty(property)).map(root -> in(Path.of(root)));
    }

    private static Release in(Path root) {
        Matcher version = VERSION.matcher(TextFiles.read(root.resolve("pom.xml")));
        if (!version.find()) {
            throw new IllegalArgumentException(root + " is not a checkout of ratis-kv: its POM has no version");
        }
        return new Release(root.toAbsolutePath().normalize(), version.group(1));
    }

    /** Returns whether this is release 0.8, whose manual tells every application and sync file to set defaults. */
    boolean needsDefaults() {
        return version.startsWith("0.8.");
    }

    Path kvctl() {
        return root.resolve("bin/kvctl");
    }

    /** Returns the command that runs {@code member} or {@code gateway} with its launcher's options, but frugally. */
    List<String> command(String program, String mainClass, String... arguments) {
        String classPath = Checkout.classPath(root.resolve("cli/target"), program);
        List<String> line = new ArrayList<>();
        line.add(Jvms.JAVA);
        line.addAll(Checkout.jvmOptions(root, program));
        line.addAll(Jvms.FRUGAL);
        if (program.equals("member")) {
            line.addAll(ClassArchive.flags(classPath));
        }
        line.addAll(List.of("-Xms32m", "-Xmx512m", "-XX:MaxNewSize=32m", "-cp", classPath, mainClass));
        line.addAll(List.of(arguments));
        return line;
    }

    /** Returns the jars that a Spring service needs: client, transactions, SQL sync, telemetry and starter. */
    List<Path> libraries() {
        return List.of(
                library("kv-client", "kv-client"),
                library("kv-client/transactions", "kv-transactions"),
                library("kv-client/sql-sync", "kv-sql-sync"),
                library("kv-client/telemetry", "kv-telemetry"),
                library("kv-client/spring-boot", "kv-spring-boot-starter"));
    }

    /** A full build and {@code bin/build} write to different directories; the later one counts. */
    private Path library(String module, String artifact) {
        return Stream.of("target", "target/quick")
                .map(target -> root.resolve(module).resolve(target).resolve(artifact + "-" + version + ".jar"))
                .filter(Files::exists)
                .max(Comparator.comparing(jar -> {
                    try {
                        return Files.getLastModifiedTime(jar);
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                }))
                .orElseThrow(() -> new IllegalStateException(
                        artifact + " is not built in " + root + "; run bin/build " + module + " there"));
    }

    /** Returns the resource for the Prometheus operator that has the alerting rules. */
    String alertRules() {
        return TextFiles.read(root.resolve("deploy/monitoring/alerts.yaml"));
    }
}
