package io.ratiskv.jepsen.system;

import io.ratiskv.jepsen.cluster.Directories;
import io.ratiskv.jepsen.cluster.ServerProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** A member on a host of its own, which is a loopback address, with the usual ports and a configuration file. */
final class Member {
    /** The time that the manual allows for a shutdown. */
    private static final Duration SHUTDOWN = Duration.ofSeconds(45);

    private final String name;
    private final String host;
    private final ServerProcess process;
    private final Map<String, String> settings = new TreeMap<>();
    private int disksSetAside;

    Member(String name, String host, Path directory) {
        this.name = name;
        this.host = host;
        this.process = new ServerProcess(name, directory);
        set("member.id", name);
        set("member.data-directory", data().toString());
        set("client.listen", client());
        set("raft.listen", raft());
        set("security.certificates", certificates().toString());
        // A small store on a machine that is shared with other runs.
        set("storage.quota-bytes", StoreProcedures.QUOTA_MIB + "MiB");
        set("storage.write-buffer-bytes", "8MiB");
        set("storage.newest-bytes", "8MiB");
        set("raft.election-timeout-min", "2s");
        set("raft.election-timeout-max", "4s");
    }

    String name() {
        return name;
    }

    String host() {
        return host;
    }

    String client() {
        return host + ":7100";
    }

    String raft() {
        return host + ":7200";
    }

    String metrics() {
        return "https://" + host + ":7400/metrics";
    }

    Path data() {
        return process.directory().resolve("data");
    }

    Path certificates() {
        return process.directory().resolve("tls");
    }

    /** Changes a setting for the next start. */
    void set(String setting, String value) {
        settings.put(setting, value);
    }

    boolean isFounder() {
        return "true".equals(settings.get("cluster.bootstrap"));
    }

    void start(Release release) {
        String lines = settings.entrySet().stream().map(line -> line + "\n").collect(Collectors.joining());
        Path file = TextFiles.write(process.directory().resolve("ratis-kv.properties"), lines);
        process.start(release.command("member", "io.ratiskv.server.KvServerMain", "--config=" + file));
    }

    boolean isReady() {
        requireRunning();
        return Http.get("http://" + host + ":7300/readyz").isPresent();
    }

    void awaitReady() {
        Await.until(name + " to be ready; see " + process.logFile(), this::isReady);
    }

    /** Sends SIGTERM, and waits for the exit. */
    void stop() {
        requireRunning();
        process.terminate();
        awaitExit();
    }

    void awaitExit() {
        OptionalInt code = process.awaitExit(SHUTDOWN);
        if (!code.equals(OptionalInt.of(0))) {
            throw new Finding(name + " did not exit with code 0, but " + code + "; see " + process.logFile());
        }
    }

    void kill() {
        process.kill();
    }

    /** Moves the data directory aside, and returns its new path. */
    Path setDiskAside() {
        disksSetAside++;
        Path aside = process.directory().resolve("data-" + disksSetAside);
        Directories.move(data(), aside);
        return aside;
    }

    private void requireRunning() {
        if (!process.isAlive()) {
            throw new Finding(name + " has exited unexpectedly; see " + process.logFile());
        }
    }
}
