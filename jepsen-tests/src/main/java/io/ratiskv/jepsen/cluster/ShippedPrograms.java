package io.ratiskv.jepsen.cluster;

import io.ratiskv.testing.Checkout;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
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

    private static final String SERVER_JAR = "ratis-kv-server-.*(?<!tests)\\.jar";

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
        return withTestClasses
                ? extended(archivedClassPath(), memberJars(ServerCommand.ownClassPath()))
                : archivedClassPath();
    }

    /** Returns the beginning of {@link #memberClassPath}: the shipped one if possible, whose archive modules share. */
    String archivedClassPath() {
        String own = ServerCommand.ownClassPath();
        return withTestClasses && !hasServerOf(own) ? memberJars(own) : Checkout.classPath(jars(), "member");
    }

    String gatewayClassPath() {
        return Checkout.classPath(jars(), "gateway");
    }

    /** Appends the entries of the second class path whose file names the first one lacks. */
    static String extended(String first, String second) {
        Set<String> names = entries(first).map(File::getName).collect(Collectors.toSet());
        return joined(Stream.concat(entries(first), entries(second).filter(jar -> !names.contains(jar.getName()))));
    }

    /** Reduces a class path to its jars if the server is one, because directories cannot be archived. */
    static String memberJars(String classPath) {
        if (entries(classPath).noneMatch(jar -> jar.getName().matches(SERVER_JAR))) {
            return classPath;
        }
        // Members are shipped without Bouncy Castle: Netty would load all its curves.
        return joined(entries(classPath).filter(jar -> jar.getName().matches("(?!bc[a-z]+-jdk18on-).*\\.jar")));
    }

    /** Returns whether {@code cli} has collected this class path's server. It has not after a partial build. */
    private boolean hasServerOf(String classPath) {
        List<File> own = entries(classPath)
                .filter(jar -> jar.getName().matches(SERVER_JAR + "|kv-protocol-.*(?<!tests)\\.jar"))
                .toList();
        try {
            for (File jar : own) {
                Path collected = jars().resolve("lib").resolve(jar.getName());
                if (!Files.exists(collected) || Files.mismatch(jar.toPath(), collected) >= 0) {
                    return false;
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return own.size() == 2;
    }

    private static Stream<File> entries(String classPath) {
        return Stream.of(classPath.split(File.pathSeparator)).map(File::new);
    }

    private static String joined(Stream<File> entries) {
        return entries.map(File::getAbsolutePath).collect(Collectors.joining(File.pathSeparator));
    }

    private Path jars() {
        return lib == null ? Checkout.jars() : lib;
    }

    /** Returns the options of {@code bin/ratis-kv-server}, with this maximum heap. */
    List<String> memberFlags(String heap) {
        return options("member", "-Xms192m", "-Xmx" + heap, "-XX:+UseTransparentHugePages", "-Xlog:pagesize=off");
    }

    /** Returns the options of {@code bin/ratis-kv-gateway}, with this maximum heap. */
    public List<String> gatewayFlags(String heap) {
        return options("gateway", "-Xms192m", "-Xmx" + heap);
    }

    private List<String> options(String program, String... more) {
        List<String> files = lib == null
                ? Checkout.jvmOptions(Checkout.root(), program)
                : List.of("@" + lib.resolve(program + ".options"));
        return Stream.concat(files.stream(), Stream.of(more)).toList();
    }
}
