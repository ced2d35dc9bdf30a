package io.ratiskv.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.cli.local.ClusterDirectory;
import io.ratiskv.cli.session.Access;
import io.ratiskv.cli.session.PasswordLogin;
import io.ratiskv.cli.session.SharedClient;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.memory.MemoryKv;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests which cluster kvctl chooses, and which credentials it uses for it. */
final class IdentityTest {
    @TempDir
    Path directory;

    private final List<Access> made = new ArrayList<>();

    @Test
    void certificates_come_from_the_option_the_environment_the_local_cluster_and_the_config_file_in_this_order()
            throws IOException {
        assertThat(certificates(Map.of("KVCTL_ENDPOINTS", "kv-1:7100"))).isEmpty();

        Path settings = Files.writeString(directory.resolve("kvctl.properties"), "certificates=of-file");
        Map<String, String> filed = Map.of("KVCTL_CONFIG", settings.toString(), "KVCTL_ENDPOINTS", "kv-1:7100");
        assertThat(certificates(filed)).contains(directory.resolve("of-file"));

        ClusterDirectory local = new ClusterDirectory(directory.resolve(".ratis-kv"));
        local.secure(local.create(3, 7101));
        Path administrator = directory.resolve(".ratis-kv/certificates/users/admin");
        assertThat(administrator.resolve("tls.key")).exists();
        assertThat(certificates(Map.of("KVCTL_CONFIG", settings.toString()))).contains(administrator);
        assertThat(certificates(filed)).contains(directory.resolve("of-file"));

        Map<String, String> named = Map.of("KVCTL_CERTIFICATES", "of-environment");
        assertThat(certificates(named)).contains(directory.resolve("of-environment"));
        assertThat(certificates(named, "--certificates", "of-option")).contains(directory.resolve("of-option"));
    }

    @Test
    void options_override_the_environment_and_the_config_file_in_choosing_a_password_or_certificate_login()
            throws IOException {
        Path settings = Files.writeString(
                directory.resolve("kvctl.properties"), "certificates=ca.crt\nuser=ann\nuser.password-file=ann.secret");
        Map<String, String> filed = Map.of("KVCTL_CONFIG", settings.toString(), "KVCTL_ENDPOINTS", "kv-1:7100");
        assertThat(access(filed).login())
                .contains(new PasswordLogin("ann", Optional.of(directory.resolve("ann.secret"))));
        assertThat(access(filed, "--user", "bob").login()).contains(new PasswordLogin("bob", Optional.empty()));
        assertThat(access(filed, "--certificates", "of-admin").login()).isEmpty();

        Map<String, String> named = new HashMap<>(filed);
        named.putAll(Map.of("KVCTL_USER", "carl", "KVCTL_USER_PASSWORD_FILE", "carl.secret"));
        assertThat(access(named).login())
                .contains(new PasswordLogin("carl", Optional.of(directory.resolve("carl.secret"))));
        Files.createDirectories(directory.resolve("of-admin"));
        assertThat(access(filed, "--certificates", "of-admin", "--user", "bob").certificates())
                .as("the administrator's certificate is not shown")
                .contains(directory.resolve("of-admin/ca.crt"));
    }

    @Test
    void ca_certificates_without_a_client_certificate_keep_the_password_login() throws IOException {
        Files.createFile(directory.resolve("members.crt"));
        Files.createDirectories(directory.resolve("trusted"));
        Files.createFile(directory.resolve("trusted/ca.crt"));
        Map<String, String> named =
                Map.of("KVCTL_ENDPOINTS", "kv-1:7100", "KVCTL_USER", "carl", "KVCTL_USER_PASSWORD_FILE", "carl.secret");
        for (String place : List.of("members.crt", "trusted")) {
            assertThat(access(named, "--certificates", place).login())
                    .as(place)
                    .contains(new PasswordLogin("carl", Optional.of(directory.resolve("carl.secret"))));
        }
        Files.createFile(directory.resolve("trusted/tls.crt"));
        assertThat(access(named, "--certificates", "trusted").login()).isEmpty();
    }

    @Test
    void the_source_of_highest_precedence_chooses_between_a_token_and_other_credentials() throws IOException {
        Path settings =
                Files.writeString(directory.resolve("kvctl.properties"), "certificates=ca.crt\ntoken-file=filed");
        Map<String, String> named =
                new HashMap<>(Map.of("KVCTL_CONFIG", settings.toString(), "KVCTL_ENDPOINTS", "kv-1:7100"));
        assertThat(access(named).tokenFile()).contains(directory.resolve("filed"));

        named.put("KVCTL_USER", "ann");
        assertThat(access(named).tokenFile()).isEmpty();
        assertThat(access(named, "--token-file", "given").login()).isEmpty();

        named.remove("KVCTL_USER");
        named.put("KVCTL_TOKEN_FILE", "named");
        assertThat(access(named).tokenFile()).contains(directory.resolve("named"));
        assertThat(access(named, "--user", "bob").tokenFile()).isEmpty();
        Files.createDirectories(directory.resolve("of-admin"));
        assertThat(access(named, "--certificates", "of-admin").tokenFile()).isEmpty();
        assertThat(certificates(named, "--certificates", "of-admin", "--token-file", "given"))
                .contains(directory.resolve("of-admin/ca.crt"));
    }

    @Test
    void the_cluster_in_kvctl_dir_is_used_without_the_endpoints_and_credentials_of_the_config_file()
            throws IOException {
        List<String> trial =
                new ClusterDirectory(directory.resolve("trial")).create(1, 7101).endpoints();
        Map<String, String> named = Map.of("KVCTL_DIR", "trial");
        for (String credentials : List.of("user=ann", "token-file=token")) {
            Path file = configure("endpoints=kv-1:7100\ncluster.id=shop\ncertificates=ca.crt\n" + credentials);

            assertThat(access(named))
                    .extracting(
                            Access::endpoints,
                            Access::clusterId,
                            Access::certificates,
                            Access::login,
                            Access::tokenFile)
                    .containsExactly(trial, Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty());
            assertThat(access(named, "--config", file.toString()).endpoints()).containsExactly("kv-1:7100");
        }
        assertThat(refusal(Map.of("KVCTL_DIR", "wiped"))).contains("there is none in");
    }

    @Test
    void a_local_cluster_beside_the_endpoints_of_another_is_refused_until_one_is_chosen() throws IOException {
        List<String> local = new ClusterDirectory(directory.resolve(".ratis-kv"))
                .create(1, 7101)
                .endpoints();
        Path file = configure("endpoints=kv-1:7100");

        assertThat(refusal(Map.of())).contains("names kv-1:7100", "set KVCTL_DIR");
        assertThat(refusal(Map.of("KVCTL_DIR", ".ratis-kv", "KVCTL_ENDPOINTS", "kv-2:7100")))
                .contains("unset KVCTL_ENDPOINTS or KVCTL_DIR");
        assertThat(refusal(Map.of("KVCTL_DIR", "wiped", "KVCTL_ENDPOINTS", "kv-2:7100")))
                .contains("unset KVCTL_ENDPOINTS or KVCTL_DIR");
        assertThat(access(Map.of("KVCTL_DIR", ".ratis-kv")).endpoints()).isEqualTo(local);
        assertThat(access(Map.of("KVCTL_CONFIG", file.toString())).endpoints()).containsExactly("kv-1:7100");
        assertThat(access(Map.of("KVCTL_ENDPOINTS", "kv-2:7100")).endpoints()).containsExactly("kv-2:7100");
        configure("endpoints=localhost:7101");
        assertThat(access(Map.of()).endpoints()).containsExactly("localhost:7101");
    }

    @Test
    void a_line_of_a_batch_uses_either_its_own_endpoints_or_those_of_the_batch() {
        TestConsole.run(
                        directory,
                        Map.of("HOME", directory.toString(), "KVCTL_ENDPOINTS", "kv-1:7100"),
                        "put flag -- --endpoints\nput a 1 --endpoints=kv-3:7100\n",
                        access -> remembered(access, new MemoryKv()),
                        "batch",
                        "--endpoints=kv-2:7100")
                .expect(0);

        assertThat(made).extracting(Access::endpoints).containsExactly(List.of("kv-2:7100"), List.of("kv-3:7100"));
    }

    private Path configure(String text) throws IOException {
        Path folder = Files.createDirectories(directory.resolve(".config/ratis-kv"));
        return Files.writeString(folder.resolve("kvctl.properties"), text);
    }

    private String refusal(Map<String, String> environment) {
        Map<String, String> all = new HashMap<>(environment);
        all.put("HOME", directory.toString());
        return TestConsole.run(directory, all, "", _ -> new MemoryKv(), "put", "a", "1")
                .expect(2)
                .err();
    }

    private Optional<Path> certificates(Map<String, String> environment, String... options) {
        return access(environment, options).certificates();
    }

    private Access access(Map<String, String> environment, String... options) {
        Map<String, String> all = new HashMap<>(environment);
        all.put("HOME", directory.toString());
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        MemoryKv db = new MemoryKv();
        String[] words =
                Stream.concat(Stream.of("get", "a"), Stream.of(options)).toArray(String[]::new);
        Kvctl.run(TestConsole.of(directory, all, "", out, out), access -> remembered(access, db), words);
        return made.get(made.size() - 1);
    }

    private KvClient remembered(Access access, KvClient db) {
        made.add(access);
        return db;
    }

    @Test
    void commands_share_a_client_only_as_the_same_user() {
        try (SharedClient shared = new SharedClient(access -> remembered(access, new MemoryKv()))) {
            for (String user : List.of("ann", "bob", "ann")) {
                shared.connect(new Access(
                        List.of("kv-1:7100"),
                        Duration.ofSeconds(5),
                        Optional.empty(),
                        Optional.of(Path.of("ca.crt")),
                        Optional.of(new PasswordLogin(user, Optional.of(Path.of("secret")))),
                        Optional.empty()));
            }
        }
        assertThat(made)
                .extracting(access -> access.login().orElseThrow().user())
                .containsExactly("ann", "bob");
    }
}
