package io.ratiskv.jepsen.cluster;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The jars and JVM options with which members and gateways are shipped, either by this checkout or by a release. The
 * options are read from the files that the launchers use, so a measurement cannot run with outdated ones.
 */
public final class ShippedPrograms {
    /** The checkout that contains the working directory, with the jars that {@code bin/build cli} has collected. */
    public static final ShippedPrograms THIS_BUILD = new ShippedPrograms(null, false);

    /** The same, but members get this JVM's class path, which has the variants of the server for tests. */
    public static final ShippedPrograms WITH_TEST_CLASSES = new ShippedPrograms(null, true);

    private static final Path OPTIONS_IN_CHECKOUT = Path.of("deploy/src/image/app");

    /** The {@code lib} directory of a release; null for this build. */
    private final @Nullable Path lib;

    private final boolean withTestClasses;

    private ShippedPrograms(@Nullable Path lib, boolean withTestClasses) {
        this.withTestClasses = withTestClasses;
        this.lib = lib;
    }

    /**
     * Returns the programs of an unpacked release archive.
     *
     * @throws IllegalArgumentException if the directory contains none
     */
    public static ShippedPrograms ofRelease(Path directory) {
        Path lib = directory.toAbsolutePath().normalize().resolve("lib");
        for (String name : List.of("member.classpath", "member.options")) {
            if (!Files.isRegularFile(lib.resolve(name))) {
                throw new IllegalArgumentException(
                        directory + " is not an unpacked release archive: there is no " + lib.resolve(name));
            }
        }
        return new ShippedPrograms(lib, false);
    }

    /** Returns "this build", or the directory of the release. */
    public String name() {
        return lib == null ? "this build" : String.valueOf(lib.getParent());
    }

    String memberClassPath() {
        return withTestClasses ? ServerCommand.ownClassPath() : listed(jars(), "member.classpath");
    }

    String gatewayClassPath() {
        return listed(jars(), "gateway.classpath");
    }

    private Path jars() {
        return lib == null ? checkout().resolve("cli/target") : lib;
    }

    /** Returns the options of {@code bin/ratis-kv-server}, with this maximum heap. */
    List<String> memberFlags(String heap) {
        return List.of(
                options("member.options"),
                "-Xms192m",
                "-Xmx" + heap,
                "-XX:+UseTransparentHugePages",
                "-Xlog:pagesize=off");
    }

    /** Returns the options of {@code bin/ratis-kv-gateway}, with this maximum heap. */
    public List<String> gatewayFlags(String heap) {
        return List.of(options("gateway.options"), "-Xms192m", "-Xmx" + heap);
    }

    private String options(String file) {
        return "@" + (lib == null ? checkout().resolve(OPTIONS_IN_CHECKOUT) : lib).resolve(file);
    }

    /** The first line of the file lists the jars, relative to the directory. */
    private static String listed(Path directory, String file) {
        try {
            return Stream.of(Files.readAllLines(directory.resolve(file)).get(0).split(":"))
                    .map(jar -> directory.resolve(jar).toString())
                    .collect(Collectors.joining(File.pathSeparator));
        } catch (IOException e) {
            throw new UncheckedIOException(
                    "cannot read " + directory.resolve(file) + "; in a checkout, run bin/build cli", e);
        }
    }

    private static Path checkout() {
        for (Path at = Path.of("").toAbsolutePath(); at != null; at = at.getParent()) {
            if (Files.isDirectory(at.resolve(OPTIONS_IN_CHECKOUT))) {
                return at;
            }
        }
        throw new IllegalStateException("the working directory is not in a checkout of ratis-kv");
    }
}
