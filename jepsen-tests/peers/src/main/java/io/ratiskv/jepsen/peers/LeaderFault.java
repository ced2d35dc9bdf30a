package io.ratiskv.jepsen.peers;

import io.ratiskv.jepsen.cluster.Host;
import io.ratiskv.jepsen.cluster.Poll;
import io.ratiskv.jepsen.cluster.ServerProcess;
import io.ratiskv.jepsen.peers.store.StoreCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** The ways in which the {@code failover} workloads make a leader fail. Each is the same for all stores. */
enum LeaderFault {
    KILLED("failover"),
    FROZEN("failover:frozen"),
    /** No packet passes between it and the other members. Clients still reach it. */
    ISOLATED("failover:isolated"),
    /** No sync returns. */
    DISK_STALLED("failover:disk");

    private static final Duration ATTACH_TIMEOUT = Duration.ofSeconds(20);

    final String workload;

    LeaderFault(String workload) {
        this.workload = workload;
    }

    /** Begins the fault, and returns the action that removes what would outlast the member's process. */
    Runnable inject(StoreCluster cluster, int member) throws IOException {
        ServerProcess process = cluster.processes().get(member);
        return switch (this) {
            case KILLED -> {
                process.kill();
                yield () -> {};
            }
            case FROZEN -> {
                process.pause();
                yield () -> {};
            }
            case ISOLATED -> isolate(cluster.hosts().orElseThrow().all(), member);
            case DISK_STALLED -> stallSyncs(process);
        };
    }

    private static Runnable isolate(List<Host> hosts, int member) {
        Host isolated = hosts.get(member);
        for (Host other : hosts) {
            if (!other.equals(isolated)) {
                other.dropFrom(isolated.address());
                isolated.dropFrom(other.address());
            }
        }
        return () -> hosts.forEach(Host::open);
    }

    /** Uses strace, because a preloaded library cannot intercept the system calls of a Go program such as etcd. */
    private static Runnable stallSyncs(ServerProcess process) throws IOException {
        Path log = process.directory().resolve("strace.log");
        Process strace = new ProcessBuilder(
                        "strace",
                        "--follow-forks",
                        "--trace=fsync,fdatasync",
                        "--signal=none",
                        "--inject=fsync,fdatasync:delay_enter=1000s",
                        "--attach=" + process.pid().orElseThrow())
                .redirectError(log.toFile())
                .start();
        try {
            Poll.until(
                    "a stalled sync in " + log,
                    ATTACH_TIMEOUT,
                    () -> Optional.of(log).filter(LeaderFault::showsSync));
        } catch (RuntimeException e) {
            strace.destroyForcibly();
            throw e;
        }
        return strace::destroyForcibly;
    }

    private static boolean showsSync(Path log) {
        try {
            return Files.readString(log).contains("sync(");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
