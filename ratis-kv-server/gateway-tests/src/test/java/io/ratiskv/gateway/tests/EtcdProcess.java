package io.ratiskv.gateway.tests;

import io.ratiskv.jepsen.cluster.Poll;
import io.ratiskv.jepsen.cluster.ServerProcess;
import io.ratiskv.testing.FreePorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** A real etcd with one member: the one on the PATH, of release 3.4 or later. */
final class EtcdProcess implements AutoCloseable {
    private final ServerProcess process;
    private final int port;

    private EtcdProcess(ServerProcess process, int port) {
        this.process = process;
        this.port = port;
    }

    static EtcdProcess start(Path directory) {
        Programs.require("etcd", "--version");
        List<Integer> ports = FreePorts.free(2);
        EtcdProcess etcd = new EtcdProcess(new ServerProcess("etcd", directory), ports.get(0));
        String peer = "http://127.0.0.1:" + ports.get(1);
        etcd.process.start(List.of(
                "etcd",
                "--name=n1",
                "--data-dir=data",
                "--listen-client-urls=" + etcd.url(),
                "--advertise-client-urls=" + etcd.url(),
                "--listen-peer-urls=" + peer,
                "--initial-advertise-peer-urls=" + peer,
                "--initial-cluster=n1=" + peer));
        Poll.until(
                "etcd to serve",
                Duration.ofMinutes(1),
                () -> Optional.of(Programs.run("", "etcdctl", "--endpoints=" + etcd.url(), "get", "any"))
                        .filter(result -> result.status() == 0));
        return etcd;
    }

    int port() {
        return port;
    }

    String url() {
        return "http://127.0.0.1:" + port;
    }

    @Override
    public void close() {
        process.close();
    }
}
