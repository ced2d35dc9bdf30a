package io.ratiskv.transactions.testing;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs a real MySQL or MariaDB server on a free loopback port, with its data in a temporary directory that
 * {@link #close} deletes. The server's program is looked up on the {@code PATH}; it may be installed or only unpacked.
 * {@link #kill} is a crash, after which {@link #restart} recovers from the files. Only {@link #startDurable} syncs them.
 */
public final class MysqlServer implements DatabaseServer {
    private static final Duration START_MAX = Duration.ofMinutes(3);
    private static final Map<Product, MysqlServer> SHARED = new EnumMap<>(Product.class);

    /** The two servers that speak MySQL's protocol. */
    public enum Product {
        MARIADB("mariadbd", "Debian has it in the package mariadb-server-core"),
        MYSQL("mysqld", "conda-forge has it in the package mysql-server");

        private final String program;
        private final String source;

        Product(String program, String source) {
            this.program = program;
            this.source = source;
        }

        public boolean isAvailable() throws IOException {
            return find().isPresent();
        }

        /** The reason that a skipped test reports. */
        public String unavailableMessage() {
            return "there is no " + program + " on the PATH; " + source;
        }

        private Optional<Path> find() throws IOException {
            for (String directory : System.getenv().getOrDefault("PATH", "").split(File.pathSeparator)) {
                Path candidate = Path.of(directory, program);
                // MariaDB's mysqld is a link to mariadbd.
                if (Files.isExecutable(candidate) && candidate.toRealPath().endsWith(program)) {
                    return Optional.of(candidate.toRealPath());
                }
            }
            return Optional.empty();
        }
    }

    /** Each driver can connect to both products. */
    public enum Driver {
        MARIADB("jdbc:mariadb"),
        MYSQL("jdbc:mysql");

        private final String scheme;

        Driver(String scheme) {
            this.scheme = scheme;
        }

        /** For a loopback port, and a user without a password. */
        public String url(int port, String database, String user) {
            return scheme + "://127.0.0.1:" + port + "/" + database + "?user=" + user;
        }
    }

    private final Product product;
    private final List<String> settings;
    private final Path program;
    private final Path home;
    private final Path directory;
    private final int port;
    private final Thread atExit = new Thread(this::endAtExit, "mysql-at-exit");
    private volatile @Nullable Process process;
    private volatile boolean isShared;

    private MysqlServer(Product product, List<String> settings) throws IOException {
        this.settings = settings;
        this.product = product;
        this.program = product.find().orElseThrow(() -> new IOException(product.unavailableMessage()));
        this.home = program.resolve("../..").normalize();
        this.directory = Files.createTempDirectory("ratis-kv-mysql-");
        this.port = PostgresServer.freePort();
    }

    /**
     * Initializes a data directory, starts the server and waits until it accepts connections.
     *
     * @param options override the options that this class sets
     */
    public static MysqlServer start(Product product, String... options) throws IOException, InterruptedException {
        List<String> settings = new ArrayList<>(fastOptions(product));
        settings.addAll(List.of(options));
        return start(product, settings);
    }

    /** Starts a server with its default durability: every commit is synced, and MySQL writes a binary log. */
    public static MysqlServer startDurable(Product product) throws IOException, InterruptedException {
        return start(product, List.of());
    }

    /**
     * Returns the server that the test classes of this JVM use in turn. It meets the requirements of two-phase commit,
     * and MySQL writes a binary log, as it does by default. A caller undoes its changes instead of closing the server,
     * which ends with the JVM.
     */
    public static synchronized MysqlServer shared(Product product) throws IOException, InterruptedException {
        MysqlServer server = SHARED.get(product);
        if (server == null) {
            String binaryLog = product == Product.MYSQL ? "--log-bin=binlog" : "--skip-log-bin";
            server = start(product, "--innodb-flush-log-at-trx-commit=1", binaryLog);
            server.isShared = true;
            SHARED.put(product, server);
        }
        return server;
    }

    private static MysqlServer start(Product product, List<String> settings) throws IOException, InterruptedException {
        MysqlServer server = new MysqlServer(product, settings);
        Runtime.getRuntime().addShutdownHook(server.atExit);
        try {
            server.initialize();
            server.launch();
            return server;
        } catch (IOException | InterruptedException e) {
            server.close();
            throw e;
        }
    }

    public Product product() {
        return product;
    }

    @Override
    public int port() {
        return port;
    }

    /** For a user without a password. The superuser is {@code root}. */
    public String url(Driver driver, String database, String user) {
        return driver.url(port, database, user);
    }

    @Override
    public void execute(String... statements) throws SQLException {
        try (Connection connection = DriverManager.getConnection(url(Driver.MARIADB, "", "root"));
                Statement statement = connection.createStatement()) {
            for (String sql : statements) {
                statement.execute(sql);
            }
        }
    }

    @Override
    public void kill() {
        Process running = process;
        if (running != null) {
            running.descendants().forEach(ProcessHandle::destroyForcibly);
            running.destroyForcibly().onExit().join();
        }
    }

    @Override
    public void restart() throws IOException, InterruptedException {
        kill();
        launch();
    }

    @Override
    public void backUp() throws IOException, InterruptedException {
        kill();
        try (Stream<Path> files = Files.walk(data())) {
            for (Path file : files.toList()) {
                Files.copy(file, directory.resolve("backup").resolve(data().relativize(file)));
            }
        }
        launch();
    }

    @Override
    public void restore() throws IOException, InterruptedException {
        kill();
        PostgresBinaries.delete(data());
        Files.move(directory.resolve("backup"), data());
        launch();
    }

    @Override
    public void close() throws IOException {
        kill();
        PostgresBinaries.delete(directory);
        Runtime.getRuntime().removeShutdownHook(atExit);
    }

    private void endAtExit() {
        kill();
        if (isShared) {
            try {
                PostgresBinaries.delete(directory);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    private void initialize() throws IOException, InterruptedException {
        Process initializer = switch (product) {
            case MARIADB ->
                spawn(
                        home.resolve("bin/mariadb-install-db"),
                        "--auth-root-authentication-method=normal",
                        "--skip-test-db",
                        "--skip-name-resolve");
            case MYSQL -> spawn(program, "--initialize-insecure");
        };
        if (!initializer.waitFor(START_MAX.toSeconds(), TimeUnit.SECONDS) || initializer.exitValue() != 0) {
            throw new IOException(product + " cannot initialize its data directory: " + log());
        }
    }

    private void launch() throws IOException, InterruptedException {
        Process server = spawn(
                program,
                // Without this option, the servers refuse to run as root.
                "--user=" + System.getProperty("user.name"),
                "--bind-address=127.0.0.1",
                "--port=" + port,
                "--socket=" + directory.resolve("socket"));
        long deadline = System.nanoTime() + START_MAX.toNanos();
        while (!log().contains(program + ": ready for connections")) {
            if (server.waitFor(50, TimeUnit.MILLISECONDS) || System.nanoTime() - deadline > 0) {
                throw new IOException(product + " does not start: " + log());
            }
        }
    }

    /** Small logs and no fsync make the start and DDL faster. */
    private static List<String> fastOptions(Product product) {
        return switch (product) {
            case MARIADB ->
                List.of(
                        "--innodb-log-file-size=16M",
                        "--innodb-flush-log-at-trx-commit=2",
                        "--innodb-flush-method=nosync",
                        "--debug-no-sync");
            case MYSQL ->
                List.of(
                        "--innodb-redo-log-capacity=16M",
                        "--innodb-doublewrite=OFF",
                        "--innodb-flush-log-at-trx-commit=2",
                        "--innodb-flush-method=nosync",
                        "--innodb-log-writer-threads=OFF",
                        "--skip-log-bin");
        };
    }

    /** None of these affects durability. Without generated keys, the start is faster. */
    private List<String> productOptions() {
        return switch (product) {
            case MARIADB -> List.of();
            case MYSQL ->
                List.of(
                        "--mysqlx=OFF",
                        // MySQL's default, but not that of every build.
                        "--character-set-server=utf8mb4",
                        "--performance-schema=OFF",
                        "--auto-generate-certs=OFF",
                        "--caching-sha2-password-auto-generate-rsa-keys=OFF",
                        "--sha256-password-auto-generate-rsa-keys=OFF");
        };
    }

    private Process spawn(Path executable, String... options) throws IOException {
        List<String> command = new ArrayList<>(
                List.of(executable.toString(), "--no-defaults", "--basedir=" + home, "--datadir=" + data()));
        // A server that starts deletes the temporary tables that it finds in this directory.
        command.add("--tmpdir=" + directory);
        command.addAll(productOptions());
        command.addAll(settings);
        command.addAll(List.of(options));
        ProcessBuilder builder = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("log").toFile());
        String libraries = libraryPath();
        if (!libraries.isEmpty()) {
            builder.environment().merge("LD_LIBRARY_PATH", libraries, (set, own) -> own + File.pathSeparator + set);
        }
        Process started = builder.start();
        process = started;
        return started;
    }

    /** Where Debian packages that were unpacked with the server have their libraries. */
    private String libraryPath() throws IOException {
        try (Stream<Path> entries = Files.list(home.resolve("lib"))) {
            return entries.map(Path::toString)
                    .filter(entry -> entry.endsWith("-linux-gnu"))
                    .collect(Collectors.joining(File.pathSeparator));
        }
    }

    private Path data() {
        return directory.resolve("data");
    }

    private String log() throws IOException {
        return Files.readString(directory.resolve("log"));
    }
}
