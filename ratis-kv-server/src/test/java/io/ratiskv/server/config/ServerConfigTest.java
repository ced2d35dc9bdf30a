package io.ratiskv.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.ratiskv.protocol.settings.ConfigProblems;
import io.ratiskv.protocol.settings.Setting;
import io.ratiskv.protocol.settings.Settings;
import io.ratiskv.server.propose.BatchLimits;
import io.ratiskv.server.raft.disk.DataDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ServerConfigTest {
    private static final String PEERS =
            "n1=127.0.0.1:7201/127.0.0.1:7101,n2=127.0.0.1:7202/127.0.0.1:7102,n3=127.0.0.1:7203/127.0.0.1:7103";

    @TempDir
    Path directory;

    private String[] flags(String... more) {
        List<String> flags = new ArrayList<>(List.of(
                "--member.id=n1",
                "--cluster.id=demo",
                "--cluster.peers=" + PEERS,
                "--member.data-directory=" + directory.resolve("n1")));
        flags.addAll(List.of(more));
        return flags.toArray(String[]::new);
    }

    private ServerConfig parse(String... more) {
        return ServerConfig.parse(flags(more), Map.of());
    }

    private List<String> problemsOf(String... more) {
        return problemsOf(Map.of(), flags(more));
    }

    private static List<String> problemsOf(Map<String, String> env, String... args) {
        ConfigProblems refused = catchThrowableOfType(ConfigProblems.class, () -> ServerConfig.parse(args, env));
        assertThat(refused).as("the configuration should be refused").isNotNull();
        return refused.problems();
    }

    @Test
    void a_log_format_below_8_is_refused() {
        assertThat(problemsOf("--raft.log-format=7"))
                .containsExactly("raft.log-format is 7, but a leader writes at least format 8: remove the setting, or"
                        + " set it to 8");
        assertThat(parse("--raft.log-format=8").get(RaftConfig.LOG_FORMAT)).isEqualTo(8);
        assertThat(parse("--raft.log-format=0").get(RaftConfig.LOG_FORMAT)).isZero();
    }

    @Test
    void a_large_quota_grows_the_default_write_buffer_and_the_free_space_for_compactions() {
        assertThat(parse("--storage.quota-bytes=64GiB").get(StorageConfig.WRITE_BUFFER_BYTES))
                .isEqualTo(64L << 20);
        assertThat(parse("--storage.quota-bytes=0").get(StorageConfig.WRITE_BUFFER_BYTES))
                .isEqualTo(64L << 20);
        assertThat(parse("--storage.quota-bytes=65GiB").get(StorageConfig.WRITE_BUFFER_BYTES))
                .isEqualTo(128L << 20);

        ServerConfig large = parse("--storage.quota-bytes=3000GiB");
        assertThat(large.settings().changed())
                .containsEntry("storage.write-buffer-bytes", "256MiB")
                .containsEntry("storage.min-free-bytes", "2GiB")
                .containsEntry("storage.critical-free-bytes", "512MiB");
        assertThat(large.memory().requiredHeapBytes())
                .isEqualTo(parse().memory().requiredHeapBytes());
    }

    @Test
    void a_large_quota_changes_no_configured_value_and_respects_the_configured_free_space() {
        ServerConfig buffer = parse("--storage.quota-bytes=300GiB", "--storage.write-buffer-bytes=32MiB");
        assertThat(buffer.get(StorageConfig.WRITE_BUFFER_BYTES)).isEqualTo(32L << 20);
        assertThat(buffer.get(StorageConfig.MIN_FREE_BYTES)).isEqualTo(512L << 20);

        ServerConfig free = parse("--storage.quota-bytes=300GiB", "--storage.min-free-bytes=1GiB");
        assertThat(free.get(StorageConfig.WRITE_BUFFER_BYTES)).isEqualTo(128L << 20);
        assertThat(free.get(StorageConfig.MIN_FREE_BYTES)).isEqualTo(1L << 30);
        assertThat(parse("--storage.quota-bytes=300GiB", "--storage.critical-free-bytes=256MiB")
                        .get(StorageConfig.WRITE_BUFFER_BYTES))
                .isEqualTo(128L << 20);
    }

    @Test
    void the_four_required_settings_give_a_complete_configuration_with_defaults() {
        ServerConfig config = parse();

        assertThat(config.member().id()).isEqualTo("n1");
        assertThat(config.member().dataDirectory()).isEqualTo(directory.resolve("n1"));
        assertThat(config.cluster().members()).extracting(ClusterMember::id).containsExactly("n1", "n2", "n3");
        assertThat(config.cluster().bootstrap()).isTrue();
        assertThat(config.get(RaftConfig.ELECTION_TIMEOUT_MIN)).isEqualTo(Duration.ofSeconds(1));
        assertThat(config.get(RaftConfig.ELECTION_TIMEOUT_MAX)).isEqualTo(Duration.ofSeconds(2));
        assertThat(config.get(ProposerConfig.MAX_BATCH_BYTES)).isEqualTo(1 << 20);
        assertThat(config.get(ProposerConfig.MAX_BATCH_COMMANDS)).isEqualTo(4_096);
        assertThat(config.get(ProposerConfig.BATCHES_IN_FLIGHT)).isEqualTo(16);
        assertThat(BatchLimits.of(config.settings()).pipelining().busyInFlightMax())
                .isEqualTo(4);
        assertThat(config.get(ProposerConfig.MAX_PENDING_BYTES)).isEqualTo(64 << 20);
    }

    @Test
    void listen_addresses_default_to_the_addresses_of_the_member_in_cluster_peers() {
        assertThat(parse().network())
                .isEqualTo(new NetworkConfig(new Address("127.0.0.1", 7101), new Address("127.0.0.1", 7201)));
    }

    @Test
    void a_listen_address_can_differ_from_the_advertised_address() {
        NetworkConfig network = parse("--client.listen=0.0.0.0:17101").network();

        assertThat(network.clientListen()).hasToString("0.0.0.0:17101");
        assertThat(network.raftListen()).hasToString("127.0.0.1:7201");
    }

    @Test
    void flag_beats_environment_beats_file_beats_default() throws IOException {
        Path file = Files.writeString(directory.resolve("kv.properties"), """
                proposer.max-batch-commands=1
                proposer.batches-in-flight=11
                read.threads=7
                """);
        Map<String, String> env =
                Map.of("RATISKV_PROPOSER_MAX_BATCH_COMMANDS", "2", "RATISKV_PROPOSER_BATCHES_IN_FLIGHT", "12");

        ServerConfig config =
                ServerConfig.parse(flags("--proposer.max-batch-commands=3", "--config", file.toString()), env);

        assertThat(config.get(ProposerConfig.MAX_BATCH_COMMANDS)).isEqualTo(3);
        assertThat(config.get(ProposerConfig.BATCHES_IN_FLIGHT)).isEqualTo(12);
        assertThat(BatchLimits.of(config.settings()).pipelining().busyInFlightMax())
                .isEqualTo(12);
        assertThat(config.get(ReadConfig.THREADS)).isEqualTo(7);
        Settings settings = config.settings();
        assertThat(settings.originOf(ProposerConfig.MAX_BATCH_COMMANDS)).isEqualTo("flag");
        assertThat(settings.originOf(ProposerConfig.BATCHES_IN_FLIGHT))
                .isEqualTo("environment RATISKV_PROPOSER_BATCHES_IN_FLIGHT");
        assertThat(settings.originOf(ReadConfig.THREADS)).isEqualTo("file " + file);
        assertThat(settings.originOf(ReadConfig.QUEUE)).isEqualTo("default");
    }

    @Test
    void the_environment_may_name_the_file() throws IOException {
        Path file = Files.writeString(directory.resolve("kv.properties"), "read.threads=7\n");

        ServerConfig config = ServerConfig.parse(flags(), Map.of("RATISKV_CONFIG", file.toString()));

        assertThat(config.get(ReadConfig.THREADS)).isEqualTo(7);
    }

    @Test
    void all_problems_are_reported_together() {
        List<String> problems = problemsOf(
                Map.of("RATISKV_READ_THREADS", "many", "RATISKV_READ_THREATS", "2"),
                "--cluster.id=demo",
                "--cluster.peers=n1=127.0.0.1/127.0.0.1:1",
                "--raft.election-timeout-min=3s",
                "--storage.min-free-bytes=12 apples",
                "plain");

        assertThat(problems)
                .containsExactlyInAnyOrder(
                        "\"plain\" is not a flag: write --key=value",
                        "member.id is required: give --member.id or RATISKV_MEMBER_ID",
                        "member.data-directory is required: give --member.data-directory or"
                                + " RATISKV_MEMBER_DATA_DIRECTORY",
                        "cluster.peers = \"n1=127.0.0.1/127.0.0.1:1\" (flag) names n1 at \"127.0.0.1\", which is not"
                                + " host:port",
                        "read.threads = \"many\" (environment RATISKV_READ_THREADS) is not a whole number",
                        "storage.min-free-bytes = \"12 apples\" (flag) is not a size: write 4096, 64KiB, 1MiB or 2GiB",
                        "environment RATISKV_READ_THREATS is unknown; did you mean" + " RATISKV_READ_THREADS?",
                        "raft.election-timeout-min must be less than raft.election-timeout-max");
    }

    @Test
    void a_misspelled_flag_is_refused_with_a_suggestion() {
        assertThat(problemsOf("--proposer.max-batch-comands=3"))
                .containsExactly(
                        "proposer.max-batch-comands (flag) is unknown; did you mean" + " proposer.max-batch-commands?");
    }

    @Test
    void an_unknown_flag_unlike_any_setting_is_refused_without_a_suggestion() {
        assertThat(problemsOf("--colour=red")).containsExactly("colour (flag) is unknown");
    }

    @Test
    void a_flag_given_twice_is_refused() {
        assertThat(problemsOf("--read.threads=1", "--read.threads=2"))
                .containsExactly("--read.threads is given more than once");
    }

    @Test
    void a_line_given_twice_in_the_file_is_refused() throws IOException {
        Path file = Files.writeString(directory.resolve("kv.properties"), "read.threads=7\nread.threads=8\n");

        assertThat(problemsOf("--config=" + file))
                .containsExactly("read.threads occurs in " + file + " more than once");
    }

    @Test
    void a_missing_file_is_named() {
        assertThat(problemsOf("--config=nowhere.properties"))
                .containsExactly("the configuration file nowhere.properties cannot be read: no such file");
    }

    @Test
    void kubernetes_service_variables_in_the_environment_are_ignored() {
        Map<String, String> env = Map.of(
                "RATISKV_SERVICE_HOST", "10.0.0.1",
                "RATISKV_SERVICE_PORT", "7100",
                "RATISKV_SERVICE_PORT_CLIENT", "7100",
                "RATISKV_PORT", "tcp://10.0.0.1:7100",
                "RATISKV_PORT_7100_TCP_ADDR", "10.0.0.1",
                "RATISKV_CLIENT_PORT_7100_TCP", "tcp://10.0.0.1:7100",
                "RATISKV_CLIENT_SERVICE_HOST", "10.0.0.1");

        assertThat(ServerConfig.parse(flags(), env).settings().changed()).hasSize(4);
    }

    @Test
    void paths_and_addresses_that_libraries_reject_are_refused_with_the_setting_name() {
        assertThat(problemsOf(
                        Map.of(),
                        "--member.id=n1",
                        "--cluster.id=demo",
                        "--member.data-directory=/data/a,b/${user.home}/\ud83d\ude00",
                        "--cluster.peers=n1=kv_1:7200/kv_1:7100,n2=dns:7200/dns:7100,n3=[::1]:7200/kv.3:7100"))
                .satisfiesExactlyInAnyOrder(
                        problem -> assertThat(problem)
                                .startsWith("member.data-directory")
                                .contains("has a comma"),
                        problem -> assertThat(problem)
                                .startsWith("member.data-directory")
                                .contains("system property"),
                        problem -> assertThat(problem)
                                .startsWith("member.data-directory")
                                .contains("emoji"),
                        problem -> assertThat(problem).startsWith("cluster.peers gives n1 the Raft address kv_1:7200"),
                        problem -> assertThat(problem).startsWith("cluster.peers gives n2 the Raft address dns:7200"));
    }

    @Test
    void unusual_paths_and_host_names_that_libraries_accept_are_not_refused() {
        ServerConfig config = ServerConfig.parse(
                new String[] {
                    "--member.id=n1",
                    "--cluster.id=demo",
                    "--member.data-directory=/data/${nothing.is.called.so}/per%20cent; #1",
                    "--cluster.peers=n1=kv_1:7200/kv_1:7100"
                },
                Map.of());

        assertThat(config.member().dataDirectory()).hasToString("/data/${nothing.is.called.so}/per%20cent; #1");
    }

    @Test
    void a_member_that_is_not_among_its_peers_is_refused() {
        assertThat(problemsOf(
                        Map.of(),
                        "--member.id=n4",
                        "--cluster.id=demo",
                        "--member.data-directory=n4",
                        "--cluster.peers=" + PEERS))
                .containsExactly("member.id = \"n4\" is not among cluster.peers: [n1, n2, n3]");
    }

    @Test
    void a_joining_member_needs_listen_addresses_but_no_peers() {
        String[] joining = {
            "--member.id=n4", "--cluster.id=demo", "--member.data-directory=n4", "--cluster.bootstrap=false"
        };

        assertThat(problemsOf(Map.of(), joining))
                .containsExactly(
                        "client.listen is required for a member that is not among cluster.peers",
                        "raft.listen is required for a member that is not among cluster.peers");

        List<String> whole = new ArrayList<>(List.of(joining));
        whole.addAll(List.of("--client.listen=10.0.0.4:7100", "--raft.listen=10.0.0.4:7200"));
        ServerConfig config = ServerConfig.parse(whole.toArray(String[]::new), Map.of());
        assertThat(config.network().clientListen()).hasToString("10.0.0.4:7100");
        assertThat(config.cluster().members()).isEmpty();
    }

    @Test
    void duplicate_member_ids_and_addresses_in_cluster_peers_are_refused() {
        assertThat(problemsOf(
                        Map.of(),
                        "--member.id=n1",
                        "--cluster.id=demo",
                        "--member.data-directory=n1",
                        "--cluster.peers=n1=h:1/h:2,n1=h:3/h:2"))
                .containsExactly(
                        "cluster.peers names the member n1 more than once",
                        "cluster.peers uses the address h:2 more than once");
    }

    @Test
    void an_entry_of_the_log_must_hold_the_largest_request() {
        assertThat(problemsOf("--limits.max-request-bytes=4MiB"))
                .containsExactly("limits.max-request-bytes = \"4MiB\" (flag) must be between 64KiB and 3MiB");
        assertThat(LimitsConfig.MAX_REQUEST_BYTES.defaultValue().orElseThrow()).isLessThan(RaftConfig.ENTRY_BYTES_MAX);
    }

    @Test
    void a_default_deadline_above_the_maximum_deadline_is_refused() {
        assertThat(problemsOf("--limits.default-deadline=2m"))
                .containsExactly("limits.default-deadline must be at most limits.max-deadline");
    }

    @Test
    void members_of_one_cluster_derive_the_same_group() {
        assertThat(DataDirectory.groupId(parse().cluster().id()))
                .isEqualTo(DataDirectory.groupId(
                        parse("--read.threads=3").cluster().id()));
    }

    @Test
    void no_environment_variable_name_collides_with_kubernetes_service_variables() {
        assertThat(ServerConfig.SETTINGS)
                .allSatisfy(setting -> assertThat(setting.environmentName())
                        .doesNotEndWith("_SERVICE_HOST")
                        .doesNotContain("_SERVICE_PORT")
                        .doesNotEndWith("_PORT"));
    }

    @Test
    void keys_are_dotted_kebab_case_and_unique() {
        assertThat(ServerConfig.SETTINGS)
                .extracting(Setting::key)
                .doesNotHaveDuplicates()
                .allMatch(key -> key.matches("([a-z]+\\.){1,2}[a-z]+(-[a-z]+)*"));
        assertThat(ServerConfig.SETTINGS).extracting(Setting::doc).allMatch(doc -> doc.endsWith("."));
    }
}
