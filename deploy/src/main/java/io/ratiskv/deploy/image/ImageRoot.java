package io.ratiskv.deploy.image;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Lays out the image's {@code /app} from an unpacked release: the jars, their native libraries for one architecture, and
 * the argument files that start the programs. It runs on any platform.
 *
 * <p>Usage: {@code ImageRoot RELEASE APP amd64|arm64}. The directory {@code APP} must not exist.
 */
public final class ImageRoot {
    private static final Pattern NATIVE = Pattern.compile(".*\\.(so|dll|jnilib|dylib)");

    /** The names of RocksDB's and Netty's libraries for Linux with glibc. */
    private static final Map<String, Pattern> ARCHITECTURES = Map.of(
            "amd64", Pattern.compile("librocksdbjni-linux64\\.so|lib\\w+_x86_64\\.so"),
            "arm64", Pattern.compile("librocksdbjni-linux-aarch64\\.so|lib\\w+_aarch_64\\.so"));

    private final Path release;
    private final Path app;
    private final Pattern usable;

    private ImageRoot(Path release, Path app, Pattern usable) {
        this.release = release;
        this.app = app;
        this.usable = usable;
    }

    public static void main(String[] args) throws IOException {
        Pattern usable = ARCHITECTURES.get(args[2]);
        if (usable == null) {
            throw new IllegalArgumentException("the image is for amd64 or arm64, not for '" + args[2] + "'");
        }
        new ImageRoot(Path.of(args[0]), Path.of(args[1]), usable).layOut();
    }

    private void layOut() throws IOException {
        Files.createDirectories(app.resolve("lib"));
        Files.createDirectories(app.resolve("native"));
        List<Path> member = new ArrayList<>(List.of(find(release.resolve("image"), "deploy-*.jar")));
        member.addAll(listed("member"));
        // kvctl starts the server's programs with its own class path.
        List<Path> kvctl = new ArrayList<>(member);
        kvctl.add(find(release.resolve("lib"), "cli-*.jar"));
        kvctl.addAll(listed("kvctl"));

        // These set the default collector, as in server_options of launch.sh. This program runs on the image's Java.
        boolean hasMachineClasses = Runtime.version().feature() < 26;
        String g1 = hasMachineClasses ? "-XX:+AlwaysActAsServerClassMachine\n" : "";
        String serial = hasMachineClasses ? "-XX:+NeverActAsServerClassMachine\n" : "";
        write("member.options", g1 + read("lib/member.options"));
        write("hook.options", serial + read("image/hook.options"));
        write("class-path", install(member));
        // An argument file cannot include another one.
        write("kvctl", serial + read("image/kvctl.options") + install(kvctl) + "io.ratiskv.cli.Kvctl\n");
        write(
                "gateway",
                g1 + read("lib/gateway.options") + install(listed("gateway")) + "io.ratiskv.gateway.GatewayMain\n");
        // Fails if the release was built without this architecture.
        find(app.resolve("native"), "librocksdbjni-*");
    }

    private List<Path> listed(String program) throws IOException {
        String names = read("lib/" + program + ".classpath").lines().findFirst().orElseThrow();
        return Stream.of(names.split(":")).map(release.resolve("lib")::resolve).toList();
    }

    /** Copies the jars that are still missing, and returns the JVM option that puts them all on the class path. */
    private String install(List<Path> jars) throws IOException {
        List<String> classPath = new ArrayList<>();
        for (Path jar : jars.stream().distinct().toList()) {
            Path installed = app.resolve("lib").resolve(jar.getFileName());
            if (Files.notExists(installed)) {
                extractNativeLibraries(Files.copy(jar, installed));
            }
            classPath.add("/app/lib/" + jar.getFileName());
        }
        return "-cp\n" + String.join(":", classPath) + "\n";
    }

    /** Spares each start the unpacking into {@code /tmp}. A jar without native libraries stays unmodified. */
    private void extractNativeLibraries(Path jar) throws IOException {
        try (FileSystem zip = FileSystems.newFileSystem(jar);
                Stream<Path> entries = Files.walk(zip.getPath("/"))) {
            for (Path entry : entries.filter(
                            path -> NATIVE.matcher(path.toString()).matches())
                    .toList()) {
                String name = entry.getFileName().toString();
                if (usable.matcher(name).matches()) {
                    Files.copy(entry, app.resolve("native").resolve(name));
                }
                Files.delete(entry);
            }
        }
    }

    private static Path find(Path directory, String glob) throws IOException {
        List<Path> found = new ArrayList<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, glob)) {
            files.forEach(found::add);
        }
        if (found.size() != 1) {
            throw new IOException("expected one " + glob + " in " + directory + " but found " + found);
        }
        return found.get(0);
    }

    private String read(String file) throws IOException {
        return Files.readString(release.resolve(file));
    }

    private void write(String file, String text) throws IOException {
        Files.writeString(app.resolve(file), text);
    }
}
