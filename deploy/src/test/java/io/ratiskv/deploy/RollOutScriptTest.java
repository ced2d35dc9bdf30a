package io.ratiskv.deploy;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code deploy/roll-out} against a {@code kubectl} that replays scripted responses and records its calls. */
@DisabledOnOs(OS.WINDOWS)
class RollOutScriptTest {
    private static final String KUBECTL = """
            #!/usr/bin/env bash
            cd "$(dirname "$0")"
            echo "$*" >> calls
            response="response-$(wc -l < calls | tr -d ' ')"
            # End a script that makes more calls than the test expects.
            [[ -e $response ]] || { kill "$(cat script.pid)"; exit 1; }
            code="$(head -n 1 "$response")"
            tail -n +2 "$response" >&$((code == 0 ? 1 : 2))
            exit "$code"
            """;

    private static final String GET_STRATEGY = "get statefulset kv -o jsonpath={.spec.updateStrategy.type}";
    private static final String GET_SET = "get statefulset kv -o jsonpath={.metadata.generation}/"
            + "{.status.observedGeneration}/{.spec.replicas}/{.status.availableReplicas}/{.status.updateRevision}";
    private static final String GET_PODS = "get pods -l app.kubernetes.io/name=ratis-kv -o jsonpath={range .items[*]}"
            + "{.metadata.name}/{.metadata.labels.controller-revision-hash}/"
            + "{.status.conditions[?(@.type==\"Ready\")].status}/{.metadata.deletionTimestamp}{\"\\n\"}{end}";

    private static final String OLD = "old/True/";
    private static final String OLD_NOT_READY = "old/False/";
    private static final String TERMINATING = "old/True/2026-01-01T00:00:00Z";
    private static final String NEW = "new/True/";
    private static final String NEW_NOT_READY = "new/False/";

    @TempDir
    Path directory;

    private final List<String> expectedCalls = new ArrayList<>();

    @Test
    void pods_are_evicted_in_descending_order_and_only_when_all_are_available() throws Exception {
        expect(GET_STRATEGY, 0, "OnDelete");
        expectPoll(3, OLD, OLD, OLD);
        expectHealthyEviction("kv-2");
        expectPoll(3, OLD, OLD, TERMINATING);
        expectPoll(2, OLD, OLD, NEW_NOT_READY);
        // Ready, but not yet for minReadySeconds.
        expectPoll(2, OLD, OLD, NEW);
        expectPoll(3, OLD, OLD, NEW);
        expectHealthyEviction("kv-1");
        expectPoll(3, OLD, NEW, NEW);
        expectHealthyEviction("kv-0");
        expectPoll(2, NEW_NOT_READY, NEW, NEW);
        expectPoll(3, NEW, NEW, NEW);

        assertRollOutExitsWith(0, 900);
    }

    @Test
    void the_pod_of_the_leader_is_evicted_last() throws Exception {
        String status = """
                MEMBER  ENDPOINT                        ROLE      TERM
                kv-1    kv-1.kv-headless.shop.svc:7100  follower  2
                kv-2    kv-2.kv-headless.shop.svc:7100  leader    2
                """;
        expect(GET_STRATEGY, 0, "OnDelete");
        for (int updated = 0; updated < 3; updated++) {
            expectPoll(3, updated > 1 ? NEW : OLD, updated > 0 ? NEW : OLD, OLD);
            expect("exec kv-2 -c kv -- java @/app/kvctl status", 0, status);
            expectEviction(List.of("kv-1", "kv-0", "kv-2").get(updated), 0);
        }
        expectPoll(3, NEW, NEW, NEW);

        assertRollOutExitsWith(0, 900);
    }

    @Test
    void an_outdated_pod_that_is_not_ready_is_evicted_first() throws Exception {
        expect(GET_STRATEGY, 0, "OnDelete");
        expectPoll(2, OLD_NOT_READY, OLD, OLD);
        expectEviction("kv-0", 0);
        expectPoll(3, NEW, NEW, NEW);

        assertRollOutExitsWith(0, 900);
    }

    @Test
    void the_script_waits_for_the_api_server_the_controller_the_members_and_the_disruption_budget() throws Exception {
        expect(GET_STRATEGY, 0, "OnDelete");
        expect(GET_SET, 1, "");
        expect(GET_SET, 0, "2/1/3/3/old");
        expect(GET_PODS, 0, "kv-0/" + OLD + "\nkv-1/" + OLD + "\nkv-2/" + OLD);
        expectPoll(3, OLD, NEW, NEW);
        expectStatus("kv-0", 1);
        expectPoll(3, OLD, NEW, NEW);
        expectStatus("kv-0", 0);
        expectEviction("kv-0", 1);
        expectPoll(3, OLD, NEW, NEW);
        expectHealthyEviction("kv-0");
        expectPoll(3, NEW, NEW, NEW);

        assertRollOutExitsWith(0, 900);
    }

    @Test
    void the_script_retries_with_the_member_certificate_if_the_status_request_is_unauthenticated() throws Exception {
        expect(GET_STRATEGY, 0, "OnDelete");
        expectPoll(3, OLD, NEW, NEW);
        expect("exec kv-0 -c kv -- java @/app/kvctl status", 5, "UNAUTHENTICATED");
        expect("exec kv-0 -c kv -- java @/app/kvctl status --certificates /etc/ratis-kv/tls", 0, "");
        expectEviction("kv-0", 0);
        expectPoll(3, NEW, NEW, NEW);

        assertRollOutExitsWith(0, 900);
    }

    @Test
    void the_script_times_out_without_an_eviction_when_an_updated_pod_does_not_become_ready() throws Exception {
        expect(GET_STRATEGY, 0, "OnDelete");
        expectPoll(2, OLD, OLD, NEW_NOT_READY);

        assertRollOutExitsWith(1, 0);
    }

    @Test
    void the_script_refuses_to_run_with_the_rolling_update_strategy() throws Exception {
        expect(GET_STRATEGY, 0, "RollingUpdate");

        assertRollOutExitsWith(2, 900);
    }

    private void expectPoll(int available, String kv0, String kv1, String kv2) throws IOException {
        expect(GET_SET, 0, "2/2/3/" + available + "/new");
        expect(GET_PODS, 0, "kv-0/" + kv0 + "\nkv-1/" + kv1 + "\nkv-2/" + kv2);
    }

    private void expectHealthyEviction(String pod) throws IOException {
        expectStatus(pod, 0);
        expectEviction(pod, 0);
    }

    private void expectStatus(String pod, int exitCode) throws IOException {
        expect("exec " + pod + " -c kv -- java @/app/kvctl status", exitCode, "");
    }

    private void expectEviction(String pod, int exitCode) throws IOException {
        expect("create --raw /api/v1/namespaces/shop/pods/" + pod + "/eviction -f -", exitCode, "");
    }

    private void expect(String call, int exitCode, String output) throws IOException {
        expectedCalls.add("--namespace=shop " + call);
        Files.writeString(directory.resolve("response-" + expectedCalls.size()), exitCode + "\n" + output);
    }

    private void assertRollOutExitsWith(int exitCode, int timeoutSeconds) throws IOException, InterruptedException {
        assertThat(Files.writeString(directory.resolve("kubectl"), KUBECTL)
                        .toFile()
                        .setExecutable(true))
                .isTrue();
        Path output = directory.resolve("output");
        ProcessBuilder builder = new ProcessBuilder("./roll-out", "shop")
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        builder.environment().merge("PATH", directory.toString(), (path, scripted) -> scripted + ":" + path);
        builder.environment().put("ROLL_OUT_PAUSE", "0");
        builder.environment().put("ROLL_OUT_PATIENCE", Integer.toString(timeoutSeconds));
        Process script = builder.start();
        try {
            Files.writeString(directory.resolve("script.pid"), Long.toString(script.pid()));
            assertThat(script.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
        } finally {
            script.destroyForcibly();
        }

        assertThat(Files.readAllLines(directory.resolve("calls"))).isEqualTo(expectedCalls);
        assertThat(script.exitValue()).as(Files.readString(output)).isEqualTo(exitCode);
    }
}
