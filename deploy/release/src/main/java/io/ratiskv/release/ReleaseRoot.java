package io.ratiskv.release;

import io.ratiskv.cli.Kvctl;
import io.ratiskv.deploy.PodMain;
import io.ratiskv.gateway.GatewayMain;
import io.ratiskv.protocol.memory.MemoryPlan;
import io.ratiskv.server.config.Startup;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.asciidoctor.Asciidoctor;
import org.asciidoctor.Attributes;
import org.asciidoctor.Options;
import org.asciidoctor.SafeMode;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.codegen.docgen.manpage.ManPageGenerator;

/**
 * Assembles the directory that the archives contain and the Debian package installs. It consists of the jars that
 * {@code cli} was built with, the files in {@code src/dist}, the Helm chart, the manual, a Maven repository with the
 * libraries, and the generated example configuration, shell completion and manual pages. The output is reproducible.
 *
 * <p>Usage: {@code ReleaseRoot CHECKOUT ROOT TIME ARCHITECTURES LIBRARIES VERSION}. The arguments are the built
 * checkout, the output directory, the timestamp of the manual pages, the comma-separated processor architectures to
 * support, the directory with the jars and POMs of the libraries, and their version.
 */
public final class ReleaseRoot {
    private static final List<String> CLASS_PATHS = List.of("kvctl", "member", "gateway");

    /** The manual and the files that it links to. They keep their paths, which links and messages contain. */
    private static final List<String> MANUAL =
            List.of("docs", "CHANGELOG.md", "SECURITY.md", "deploy/compose", "deploy/kustomize", "deploy/monitoring");

    private final Path checkout;
    private final Path root;

    private ReleaseRoot(Path checkout, Path root) {
        this.checkout = checkout;
        this.root = root;
    }

    public static void main(String[] args) throws IOException {
        ReleaseRoot release = new ReleaseRoot(Path.of(args[0]), Path.of(args[1]));
        delete(release.root);
        release.handWritten();
        release.jars(new NativeLibraries(List.of(args[3].split(","))));
        new MavenRepository(release.root.resolve("maven"), args[5]).addAll(Path.of(args[4]));
        release.image();
        release.configuration();
        CommandLine kvctl = Kvctl.describe();
        release.completion(kvctl);
        release.manualPages(kvctl, Instant.parse(args[2]));
    }

    private void handWritten() throws IOException {
        copyTree(checkout.resolve("deploy/release/src/dist"), "");
        copyTree(checkout.resolve("deploy/helm"), "helm/");
        for (String path : MANUAL) {
            copyTree(checkout.resolve(path), path + "/");
        }
        copy(checkout.resolve("deploy/roll-out"), "deploy/roll-out");
        copy(checkout.resolve("LICENSE"), "LICENSE");
        copy(checkout.resolve("NOTICE"), "NOTICE");
        String shared = Files.readString(checkout.resolve("cli/src/main/resources/io/ratiskv/cli/local/jvm.options"));
        for (String file : List.of("member.options", "gateway.options")) {
            write("lib/" + file, shared + Files.readString(checkout.resolve("deploy/src/image/app/" + file)));
        }
    }

    /**
     * Copies only the jars in the build's class path files, because the directory may contain jars of earlier builds.
     */
    private void jars(NativeLibraries nativeLibraries) throws IOException {
        Path built = checkout.resolve("cli/target");
        Path own;
        try (Stream<Path> files = Files.list(built)) {
            List<Path> found = files.filter(
                            file -> file.getFileName().toString().matches("cli-.*\\.jar"))
                    .toList();
            if (found.size() != 1) {
                throw new IOException("expected one jar but found " + found + ": run ./mvnw clean");
            }
            own = found.get(0);
        }
        copy(own, "lib/" + own.getFileName());
        for (String name : CLASS_PATHS) {
            String file = name + ".classpath";
            List<String> names = new ArrayList<>();
            long bytes = name.equals("kvctl") ? Files.size(own) : 0;
            for (String entry : Files.readString(built.resolve(file)).strip().split(":")) {
                Path jar = built.resolve(entry);
                names.add(jar.getFileName().toString());
                Path shipped = root.resolve("lib").resolve(jar.getFileName());
                if (!Files.exists(shipped)) {
                    Files.copy(jar, shipped);
                    nativeLibraries.removeUnusable(shipped);
                }
                bytes += Files.size(shipped);
            }
            Files.writeString(root.resolve("lib").resolve(file), String.join(":", names) + "\n" + bytes + "\n");
        }
    }

    /** Adds the files that make the release the build context of the container image. */
    private void image() throws IOException {
        Path sources = checkout.resolve("deploy/src/image");
        copy(sources.resolve("Dockerfile"), "Dockerfile");
        for (String file : List.of("record-classes.sh", "app/kvctl.options", "app/hook.options")) {
            copy(sources.resolve(file), "image/" + Path.of(file).getFileName());
        }
        Path jar = Path.of(URI.create(PodMain.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toString()));
        copy(jar, "image/" + jar.getFileName());
    }

    private void configuration() throws IOException {
        String example = Startup.read(new String[] {"--example-config"}, Map.of(), "", MemoryPlan.USUAL.limits())
                .text();
        write("etc/ratis-kv.properties", example);
        write(
                "etc/ratis-kv-gateway.properties",
                GatewayMain.information(List.of("--example-config")).orElseThrow());
    }

    private void completion(CommandLine kvctl) throws IOException {
        String script = AutoComplete.bash("kvctl", kvctl);
        write("share/bash-completion/completions/kvctl", script);
        // zsh runs the bash script. The first completion defines all functions and must then be handled explicitly. The
        // script's alias for compopt takes effect too late, because zsh parses the whole file first.
        write(
                "share/zsh/vendor-completions/_kvctl",
                "#compdef kvctl\ncompopt() { :; }\n" + script + "\n_bash_complete -o default -F _complete_kvctl\n");
    }

    private void manualPages(CommandLine kvctl, Instant time) throws IOException {
        Path sources = Files.createTempDirectory("manual");
        try (Asciidoctor asciidoctor = Asciidoctor.Factory.create()) {
            ManPageGenerator.generateManPage(sources.toFile(), null, new boolean[0], true, kvctl.getCommandSpec());
            String day = time.toString().substring(0, 10);
            Options options = Options.builder()
                    .backend("manpage")
                    .safe(SafeMode.UNSAFE)
                    .mkDirs(true)
                    .toDir(root.resolve("share/man/man1").toFile())
                    .attributes(Attributes.builder().attribute("docdate", day).build())
                    .build();
            File[] pages = sources.toFile().listFiles((directory, name) -> name.endsWith(".adoc"));
            for (File page : pages == null ? new File[0] : pages) {
                asciidoctor.convertFile(page, options);
            }
        } finally {
            delete(sources);
        }
    }

    /** A symbolic link becomes a copy of its target. */
    private void copyTree(Path tree, String prefix) throws IOException {
        try (Stream<Path> files = Files.walk(tree)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                copy(file, prefix + tree.relativize(file));
            }
        }
    }

    private void copy(Path file, String name) throws IOException {
        Path to = root.resolve(name);
        Files.createDirectories(to.getParent());
        Files.copy(file, to, StandardCopyOption.REPLACE_EXISTING);
    }

    private void write(String name, String text) throws IOException {
        Path to = root.resolve(name);
        Files.createDirectories(to.getParent());
        Files.writeString(to, text);
    }

    private static void delete(Path directory) throws IOException {
        if (Files.exists(directory)) {
            try (Stream<Path> files = Files.walk(directory)) {
                for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(file);
                }
            }
        }
    }
}
