package io.ratiskv.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows docs/disaster-recovery.md with real members. */
class DisasterRecoveryIT {
    @TempDir
    Path directory;

    private RealKvctl kvctl;

    @AfterEach
    void stop_members() throws IOException {
        for (Path cluster : List.of(kvctl.cluster(), directory.resolve("restored"))) {
            if (Files.exists(cluster.resolve("cluster.properties"))) {
                kvctl.here("down", "--wipe", "--dir", cluster.toString()).expect(0);
            }
        }
    }

    @Test
    void a_cluster_moves_to_new_addresses_and_is_later_rebuilt_from_its_last_member() throws Exception {
        kvctl = new RealKvctl(directory);
        kvctl.run("up", "--base-port", "" + kvctl.basePort()).expect(0);
        kvctl.here("put", "order/1", "paid").expect(0);
        kvctl.here("queue", "define", "mails").expect(0);
        kvctl.here("queue", "send", "mails", "receipt").expect(0);
        kvctl.here("snapshot", "take", "n1").expect(0);

        int port = relocate();
        String endpoint = "127.0.0.1:" + port;
        kvctl.run("up").expect(0);

        assertThat(kvctl.here("member", "list", "--endpoints", endpoint)
                        .expect(0)
                        .out())
                .contains("127.0.0.1:" + port);
        kvctl.here("put", "order/2", "shipped", "--endpoints", endpoint).expect(0);
        // Waits until every member has the write.
        kvctl.here("check", "--endpoints", endpoint).expect(0);

        salvage(port);
    }

    /** Returns the new client port of the first member. */
    private int relocate() throws IOException {
        int port = RealKvctl.freePorts();
        String peers = IntStream.range(0, 3)
                .mapToObj(i -> "n" + (i + 1) + "=127.0.0.1:" + (port + 100 + i) + "/127.0.0.1:" + (port + i))
                .collect(Collectors.joining(","));
        assertThat(kvctl.here("member", "relocate", "--data-dir", data("n1"), "--peers", peers)
                        .expect(6)
                        .err())
                .contains("in use");
        kvctl.here("down").expect(0);
        assertThat(kvctl.here("member", "relocate", "--data-dir", data("n1"), "--peers", "n1=nowhere")
                        .expect(2)
                        .err())
                .contains("needs the form");

        Path layout = kvctl.cluster().resolve("cluster.properties");
        Files.writeString(
                layout, Files.readString(layout).replace("base.port=" + kvctl.basePort(), "base.port=" + port));
        for (String member : List.of("n1", "n2", "n3")) {
            assertThat(kvctl.here("member", "relocate", "--data-dir", data(member), "--peers", peers)
                            .expect(0)
                            .out())
                    .contains("127.0.0.1:" + (port + 102));
        }
        return port;
    }

    private void salvage(int port) throws IOException, InterruptedException {
        kvctl.here("kill", "n2").expect(0);
        kvctl.here("kill", "n3").expect(0);
        String file = directory.resolve("last.backup").toString();

        assertThat(kvctl.run(
                                "snapshot",
                                "save",
                                file,
                                "--timeout",
                                "10s",
                                "--from",
                                "127.0.0.1:" + port,
                                "--endpoints",
                                "127.0.0.1:" + port)
                        .expect(3)
                        .err())
                .contains("has no leader", "snapshot salvage");
        assertThat(kvctl.here("snapshot", "salvage", "--data-dir", data("n1"))
                        .expect(0)
                        .out())
                .contains("member n1", "ends at term");
        assertThat(kvctl.here("snapshot", "salvage", file, "--data-dir", data("n1"))
                        .expect(0)
                        .err())
                .contains("are missing, even if they were acknowledged");

        kvctl.here("down").expect(0);
        String restored = directory.resolve("restored").toString();
        kvctl.here("snapshot", "restore", file, "--dir", restored, "--nodes", "1", "--base-port", "" + port)
                .expect(0);
        kvctl.run("up", "--dir", restored).expect(0);
        String endpoint = "127.0.0.1:" + port;
        assertThat(kvctl.here("range", "order/", "--prefix", "--endpoints", endpoint)
                        .expect(0)
                        .out())
                .contains("paid", "shipped");
        assertThat(kvctl.here("queue", "take", "mails", "--until-empty", "--endpoints", endpoint)
                        .expect(0)
                        .out())
                .contains("receipt");
    }

    private String data(String member) {
        return kvctl.cluster().resolve(member).resolve("data").toString();
    }
}
