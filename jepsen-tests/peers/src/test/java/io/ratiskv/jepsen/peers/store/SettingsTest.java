package io.ratiskv.jepsen.peers.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class SettingsTest {
    @TempDir
    Path directory;

    @Test
    void etcd_runs_with_default_settings_except_for_the_backend_quota_and_the_log_level() {
        List<String> line = EtcdCluster.commandLine(
                Path.of("/opt/etcd"),
                Path.of("/data"),
                1,
                List.of("127.0.0.1:11", "127.0.0.1:12", "127.0.0.1:13"),
                List.of("127.0.0.1:21", "127.0.0.1:22", "127.0.0.1:23"));
        assertThat(line)
                .containsExactly(
                        "/opt/etcd",
                        "--name=n2",
                        "--data-dir=/data/n2/data",
                        "--listen-client-urls=http://127.0.0.1:12",
                        "--advertise-client-urls=http://127.0.0.1:12",
                        "--listen-peer-urls=http://127.0.0.1:22",
                        "--initial-advertise-peer-urls=http://127.0.0.1:22",
                        "--initial-cluster=n1=http://127.0.0.1:21,n2=http://127.0.0.1:22,n3=http://127.0.0.1:23",
                        "--initial-cluster-state=new",
                        "--initial-cluster-token=peers",
                        "--quota-backend-bytes=8589934592",
                        "--log-level=warn");
    }

    @Test
    void zookeeper_runs_with_its_sample_configuration_and_without_the_admin_server() {
        String text = ZooKeeperCluster.configuration(
                Path.of("/data"), "127.0.0.1", 11, List.of("127.0.0.1:21:31", "127.0.0.1:22:32"));
        assertThat(text.lines())
                .contains(
                        "tickTime=2000",
                        "admin.enableServer=false",
                        "dataDir=/data",
                        "clientPort=11",
                        "server.1=127.0.0.1:21:31",
                        "server.2=127.0.0.1:22:32")
                .noneMatch(line -> line.startsWith("forceSync"));
        assertThat(ZooKeeperCluster.configuration(Path.of("/data"), "127.0.0.1", 11, List.of("127.0.0.1:21:31")))
                .doesNotContain("server.");
    }

    @Test
    @DisabledOnOs(OS.WINDOWS)
    void a_missing_etcd_binary_is_rejected_with_installation_advice_and_another_program_with_its_output()
            throws Exception {
        assertThatThrownBy(() -> new EtcdStore(directory.resolve("none")))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("apt-get install etcd-server")
                .hasMessageContaining("--etcd=FILE");
        Path other = Files.writeString(directory.resolve("other"), "#!/bin/sh\necho other 1.0\n");
        Files.setPosixFilePermissions(other, PosixFilePermissions.fromString("rwx------"));
        assertThatThrownBy(() -> new EtcdStore(other)).hasMessageContaining("other 1.0");
    }

    @Test
    @DisabledOnOs(OS.WINDOWS)
    void the_etcd_version_is_parsed_from_the_output_of_the_binary() throws Exception {
        Path etcd = Files.writeString(
                directory.resolve("etcd"), "#!/bin/sh\necho 'etcd Version: 3.5.99'\necho 'Git SHA: none'\n");
        Files.setPosixFilePermissions(etcd, PosixFilePermissions.fromString("rwx------"));
        assertThat(new EtcdStore(etcd).version()).isEqualTo("etcd 3.5.99");
    }
}
