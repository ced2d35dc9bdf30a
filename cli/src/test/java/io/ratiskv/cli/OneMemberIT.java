package io.ratiskv.cli;

import static io.ratiskv.testing.Timeouts.BEYOND_TIMEOUT;
import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ratiskv.cli.RealKvctl.Run;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer.OrderAnnotation;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** Runs commands as processes against one real member, and kills them, signals them or takes away their resources. */
@TestMethodOrder(OrderAnnotation.class)
final class OneMemberIT {
    private static final int TERMINATED = 128 + 15;

    /** Prints its fencing token and the ID of a child process, which only kvctl terminates. */
    private static final String SCRIPT =
            "echo $RATISKV_FENCE > fence; sleep 600 & echo $! > started.new; mv started.new started; wait";

    @TempDir
    static Path directory;

    private static RealKvctl kvctl;

    @BeforeAll
    static void start_a_member() throws IOException, InterruptedException {
        kvctl = new RealKvctl(directory);
        kvctl.run("up", "--nodes", "1", "--base-port", Integer.toString(kvctl.basePort()), "--set", "http.console=full")
                .expect(0);
    }

    @AfterAll
    static void stop_it() throws IOException {
        kvctl.here("down", "--wipe").expect(0);
    }

    @Test
    @Order(1)
    void a_killed_load_resumes_and_writes_every_row_once_and_bench_runs_against_the_member() throws Exception {
        int rows = 12_000;
        Path file = directory.resolve("rows.jsonl");
        try (var out = Files.newBufferedWriter(file)) {
            for (int i = 0; i < rows; i++) {
                out.write("{\"id\":\"r" + i + "\",\"text\":\"" + "x".repeat(100) + "\"}\n");
            }
        }
        String[] load = {"load", file.toString(), "--key-prefix", "row/", "--key-field", "id"};
        Path log = directory.resolve("load.out");
        // Slow enough to be killed midway. A finished load would correctly write all rows again.
        Process first = kvctl.start(
                Stream.of(
                                Stream.of(RealKvctl.ROOT.resolve("bin/kvctl").toString()),
                                Stream.of(load),
                                Stream.of("--lanes", "1", "--batch", "10"))
                        .flatMap(words -> words)
                        .toList(),
                log,
                log);
        await().until(() -> count("row/") > 0);
        // The launcher either execs Java or waits for it while it creates the archive, so kill both.
        first.descendants().forEach(ProcessHandle::destroyForcibly);
        first.destroyForcibly();
        first.waitFor();

        kvctl.here(load).expect(0);
        assertThat(count("row/")).isEqualTo(rows);
        String twice = kvctl.here(
                        "range", "row/", "--prefix", "--order", "version", "--desc", "--limit", "1", "-o", "json")
                .expect(0)
                .out();
        assertThat(twice).contains("\"version\":1");
        assertThat(kvctl.here(load).expect(0).out()).contains("loaded " + rows + " rows");

        assertThat(kvctl.run(
                                "bench",
                                "put@4,get:200/s",
                                "--keys",
                                "50",
                                "--warmup",
                                "0",
                                "--seconds",
                                "1",
                                "-o",
                                "json")
                        .expect(0)
                        .out())
                .contains("\"workload\":\"put@4\"", "\"workload\":\"get:200/s\"", "serverCpuMicrosPerOp")
                .contains("\"failed\":0", "\"notFound\":0");

        String itself = "bench put@4 --warmup 0 --seconds 0.5 --rounds 2 -o json --versus cluster";
        assertThat(kvctl.here(itself.split(" ")).expect(0).out())
                .contains("\"rounds\":2", "\"failed\":0", "standardError", "versusServerCpuMicrosPerOp");
        assertThat(kvctl.here("bench", "put", "--versus", "nowhere").expect(6).err())
                .contains("there is no cluster in", "specify another directory with --versus");
    }

    @Test
    @Order(2)
    void settings_load_in_one_commit_up_to_the_limit_and_are_rejected_beyond_it() throws Exception {
        Path file = directory.resolve("application.properties");
        String[] load = {"load", file.toString(), "--key-prefix", "settings/"};
        String[] prune = {"load", file.toString(), "--key-prefix", "settings/", "--prune"};
        Files.write(
                file, IntStream.range(0, 4_097).mapToObj(i -> "s" + i + "=1").toList());

        assertThat(kvctl.here(prune).expect(5).err()).contains("do not fit into one commit; nothing was written");
        assertThat(kvctl.here(load).expect(5).err()).contains("nothing was written. Divide the file");
        assertThat(count("settings/")).isZero();
        Files.write(
                file, IntStream.range(0, 4_096).mapToObj(i -> "s" + i + "=1").toList());
        kvctl.here(load).expect(0);
        Files.writeString(file, "s4096=1\n");
        kvctl.here(load).expect(0);
        assertThat(count("settings/")).isEqualTo(4_097);

        Files.write(
                file, IntStream.range(1, 4_096).mapToObj(i -> "s" + i + "=2").toList());
        Files.writeString(file, "s0=1\n", StandardOpenOption.APPEND);
        assertThat(kvctl.here(prune).expect(0).out()).contains("loaded 4095 rows", "1 were already loaded; removed 1");
        String stored = kvctl.here("range", "settings/", "--prefix", "-o", "json")
                .expect(0)
                .out();
        assertThat(Pattern.compile("\"value\":\"2\",\"modRevision\":(\\d+)")
                        .matcher(stored)
                        .results()
                        .map(found -> found.group(1))
                        .distinct())
                .hasSize(1);
    }

    @Test
    @Order(2)
    void a_file_with_a_repeated_key_is_refused_before_a_row_is_written() throws Exception {
        Files.writeString(directory.resolve("twice.csv"), "id,name\n1,ann\n2,bob\n1,carl\n");

        assertThat(kvctl.here("load twice.csv --key-prefix twice/ --key-field id --batch 1".split(" "))
                        .expect(2)
                        .err())
                .contains("line 4: an earlier row also has the key 'twice/1'", "nothing was written");
        assertThat(count("twice/")).isZero();
    }

    @Test
    @Order(2)
    void non_ascii_arguments_reach_the_store_and_an_exec_command_unchanged_without_a_locale() throws Exception {
        RealKvctl cron = kvctl.withoutLocale();
        cron.run("put", "größe", "42 €").expect(0);
        cron.run("put", "grüße", "x").expect(0);
        assertThat(kvctl.here("range", "gr", "--prefix").expect(0).out()).contains("größe\t42 €", "grüße\tx");
        Run seen = cron.run(
                "watch",
                "größe",
                "--from-revision",
                "1",
                "--events",
                "1",
                "--exec",
                "echo \"$RATISKV_EVENT_KEY=$RATISKV_EVENT_VALUE\"");
        assertThat(seen.expect(0).out()).contains("größe=42 €");
    }

    @Test
    @Order(2)
    void the_console_shows_the_member_and_its_keys_with_live_changes_and_history() throws Exception {
        Browser browser = Browser.of("http://127.0.0.1:" + (kvctl.basePort() + 200));
        assertThat(browser.get("session").body()).contains("\"loggedIn\":true", "\"server\":\"member n1\"");
        try (Browser.Events changes = browser.events("watch?prefix=seen/")) {
            assertThat(changes.next()).contains("event: ready");
            browser.post("key/put", "{'key':{'text':'seen/1'},'value':{'text':'first'},'revision':0}");
            assertThat(changes.next()).contains("event: changes", "\"text\":\"first\"");
        }
        kvctl.here("del", "seen/1").expect(0);
        kvctl.here("put", "seen/1", "second").expect(0);
        kvctl.here("put", "seen/1", "third").expect(0);

        assertThat(browser.get("key/history?key=seen/1").body())
                .containsSubsequence("third", "second", "\"type\":\"delete\"", "\"text\":\"first\"")
                .contains("\"next\":null");

        String written = kvctl.here("put", "seen/2", "v", "--ttl", "1h").out().replaceAll("\\D", "");
        browser.post("key/put", "{'key':{'text':'seen/2'},'value':{'text':'edited'},'revision':" + written + "}");
        assertThat(browser.get("key?key=seen/2").body()).contains("edited", "\"expiresAt\":\"2");

        await("figures of some seconds")
                .untilAsserted(() -> assertThat(browser.get("cluster").body())
                        .contains("\"leader\":\"n1\"", "\"writesPerSecond\":", "\"step\":\"commit\""));
        for (String page : List.of("queues", "transactions", "sagas", "access")) {
            assertThat(browser.get(page).statusCode()).as(page).isEqualTo(200);
        }
    }

    @Test
    @Order(2)
    void connecting_to_a_non_client_port_or_with_tls_to_a_plaintext_port_reports_the_mistake() throws Exception {
        // This call lasts until its deadline, and can name the mistake only if the port has responded by then.
        await().untilAsserted(() ->
                assertThat(at(100, "--timeout=3s").expect(3).err()).contains("this is not its port for clients"));
        assertThat(at(200).expect(5).err()).contains("it is not a member's port for clients");

        String files = directory.resolve("tls").toString();
        kvctl.here("cert", "init", "--directory", files).expect(0);
        kvctl.here("cert", "issue", "user", "ann", "--directory", files).expect(0);
        for (int offset : new int[] {0, 200}) {
            assertThat(at(offset, "--certificates", files + "/users/ann")
                            .expect(2)
                            .err())
                    .contains("speaks without TLS: set security.certificates there, or leave certificates out here");
        }
    }

    /** Runs a get at the member's client port plus an offset. */
    private static Run at(int offset, String... options) throws IOException {
        String endpoint = "127.0.0.1:" + (kvctl.basePort() + offset);
        return kvctl.here(Stream.concat(Stream.of("get", "seen/1", "--endpoints", endpoint), Stream.of(options))
                .toArray(String[]::new));
    }

    /** Kills the member in the end. */
    @Test
    @Order(3)
    void lock_terminates_the_command_and_its_children_on_sigterm_or_when_the_lock_is_lost() throws Exception {
        Process holder = lock(BEYOND_TIMEOUT);
        String started = Files.readString(directory.resolve("started")).strip();
        long fence = Long.parseLong(Files.readString(directory.resolve("fence")).strip());
        assertThat(fence).isPositive();
        kvctl.run("lock", "jobs", "--wait", "0s", "--", "true").expect(1);

        holder.destroy();
        assertThat(holder.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
        assertThat(holder.exitValue()).isEqualTo(TERMINATED);
        assertThat(runs(started)).isFalse();
        kvctl.run("lock", "jobs", "--wait", "0s", "--", "true").expect(0);

        Process loser = lock(Duration.ofSeconds(3));
        started = Files.readString(directory.resolve("started")).strip();
        assertThat(Long.parseLong(Files.readString(directory.resolve("fence")).strip()))
                .isGreaterThan(fence);
        kvctl.here("kill", "n1").expect(0);
        assertThat(loser.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
        assertThat(loser.exitValue()).as(this::notes).isEqualTo(7);
        assertThat(runs(started)).isFalse();
        assertThat(notes()).contains("lock 'jobs' is at risk");
    }

    private int count(String prefix) throws IOException {
        return Integer.parseInt(kvctl.here("range", prefix, "--prefix", "--count-only")
                .expect(0)
                .out()
                .strip());
    }

    /** Returns once the command is running. */
    private Process lock(Duration ttl) throws IOException {
        Files.deleteIfExists(directory.resolve("started"));
        Process holder = kvctl.start(
                List.of(
                        RealKvctl.ROOT.resolve("bin/kvctl").toString(),
                        "lock",
                        "jobs",
                        "--ttl",
                        ttl.toSeconds() + "s",
                        // Limits the attempt to release the lock after the member was killed.
                        "--timeout=30s",
                        "--",
                        "sh",
                        "-c",
                        SCRIPT),
                directory.resolve("out"),
                directory.resolve("notes"));
        await().until(() -> Files.exists(directory.resolve("started")));
        return holder;
    }

    private String notes() {
        try {
            return Files.readString(directory.resolve("notes"));
        } catch (IOException e) {
            throw new java.io.UncheckedIOException(e);
        }
    }

    /** A zombie does not count as running. */
    private static boolean runs(String pid) throws IOException {
        Path command = Path.of("/proc", pid, "cmdline");
        return Files.exists(command) && !Files.readString(command).isEmpty();
    }
}
