package io.ratiskv.deploy;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.deploy.hook.HookMain;
import io.ratiskv.testing.Checkout;
import io.ratiskv.testing.Jvms;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Starts two members the way pods do: by DNS name, and with the image's options and serialization filter. */
class MemberPairIT {
    private static final int MEMBERS = 2;
    private static final String HOST = "127.0.77.";

    @TempDir
    Path directory;

    private final List<Process> processes = new ArrayList<>();

    @AfterEach
    void end() throws InterruptedException {
        for (Process process : processes) {
            process.destroyForcibly();
            process.waitFor();
        }
    }

    @Test
    void members_find_each_other_by_name_and_serve() throws Exception {
        StringBuilder hosts = new StringBuilder("127.0.0.1 localhost\n");
        for (int i = 0; i < MEMBERS; i++) {
            hosts.append(HOST).append(i + 1).append(" kv-").append(i).append(".kv-headless.shop.svc\n");
        }
        Path names = Files.writeString(directory.resolve("hosts"), hosts);
        for (int i = 0; i < MEMBERS; i++) {
            start(i, names);
        }

        String endpoints = HOST + "1:7100," + HOST + "2:7100";
        ProcessBuilder put = inPod(OnePut.class, names, Map.of());
        put.command().addAll(List.of(endpoints, "greeting", "hello"));
        Process putting = put.start();
        processes.add(putting);
        String output = new String(putting.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(putting.waitFor()).as(output).isZero();

        assertThat(helmTest(names)).contains("the cluster pair commits writes; 2 members follow kv-");

        for (Process member : processes) {
            member.destroy();
            assertThat(member.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
        }
        for (int i = 0; i < MEMBERS; i++) {
            assertThat(log(i)).contains("serves clients").doesNotContain("InvalidClassException", "filter status");
        }
    }

    private String helmTest(Path names) throws IOException, InterruptedException {
        Map<String, String> environment = Map.of(
                "STATEFUL_SET", "kv",
                "POD_NAMESPACE", "shop",
                "CLUSTER_ID", "pair",
                "MEMBERS", Integer.toString(MEMBERS),
                "TRANSPORT", "plaintext",
                "RECOVERY", "none",
                "VOLUME_MEBIBYTES", "2048",
                "TIMEOUT_SECONDS", "300");
        ProcessBuilder test = inPod(HookMain.class, names, environment);
        test.command().add("test");
        Process testing = test.start();
        processes.add(testing);
        String output = new String(testing.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(testing.waitFor()).as(output).isZero();
        return output;
    }

    private void start(int ordinal, Path names) throws IOException {
        Map<String, String> environment = Map.of(
                "POD_NAME",
                "kv-" + ordinal,
                "POD_NAMESPACE",
                "shop",
                "HEADLESS_SERVICE",
                "kv-headless",
                "CLUSTER_ID",
                "pair",
                "FIRST_MEMBERS",
                Integer.toString(MEMBERS),
                "DATA_DIRECTORY",
                directory.resolve("data-" + ordinal).toString(),
                "RATISKV_CLIENT_LISTEN",
                HOST + (ordinal + 1) + ":7100",
                "RATISKV_RAFT_LISTEN",
                HOST + (ordinal + 1) + ":7200",
                "RATISKV_STORAGE_MIN_FREE_BYTES",
                "0");
        processes.add(inPod(PodMain.class, names, environment)
                .redirectOutput(directory.resolve("log-" + ordinal).toFile())
                .start());
    }

    private static ProcessBuilder inPod(Class<?> main, Path names, Map<String, String> environment) {
        ProcessBuilder builder = Jvms.process(
                main,
                List.of(
                        "@../" + Checkout.SHARED_JVM_OPTIONS,
                        "@src/image/app/member.options",
                        "-Xmx448m",
                        "-Djdk.net.hosts.file=" + names,
                        "-Dlogback.configurationFile=logback.xml"));
        builder.environment().putAll(environment);
        return builder.redirectErrorStream(true);
    }

    private String log(int ordinal) throws IOException {
        return Files.readString(directory.resolve("log-" + ordinal));
    }
}
