package io.ratiskv.release;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.fail;

import io.ratiskv.release.TutorialPage.RunCommands;
import io.ratiskv.release.TutorialPage.SaveFile;
import io.ratiskv.release.TutorialPage.Step;
import io.ratiskv.testing.RequiredTools;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Follows the tutorial word for word. {@link TutorialPage} describes the form of the pages. */
class TutorialIT {
    private static final Path ARCHIVE = Path.of(System.getProperty("release"));
    private static final Path CHECKOUT = Path.of("../..").toAbsolutePath().normalize();
    private static final Path PAGES = CHECKOUT.resolve("docs/tutorial");
    private static final List<String> CHAPTERS =
            List.of("cluster.md", "program.md", "service.md", "outbox.md", "backup.md");

    /** Those of the members, the services and PostgreSQL. No other test uses them. */
    private static final List<Integer> PORTS =
            List.of(7101, 7102, 7103, 7201, 7202, 7203, 7301, 7302, 7303, 7501, 7502, 7532);

    /** The processes run for seconds. */
    private static final String JVM_OPTIONS = "-XX:TieredStopAtLevel=1";

    @TempDir
    Path scratch;

    @Test
    @Timeout(value = 20, unit = TimeUnit.MINUTES) // It takes five beside the tests of another module.
    void every_command_prints_what_the_tutorial_shows_and_no_process_remains() throws Exception {
        RequiredTools.require(
                !shell("command -v curl psql >/dev/null && ls \"$(pg_config --bindir)/initdb\"")
                        .isEmpty(),
                "the tutorial needs curl, and PostgreSQL's server and client");
        assertThat(PAGES.toFile().list()).containsExactlyInAnyOrderElementsOf(CHAPTERS);
        requireFreePorts();
        Path directory = Files.createDirectory(scratch.resolve("kv-tutorial"));

        try (ReaderShell shell = new ReaderShell(directory, scratch, environment(directory))) {
            enterCheckout(shell);
            for (String chapter : CHAPTERS) {
                follow(chapter, shell, directory);
            }
            assertThat(shell.backgroundProcesses()).map(ProcessHandle::info).isEmpty();
        }
    }

    /**
     * The tutorial works beside the checkout, so the reader starts in a directory of links to it. Its {@code kvctl} is
     * that of the release archive, which tests the archive too; {@code bin/example} calls that of the checkout.
     */
    private static void enterCheckout(ReaderShell shell) throws IOException {
        String script = """
                mkdir -p ../checkout/bin && cd ../checkout
                tar -xzf '%1$s'
                ln -s "$PWD"/ratis-kv-*/bin/kvctl '%2$s'/bin/example bin
                ln -s '%2$s'/{cli,deploy,kv-client} .
                """.formatted(ARCHIVE, CHECKOUT);
        assertThat(shell.run(script)).isEmpty();
    }

    private static void follow(String chapter, ReaderShell shell, Path directory) throws IOException {
        List<Step> steps = TutorialPage.steps(Files.readString(PAGES.resolve(chapter)));
        assertThat(steps).as(chapter).isNotEmpty();
        for (Step step : steps) {
            if (step instanceof SaveFile file) {
                Path path = directory.resolve(file.path());
                if (Files.exists(path)) {
                    assertThat(path).as("the listing in %s", chapter).hasContent(file.content());
                } else {
                    Files.writeString(path, file.content());
                }
            } else if (step instanceof RunCommands commands) {
                String printed = shell.run(commands.script());
                if (!commands.accepts(printed)) {
                    fail(
                            "%s:%d%n%s%nThe page shows:%n%s%nThe commands printed:%n%s%nThe logs end with:%n%s",
                            chapter,
                            commands.line(),
                            commands.script(),
                            commands.output(),
                            printed,
                            shell.run("tail -n 20 *.log"));
                }
            }
        }
    }

    /** Otherwise the commands could change a cluster or a database that the developer is running. */
    private static void requireFreePorts() {
        for (int port : PORTS) {
            assertThatCode(() -> new ServerSocket(port, 1, InetAddress.getLoopbackAddress()).close())
                    .as("the tutorial needs port %d", port)
                    .doesNotThrowAnyException();
        }
    }

    private Map<String, String> environment(Path directory) throws IOException, InterruptedException {
        Path home = Files.createDirectory(scratch.resolve("home"));
        if (System.getProperty("user.name").equals("root")) {
            runPostgresAsNobody(home, directory);
        }
        String java = System.getProperty("java.home");
        // The JVM would announce options from the environment, which changes the output.
        Path launcher = Files.writeString(home.resolve("java"), """
                #!/bin/sh
                exec "$JAVA_HOME/bin/java" %s -XX:+UseSerialGC "$@"
                """.formatted(JVM_OPTIONS));
        Files.setPosixFilePermissions(launcher, PosixFilePermissions.fromString("rwxr-xr-x"));
        String path = String.join(
                ":", home.toString(), java + "/bin", ApplicationMaven.BIN.toString(), System.getenv("PATH"));
        return Map.of(
                "HOME",
                home.toString(),
                "PATH",
                path,
                "LANG",
                "C.UTF-8",
                "JAVA_HOME",
                java,
                "MAVEN_OPTS",
                ApplicationMaven.options(scratch),
                "KVCTL_TIMEOUT",
                "1m",
                "KVCTL_SERVER_JAVA_OPTS",
                JVM_OPTIONS);
    }

    /** The tutorial asks for an ordinary account, because PostgreSQL refuses to run as root. */
    private void runPostgresAsNobody(Path programs, Path directory) throws IOException, InterruptedException {
        Files.setPosixFilePermissions(scratch, PosixFilePermissions.fromString("rwxr-xr-x"));
        shell("chown nobody '" + directory + "'");
        for (String name : List.of("initdb", "pg_ctl")) {
            Path program = Files.writeString(programs.resolve(name), """
                    #!/bin/sh
                    exec setpriv --reuid=nobody --regid=nogroup --clear-groups "$(pg_config --bindir)/${0##*/}" "$@"
                    """);
            Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwxr-xr-x"));
        }
    }

    /** Returns the standard output of a command. */
    private static String shell(String command) throws IOException, InterruptedException {
        Process process = new ProcessBuilder("bash", "-c", command)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        process.waitFor();
        return output;
    }
}
