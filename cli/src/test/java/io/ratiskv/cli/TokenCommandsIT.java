package io.ratiskv.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ratiskv.cli.session.ClientFactory;
import io.ratiskv.cli.session.UsageException;
import io.ratiskv.client.KvClient;
import io.ratiskv.server.testing.EmbeddedMember;
import io.ratiskv.testing.FreePorts;
import io.ratiskv.testing.TestIssuer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Runs every command as the same user on two equal members: with a certificate on one, and a token on the other. */
final class TokenCommandsIT {
    private static final Pattern FIGURE = Pattern.compile("\\S*\\d\\S*( (\\w?i?B|\\S?s)\\b)?");
    private static final Pattern NO_METRICS = Pattern.compile("no metrics|login failed|not respond");
    private static final Map<String, String> FILES = Map.of(
            "keys.jsonl", "{\"key\":\"c\",\"value\":\"3\"}",
            "commands.txt", "get a",
            "access.yaml", "queues: {applied: {}}",
            "sync.yaml", """
                    databases:
                      shop: {url: "jdbc:postgresql://NOBODY/shop", user: sync}
                      billing: {url: "jdbc:postgresql://NOBODY/billing", user: sync}
                    outboxes: {events: {database: shop}}
                    capture-sets: {shop: {database: shop}}
                    follow-sets: {copy: {database: billing, source: stock}}
                    """);

    /** A line of {@code cluster-commands.txt}. */
    private record Step(String expected, String command) {}

    @Test
    void the_list_has_every_command() throws IOException {
        List<String> listed =
                steps().stream().map(step -> "kvctl " + step.command() + " ").toList();

        assertThat(leaves(Kvctl.describe()))
                .hasSizeGreaterThan(100)
                .filteredOn(name -> listed.stream().noneMatch(line -> line.startsWith(name + " ")))
                .isEmpty();
    }

    @Test
    void a_token_gives_the_same_results_as_a_certificate(@TempDir Path directory) throws Exception {
        try (Site certified = new Site(directory.resolve("1"), Map.of("certificates", "certificates/users/admin"));
                Site withToken = new Site(
                        directory.resolve("2"),
                        Map.of("certificates", "certificates/users/admin/ca.crt", "token-file", "token"))) {
            SoftAssertions softly = new SoftAssertions();
            for (Step step : steps()) {
                if (step.expected().equals("metrics")) {
                    // A busy member may omit its metrics.
                    for (Site site : List.of(certified, withToken)) {
                        await().untilAsserted(() ->
                                assertThat(site.run(step)).as(step.command()).isEqualTo("metrics:"));
                    }
                } else if (!step.expected().equals("offline")) {
                    softly.assertThat(withToken.run(step))
                            .as(step.command())
                            .startsWith(step.expected() + ":")
                            .isEqualTo(certified.run(step));
                }
            }
            softly.assertAll();

            Files.writeString(directory.resolve("2/token"), withToken.issuer.token("operator", Duration.ofHours(-1)));
            assertThat(withToken.run(new Step("1", "doctor")))
                    .contains("but the login failed", "expired")
                    .doesNotContain("restart", "no member responds");
            assertThat(withToken.run(new Step("a refusal", "status")))
                    .contains("but the login failed")
                    .doesNotContain("no member is");

            // The member cannot fetch this key.
            Files.delete(directory.resolve("2/jwks.json"));
            TestIssuer unpublished = new TestIssuer(directory.resolve("other"));
            unpublished.rotate();
            Files.writeString(directory.resolve("2/token"), unpublished.token("operator", Duration.ofHours(1)));
            await().untilAsserted(() -> assertThat(withToken.run(new Step("a refusal", "status --timeout 3s")))
                    .contains("has fetched its key"));
        }
    }

    private static List<Step> steps() throws IOException {
        return Files.readAllLines(Path.of("src/test/resources/cluster-commands.txt")).stream()
                .filter(line -> !line.startsWith("#"))
                .map(line -> line.split(" ", 2))
                .map(parts -> new Step(parts[0], parts[1]))
                .toList();
    }

    private static Stream<String> leaves(CommandLine command) {
        return command.getSubcommands().isEmpty()
                ? Stream.of(command.getCommandSpec().qualifiedName())
                : command.getSubcommands().values().stream().flatMap(TokenCommandsIT::leaves);
    }

    /** A secured member, and the working directory of its administrator. */
    private static final class Site implements AutoCloseable {
        private final Path directory;
        private final Map<String, String> credentials;
        private final TestIssuer issuer;
        private final EmbeddedMember member;
        private final String nobody = "127.0.0.1:" + FreePorts.consecutive(1);
        private final Map<String, String> environment = new HashMap<>();

        Site(Path directory, Map<String, String> credentials) throws Exception {
            this.directory = directory;
            this.credentials = credentials;
            issuer = new TestIssuer(directory);
            member = EmbeddedMember.alone(directory.resolve("n1"));
            Files.writeString(directory.resolve("token"), issuer.token("operator", Duration.ofHours(1)));
            for (var file : FILES.entrySet()) {
                Files.writeString(directory.resolve(file.getKey()), expand(file.getValue()));
            }
            environment.putAll(
                    Map.of("HOME", directory.toString(), "KVCTL_ENDPOINTS", member.endpoint(), "KVCTL_TIMEOUT", "30s"));
            List.of("init", "issue member n1 --host 127.0.0.1", "issue user admin", "issue user ann")
                    .forEach(command -> succeed("cert " + command));
            List<String> settings = new ArrayList<>();
            settings.add("--security.certificates=" + directory.resolve("certificates/members/n1"));
            issuer.settings().forEach((name, value) -> settings.add("--" + name + "=" + value));
            member.start(settings.toArray(String[]::new));
            await().untilAsserted(
                            () -> succeed(
                                    "user add-subject admin --issuer test-issuer --subject operator --certificates certificates/users/admin"));
            credentials.forEach((name, value) ->
                    environment.put("KVCTL_" + name.toUpperCase(Locale.ROOT).replace('-', '_'), value));
        }

        private void succeed(String command) {
            assertThat(run(new Step("0", command))).startsWith("0:");
        }

        /** Returns the exit code and the output, without the figures that differ from run to run. */
        String run(Step step) {
            List<String> logins = new ArrayList<>();
            ClientFactory onlyLogin = access -> {
                try (KvClient db = ClientFactory.OVER_NETWORK.connect(access)) {
                    logins.add(db.accessControl().status().self());
                }
                throw new UsageException("stopped after the login");
            };
            ByteArrayOutputStream output = new ByteArrayOutputStream();
            ByteArrayOutputStream notes = new ByteArrayOutputStream();
            int exitCode = Kvctl.run(
                    TestConsole.of(directory, environment, "", output, notes),
                    step.expected().equals("login") ? onlyLogin : ClientFactory.OVER_NETWORK,
                    expand(step.command()).split(" "));
            String printed = output.toString(UTF_8);
            if (!logins.isEmpty()) {
                return "login:" + logins;
            } else if (step.expected().equals("metrics")
                    && exitCode <= 1
                    && !NO_METRICS.matcher(printed).find()) {
                return "metrics:";
            } else if (!step.expected().equals(Integer.toString(exitCode))) {
                return exitCode + ":" + printed + notes.toString(UTF_8);
            }
            return exitCode + ":" + FIGURE.matcher(printed).replaceAll("N").replaceAll(" +", " ");
        }

        private String expand(String text) {
            String options = credentials.entrySet().stream()
                    .map(option -> "$1" + option.getKey() + " " + option.getValue())
                    .collect(Collectors.joining(" "));
            return text.replace("ENDPOINT", member.endpoint())
                    .replace("NOBODY", nobody)
                    .replace("HTTPS", "https://127.0.0.1:" + member.httpsPort())
                    .replaceAll("(--\\w+-)CREDENTIALS", options);
        }

        @Override
        public void close() throws Exception {
            member.close();
        }
    }
}
