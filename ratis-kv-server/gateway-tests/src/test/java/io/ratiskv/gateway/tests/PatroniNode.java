package io.ratiskv.gateway.tests;

import io.ratiskv.jepsen.cluster.GatewayProcess;
import io.ratiskv.jepsen.cluster.ServerProcess;
import io.ratiskv.testing.FreePorts;
import io.ratiskv.testing.RequiredTools;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.UserPrincipal;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Runs Patroni and the PostgreSQL server that it manages. Both refuse to run as root, so they then run as nobody. */
final class PatroniNode implements AutoCloseable {
    static final Duration TTL = Duration.ofSeconds(10);
    static final Duration LOOP_WAIT = Duration.ofSeconds(2);
    static final String LEADER_KEY = "/service/shop/leader";

    private static final Path PATRONI = Path.of("/usr/bin/patroni");
    private static final Path POSTGRESQL = Path.of("/usr/lib/postgresql/15/bin");
    private static final boolean IS_ROOT = System.getProperty("user.name").equals("root");

    private static final String CONFIGURATION = """
            scope: shop
            name: %1$s
            restapi: {listen: "127.0.0.1:%2$d", connect_address: "127.0.0.1:%2$d"}
            etcd3: {hosts: "%4$s", use_proxies: %5$s}
            watchdog: {mode: "off"}
            bootstrap:
              dcs:
                ttl: %6$d
                loop_wait: %7$d
                retry_timeout: 3
                postgresql: {use_pg_rewind: true, parameters: {wal_keep_size: 256MB}}
              initdb: [data-checksums, no-sync]
            postgresql:
              listen: 127.0.0.1:%3$d
              connect_address: 127.0.0.1:%3$d
              bin_dir: %8$s
              data_dir: %9$s/data
              pgpass: %9$s/pgpass
              basebackup: [no-sync, {checkpoint: fast}]
              authentication: {superuser: {username: postgres}, replication: {username: replicator, password: unused}}
              parameters: {unix_socket_directories: "", fsync: "off", shared_buffers: 16MB}
              pg_hba: [host all all 127.0.0.1/32 trust, host replication all 127.0.0.1/32 trust]
            """;

    private final String name;
    private final Path home;
    private final int port;
    private final ServerProcess process;

    /**
     * @param home an empty directory within one that every user can enter
     * @param discovers whether it also uses the gateways of the member list
     */
    PatroniNode(String name, Path home, Path logs, GatewayProcess gateway, boolean discovers) throws IOException {
        this.name = name;
        this.home = home;
        this.process = new ServerProcess("patroni-" + name, logs.resolve("patroni-" + name));
        List<Integer> ports = FreePorts.free(2);
        this.port = ports.get(1);
        Path file = Files.writeString(
                home.resolve("patroni.yml"),
                CONFIGURATION.formatted(
                        name,
                        ports.get(0),
                        port,
                        gateway.endpoint(),
                        !discovers,
                        TTL.toSeconds(),
                        LOOP_WAIT.toSeconds(),
                        POSTGRESQL,
                        home));
        if (IS_ROOT) {
            UserPrincipal nobody =
                    home.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName("nobody");
            Files.setOwner(home, nobody);
            Files.setOwner(file, nobody);
        }
    }

    static void requireInstalled() {
        RequiredTools.require(
                Files.isExecutable(PATRONI) && Files.isDirectory(POSTGRESQL),
                "needs the Debian packages patroni, python3-etcd and postgresql-15");
    }

    String name() {
        return name;
    }

    void start() {
        List<String> line = new ArrayList<>();
        if (IS_ROOT) {
            line.addAll(List.of("setpriv", "--reuid=nobody", "--regid=nogroup", "--clear-groups"));
        }
        line.addAll(List.of("env", "-i", "--chdir=" + home, "HOME=" + home, "PATH=/usr/bin:/bin", "LANG=C.UTF-8"));
        line.addAll(List.of(PATRONI.toString(), "patroni.yml"));
        process.start(line);
    }

    /** Asks Patroni to stop PostgreSQL, release the leader key and exit. */
    void terminate() {
        process.terminate();
    }

    /** Kills Patroni and PostgreSQL, as a crash of their machine would. */
    void kill() {
        process.kill();
        Path pidFile = home.resolve("data/postmaster.pid");
        try {
            // PostgreSQL is not a child of Patroni. The file is empty for a moment while it starts.
            Files.readAllLines(pidFile).stream()
                    .findFirst()
                    .flatMap(pid -> ProcessHandle.of(Math.abs(Long.parseLong(pid.strip()))))
                    .filter(server -> server.info().commandLine().orElse("").contains(home.toString()))
                    .ifPresent(server -> Stream.concat(Stream.of(server), server.descendants())
                            .toList()
                            .forEach(ProcessHandle::destroyForcibly));
            // In a container without an init process, the dead server would seem to hold it forever.
            Files.deleteIfExists(pidFile);
        } catch (NoSuchFileException stopped) {
            // A server that has stopped has deleted it.
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns whether PostgreSQL accepts connections and writes. */
    boolean isPrimary() {
        return holds("select not pg_is_in_recovery()");
    }

    /** Returns the result of a boolean query, or false if it cannot be run. */
    boolean holds(String query) {
        try (Connection connection = connect();
                Statement statement = connection.createStatement();
                ResultSet result = statement.executeQuery(query)) {
            return result.next() && result.getBoolean(1);
        } catch (SQLException unavailable) {
            return false;
        }
    }

    void execute(String sql) throws SQLException {
        try (Connection connection = connect();
                Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    private Connection connect() throws SQLException {
        return DriverManager.getConnection("jdbc:postgresql://127.0.0.1:" + port
                + "/postgres?user=postgres&sslmode=disable&connectTimeout=5&socketTimeout=10");
    }

    @Override
    public void close() {
        kill();
        process.close();
    }
}
