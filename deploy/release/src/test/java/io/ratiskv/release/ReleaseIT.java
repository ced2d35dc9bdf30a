package io.ratiskv.release;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.testing.FreePorts;
import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the release archive, unpacked into a read-only directory and run without a checkout. */
class ReleaseIT {
    private static final Path ARCHIVE = Path.of(System.getProperty("release"));
    private static final Path CHECKOUT = Path.of("../..");
    private static final String VERSION = System.getProperty("release.version");
    private static final List<String> OURS = List.of("cli-", "kv-", "rabbitmq-bridge-", "ratis-kv-server-");

    @TempDir
    static Path directory;

    private static Path root;
    private static Path home;

    @BeforeAll
    static void unpack() throws Exception {
        run(List.of("chmod", "755", directory.toString()));
        Path place = Files.createDirectory(directory.resolve("Größe 1"));
        run(List.of("tar", "-xzf", ARCHIVE.toString(), "-C", place.toString()));
        try (Stream<Path> found = Files.list(place)) {
            root = found.findFirst().orElseThrow();
        }
        run(List.of("chmod", "-R", "a-w", root.toString()));
        home = Files.createDirectory(directory.resolve("home"));
        Files.createSymbolicLink(home.resolve("kvctl"), root.resolve("bin/kvctl"));
        if (isRoot()) {
            run(List.of("chown", "nobody", home.toString()));
        }
    }

    @AfterAll
    static void let_it_be_deleted() throws Exception {
        run(List.of("chmod", "-R", "u+w", root.toString()));
    }

    @Test
    void another_user_runs_a_cluster_through_a_link_on_the_path() throws Exception {
        int port = FreePorts.consecutive(2);
        String wait = "--wait=" + TIMEOUT.toSeconds() + "s";
        String timeout = "--timeout=" + TIMEOUT.toSeconds() + "s";
        try {
            assertThat(kvctl("up", "--nodes=1", "--base-port=" + port, wait, "--set=storage.min-free-bytes=0"))
                    .contains("  kvctl put greeting hello\n");
            kvctl("put", "größe", "42 €", timeout);
            assertThat(kvctl("get", "größe", timeout)).endsWith("42 €\n");
            assertThat(run(List.of(root.resolve("bin/ratis-kv-server").toString(), "--version")))
                    .isEqualTo("ratis-kv-server " + VERSION + "\n");
            assertThat(kvctl("up", "--gateway-port=" + (port + 1), wait)).contains("etcdctl --endpoints");
            assertThat(run(List.of(root.resolve("bin/ratis-kv-gateway").toString(), "--version")))
                    .isEqualTo("ratis-kv-gateway " + VERSION + "\n");
        } finally {
            kvctl("down");
        }
    }

    @Test
    void every_library_is_named_with_its_licence_and_every_command_has_a_page() throws IOException {
        String licences = Files.readString(root.resolve("licenses/THIRD-PARTY.txt"));
        try (Stream<Path> jars = Files.list(root.resolve("lib"))) {
            assertThat(jars.map(jar -> jar.getFileName().toString())
                            .filter(name ->
                                    name.endsWith(".jar") && OURS.stream().noneMatch(name::startsWith)))
                    .hasSizeGreaterThan(20)
                    .allMatch(name -> Stream.of(name.split("-"))
                            .findFirst()
                            .filter(licences::contains)
                            .isPresent());
        }
        assertThat(root.resolve("share/man/man1/kvctl-snapshot-save.1"))
                .content()
                .contains("kvctl snapshot save");
        assertThat(root.resolve("etc/ratis-kv.properties")).content().contains("#member.id=");
        assertThat(root.resolve("etc/ratis-kv-gateway.properties")).content().contains("#gateway.member=");
    }

    @Test
    void the_chart_has_this_version_and_a_copy_of_the_alerting_rules() {
        assertThat(root.resolve("helm/ratis-kv/Chart.yaml"))
                .content()
                .contains("\nversion: " + VERSION + "\n", "\nappVersion: " + VERSION + "\n");
        assertThat(root.resolve("helm/ratis-kv/files/alerts.yaml")).content().contains("kind: PrometheusRule");
    }

    @Test
    void the_packaged_chart_has_every_file_of_the_chart_below_its_name() throws Exception {
        Path charts = CHECKOUT.resolve("deploy/helm");
        String entries = run(List.of(
                "tar", "-tzf", root.resolve("helm/ratis-kv-" + VERSION + ".tgz").toString()));
        try (Stream<Path> files = Files.walk(charts)) {
            assertThat(entries.lines().filter(entry -> !entry.endsWith("/")))
                    .containsExactlyInAnyOrderElementsOf(files.filter(Files::isRegularFile)
                            .map(file -> charts.relativize(file).toString())
                            .toList());
        }
    }

    @Test
    void the_archive_has_every_page_and_image_of_the_manual_and_the_files_that_operators_copy() throws IOException {
        try (Stream<Path> files = Files.walk(CHECKOUT.resolve("docs"))) {
            assertThat(files.filter(Files::isRegularFile))
                    .hasSizeGreaterThan(50)
                    .allSatisfy(file ->
                            assertThat(root.resolve(CHECKOUT.relativize(file))).isRegularFile());
        }
        assertThat(root.resolve("deploy/roll-out")).isExecutable();
        for (String file : List.of("CHANGELOG.md", "SECURITY.md", "deploy/monitoring/alerts.yaml")) {
            assertThat(root.resolve(file)).isRegularFile();
        }
    }

    @Test
    void the_maven_repository_has_the_libraries_of_the_bom_with_self_contained_poms() throws IOException {
        List<String> libraries = Pattern.compile("<artifactId>(.+)</artifactId>")
                .matcher(Files.readString(published("ratis-kv-bom", ".pom")))
                .results()
                .map(match -> match.group(1))
                .toList();
        assertThat(root.resolve("maven/io/ratiskv").toFile().list()).containsExactlyInAnyOrderElementsOf(libraries);
        for (String library : libraries) {
            assertThat(published(library, ".pom"))
                    .content()
                    .doesNotContain("<parent>", "${release", "kv-protocol", "io.netty", "<scope>test");
            assertThat(published(library, ".pom.sha1")).content().matches("[0-9a-f]{40}");
            if (!library.equals("ratis-kv-bom")) {
                for (String jar : List.of(".jar", "-sources.jar", "-javadoc.jar")) {
                    String checksum = Files.readString(published(library, jar + ".sha1"));
                    assertThat(published(library, jar)).hasDigest("SHA-1", checksum);
                }
                assertThat(entries(published(library, "-sources.jar"))).anyMatch(name -> name.endsWith(".java"));
                assertThat(entries(published(library, "-javadoc.jar")))
                        .anyMatch(name -> name.endsWith("/package-summary.html"))
                        .noneMatch(name -> name.contains("/internal/"));
            }
        }
        assertThat(entries(published("kv-client", ".jar")))
                .contains("io/ratiskv/client/internal/netty/buffer/ByteBuf.class");
    }

    /** A dependency that is shaded into a library could raise its requirement unnoticed. */
    @Test
    void the_libraries_that_services_link_have_only_classes_for_java_25() throws IOException {
        List<String> libraries = Stream.of(
                        root.resolve("maven/io/ratiskv").toFile().list())
                .filter(library -> !library.equals("ratis-kv-bom"))
                .toList();
        assertThat(libraries).contains("kv-client");
        for (String library : libraries) {
            try (ZipFile jar = new ZipFile(published(library, ".jar").toFile())) {
                for (ZipEntry entry : Collections.list(jar.entries())) {
                    if (entry.getName().endsWith(".class") && !entry.getName().startsWith("META-INF/versions/")) {
                        byte[] bytes = jar.getInputStream(entry).readAllBytes();
                        assertThat(ClassFile.of().parse(bytes).majorVersion())
                                .as("%s in %s", entry, library)
                                .isLessThanOrEqualTo(ClassFile.JAVA_25_VERSION);
                    }
                }
            }
        }
    }

    @Test
    void an_application_runs_its_tests_with_kv_junit_from_the_maven_repository(@TempDir Path scratch) throws Exception {
        run(List.of("cp", "-R", Path.of("src/application").toAbsolutePath().toString(), scratch.toString()));
        // Maven decodes only ASCII characters in a URL.
        Path repository = Files.createSymbolicLink(scratch.resolve("maven"), root.resolve("maven"));
        ProcessBuilder maven = new ProcessBuilder(
                ApplicationMaven.BIN.resolve("mvn").toString(),
                "-B",
                "test",
                "-DargLine=-XX:TieredStopAtLevel=1",
                "-Dstaging=" + repository.toUri(),
                "-Dratis-kv.version=" + VERSION);
        maven.environment().put("JAVA_HOME", System.getProperty("java.home"));
        maven.environment().put("MAVEN_OPTS", ApplicationMaven.options(scratch));

        assertThat(run(maven.directory(scratch.resolve("application").toFile())))
                .contains("Tests run: 2, Failures: 0, Errors: 0, Skipped: 0");
    }

    @Test
    void the_gateway_and_the_other_programs_do_not_get_each_others_libraries() {
        assertThat(root.resolve("lib/gateway.classpath"))
                .content()
                .contains("kv-gateway", "kv-client", "vertx-core")
                .doesNotContain("ratis-", "rocksdb", "guava", "cli-", "sdk-core");
        for (String other : List.of("lib/member.classpath", "lib/kvctl.classpath")) {
            assertThat(root.resolve(other)).content().doesNotContain("gateway", "vertx", "guava", "gson", "http2");
        }
    }

    @Test
    void the_mariadb_driver_is_unmodified_and_has_its_licence_and_the_mysql_driver_is_absent() throws Exception {
        Path original = Path.of(Class.forName("org.mariadb.jdbc.Driver")
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());
        assertThat(root.resolve("lib").resolve(original.getFileName())).hasSameBinaryContentAs(original);
        assertThat(root.resolve("licenses/LGPL-2.1.txt")).content().contains("GNU LESSER GENERAL PUBLIC LICENSE");
        assertThat(root.resolve("lib")).isDirectoryNotContaining("glob:**/mysql*");
        assertThat(root.resolve("lib/kvctl.classpath")).content().contains("mariadb", "HikariCP", "sdk-core");
        assertThat(root.resolve("lib/member.classpath"))
                .content()
                .doesNotContain("cli-", "jline", "snakeyaml", "amqp", "kv-archive")
                .doesNotContain("mariadb", "HikariCP", "sdk-core", "aws-", "s3-", "reactive-streams");
    }

    @Test
    void the_native_libraries_are_those_that_the_supported_platforms_need() throws IOException {
        List<String> entries = new ArrayList<>();
        try (DirectoryStream<Path> jars = Files.newDirectoryStream(root.resolve("lib"), "*.jar")) {
            for (Path jar : jars) {
                entries.addAll(entries(jar));
            }
        }
        assertThat(entries)
                .filteredOn(name -> name.matches(".*\\.(dll|jnilib|dylib)"))
                .allMatch(name -> name.startsWith("librocksdbjni") || name.startsWith("org/jline/"));
        assertThat(entries)
                .filteredOn(name -> name.startsWith("librocksdbjni"))
                .containsExactlyInAnyOrder(
                        "librocksdbjni-osx-arm64.jnilib",
                        "librocksdbjni-osx-x86_64.jnilib",
                        "librocksdbjni-win64.dll",
                        "librocksdbjni-linux64.so",
                        "librocksdbjni-linux64-musl.so",
                        "librocksdbjni-linux-aarch64.so",
                        "librocksdbjni-linux-aarch64-musl.so");
    }

    private static Path published(String artifact, String suffix) {
        return root.resolve(Path.of("maven/io/ratiskv", artifact, VERSION, artifact + "-" + VERSION + suffix));
    }

    private static List<String> entries(Path jar) throws IOException {
        try (ZipFile zip = new ZipFile(jar.toFile())) {
            return zip.stream().map(ZipEntry::getName).toList();
        }
    }

    private static String kvctl(String... words) throws IOException, InterruptedException {
        List<String> line = new ArrayList<>();
        if (isRoot()) {
            line.addAll(List.of("setpriv", "--reuid=nobody", "--regid=nogroup", "--clear-groups"));
        }
        line.add("kvctl");
        line.addAll(List.of(words));
        return run(line);
    }

    private static boolean isRoot() {
        return System.getProperty("user.name").equals("root");
    }

    /** Returns the output of a command, which must succeed. */
    private static String run(List<String> line) throws IOException, InterruptedException {
        ProcessBuilder builder = new ProcessBuilder("env");
        builder.command().addAll(line);
        builder.directory(home == null ? null : home.toFile());
        builder.environment().clear();
        builder.environment()
                .putAll(Map.of(
                        "PATH",
                        home + ":/usr/bin:/bin:/usr/sbin:/sbin",
                        "JAVA_HOME",
                        System.getProperty("java.home"),
                        // It runs for seconds.
                        "KVCTL_SERVER_JAVA_OPTS",
                        "-XX:TieredStopAtLevel=1"));
        return run(builder);
    }

    private static String run(ProcessBuilder builder) throws IOException, InterruptedException {
        Path output = Files.createTempFile("release", ".out");
        // Redirects to a file, because the members that the command starts would keep a pipe open.
        int code = builder.redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start()
                .waitFor();
        String printed = Files.readString(output, StandardCharsets.UTF_8);
        Files.delete(output);
        assertThat(code).as("%s printed: %s", builder.command(), printed).isZero();
        return printed;
    }
}
