package io.ratiskv.cli.session;

import io.ratiskv.cli.local.ClusterDirectory;
import io.ratiskv.cli.local.ClusterLayout;
import io.ratiskv.cli.output.Format;
import io.ratiskv.cli.text.TextInput;
import io.ratiskv.protocol.platform.FileErrors;
import io.ratiskv.protocol.units.Units;
import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;

/**
 * Resolves the global options from flags, the environment, the config file and defaults, in that order of precedence.
 * If two sources of which neither clearly takes precedence name different clusters, it refuses to choose.
 */
final class Configuration {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    /** Allows for password hashing, which takes seconds on a busy machine. */
    static final Duration TIMEOUT_WITH_PASSWORD = Duration.ofSeconds(20);

    private static final Set<String> KEYS = Set.of(
            "endpoints", "timeout", "output", "cluster.id", "certificates", "user", "user.password-file", "token-file");

    private final GlobalOptions options;
    private final Console console;
    private final Path path;
    private final Properties file;

    private Configuration(GlobalOptions options, Console console, Path path, Properties file) {
        this.options = options;
        this.console = console;
        this.path = path;
        this.file = file;
    }

    /**
     * Reads the config file if there is one.
     *
     * @throws UsageException if an explicitly given file is missing, or the file has an unknown key
     */
    static Configuration read(GlobalOptions options, Console console) {
        Optional<Path> asked = Optional.ofNullable(options.config)
                .or(() -> variable(console, "KVCTL_CONFIG").map(Path::of))
                .map(console.directory()::resolve);
        Path home = Path.of(console.environment().getOrDefault("HOME", "."));
        Path configHome = variable(console, "XDG_CONFIG_HOME").map(Path::of).orElse(home.resolve(".config"));
        Path path = asked.orElse(configHome.resolve("ratis-kv").resolve("kvctl.properties"));
        return new Configuration(options, console, path, properties(path, asked.isPresent()));
    }

    /**
     * Returns the client addresses of the members.
     *
     * @throws UsageException if none are configured, or those of two clusters
     */
    List<String> endpoints() {
        return namedEndpoints()
                .or(() -> localCluster().map(ClusterLayout::endpoints))
                .orElseThrow(() -> new UsageException("no cluster was specified, and there is none in "
                        + clusterDirectory().path()
                        + ": start one with 'kvctl up', or specify one with --endpoints HOST:PORT or the"
                        + " environment variable KVCTL_ENDPOINTS"));
    }

    /** Returns the endpoints of the option, the environment or the config file, or empty for the local cluster. */
    private Optional<List<String>> namedEndpoints() {
        if (options.endpoints != null) {
            return Optional.of(checked(options.endpoints, "--endpoints"));
        }
        boolean namesDirectory = variable(console, "KVCTL_DIR").isPresent();
        Optional<List<String>> named = variable(console, "KVCTL_ENDPOINTS")
                .map(value -> checked(Arrays.asList(value.split(",")), "KVCTL_ENDPOINTS"));
        if (named.isPresent()) {
            if (namesDirectory && !isLocal(named.get())) {
                throw twoClusters(named.get(), "KVCTL_ENDPOINTS", "unset KVCTL_ENDPOINTS or KVCTL_DIR");
            }
            return named;
        }
        if (namesDirectory && options.config == null) {
            return Optional.empty();
        }
        Optional<List<String>> filed = filedEndpoints();
        boolean isDefaultFile =
                options.config == null && variable(console, "KVCTL_CONFIG").isEmpty();
        if (isDefaultFile && filed.isPresent() && localCluster().isPresent() && !isLocal(filed.get())) {
            throw twoClusters(
                    filed.get(), path.toString(), "set KVCTL_DIR to that directory, or KVCTL_CONFIG to that file");
        }
        return filed;
    }

    private Optional<List<String>> filedEndpoints() {
        return Optional.ofNullable(file.getProperty("endpoints"))
                .map(filed -> checked(Arrays.asList(filed.split(",")), "endpoints in the config file"));
    }

    private UsageException twoClusters(List<String> endpoints, String source, String remedy) {
        return new UsageException(
                "the local cluster is that in " + clusterDirectory().path() + ", but " + source
                        + " names " + String.join(",", endpoints) + ", so nothing was done; to choose one, " + remedy
                        + ", or use --endpoints");
    }

    private boolean isLocal(List<String> endpoints) {
        List<String> numeric = endpoints.stream()
                .map(endpoint -> endpoint.replaceFirst("^localhost:", "127.0.0.1:"))
                .toList();
        return localCluster()
                .filter(layout -> layout.endpoints().containsAll(numeric))
                .isPresent();
    }

    /** Returns an entry of the config file, unless these members are the local cluster and the file is for another. */
    private Optional<String> filed(String key, List<String> endpoints) {
        return Optional.ofNullable(file.getProperty(key))
                .filter(_ -> !isLocal(endpoints)
                        || filedEndpoints().map(this::isLocal).orElse(true));
    }

    /** Returns the local cluster if the endpoints come from it. */
    Optional<ClusterLayout> impliedCluster() {
        return namedEndpoints().isPresent() ? Optional.empty() : localCluster();
    }

    /** Returns the expected name of the cluster of these members. */
    Optional<String> clusterId(List<String> endpoints) {
        return Optional.ofNullable(options.clusterId)
                .or(() -> variable(console, "KVCTL_CLUSTER_ID"))
                .or(() -> filed("cluster.id", endpoints));
    }

    /**
     * Returns the certificates for these members, or empty for no TLS. The certificates of a local secured cluster take
     * precedence over those in the config file, which are meant for that file's cluster.
     */
    Optional<Path> certificates(List<String> endpoints) {
        return certificatesOutsideOfFile(endpoints)
                .or(() -> filed("certificates", endpoints).map(path::resolveSibling));
    }

    private Optional<Path> certificatesOutsideOfFile(List<String> endpoints) {
        return Optional.ofNullable(options.certificates)
                .or(() -> variable(console, "KVCTL_CERTIFICATES").map(Path::of))
                .map(console.directory()::resolve)
                .or(() -> certificatesOfLocalCluster(endpoints));
    }

    /**
     * Returns the password login, or empty for certificate authentication. A client certificate overrides a user from a
     * source of lower precedence, since the config file's user may belong to another cluster. CA certificates alone do
     * not identify a user.
     */
    Optional<PasswordLogin> login(List<String> endpoints) {
        if (options.user != null) {
            return Optional.of(login(options.user));
        }
        boolean certified = certificatesOutsideOfFile(endpoints)
                .filter(Configuration::saysWho)
                .isPresent();
        if (certified && options.certificates != null) {
            return Optional.empty();
        }
        return variable(console, "KVCTL_USER")
                .or(() -> certified ? Optional.empty() : filed("user", endpoints))
                .map(this::login);
    }

    /** Returns the token file, unless a source of higher precedence names a user or a client certificate. */
    Optional<Path> tokenFile(List<String> endpoints) {
        boolean certified = certificatesOutsideOfFile(endpoints)
                .filter(Configuration::saysWho)
                .isPresent();
        if (options.tokenFile != null || options.user != null || (certified && options.certificates != null)) {
            return withoutUser(Optional.ofNullable(options.tokenFile), options.user != null, "--token-file and --user");
        }
        Optional<Path> named = variable(console, "KVCTL_TOKEN_FILE").map(Path::of);
        boolean hasUser = variable(console, "KVCTL_USER").isPresent();
        if (named.isPresent() || hasUser || certified) {
            return withoutUser(named, hasUser, "KVCTL_TOKEN_FILE and KVCTL_USER");
        }
        Optional<Path> filed = filed("token-file", endpoints).map(path::resolveSibling);
        return withoutUser(filed, file.containsKey("user"), "token-file and user in the config file");
    }

    private Optional<Path> withoutUser(Optional<Path> tokenFile, boolean hasUser, String both) {
        if (tokenFile.isPresent() && hasUser) {
            throw new UsageException(both + " cannot be combined, because the token identifies the user");
        }
        return tokenFile.map(console.directory()::resolve);
    }

    /** Returns whether the path holds a client certificate. A plain file holds only the member CAs. */
    private static boolean saysWho(Path certificates) {
        boolean onlyTrusts =
                Files.exists(certificates.resolve("ca.crt")) && !Files.exists(certificates.resolve("tls.crt"));
        return !Files.isRegularFile(certificates) && !onlyTrusts;
    }

    private PasswordLogin login(String user) {
        return new PasswordLogin(
                user,
                Optional.ofNullable(options.userPasswordFile)
                        .or(() -> variable(console, "KVCTL_USER_PASSWORD_FILE").map(Path::of))
                        .map(console.directory()::resolve)
                        .or(() -> Optional.ofNullable(file.getProperty("user.password-file"))
                                .filter(filed -> user.equals(file.getProperty("user")))
                                .map(path::resolveSibling)));
    }

    private Optional<Path> certificatesOfLocalCluster(List<String> endpoints) {
        return localCluster()
                .filter(layout -> layout.endpoints().containsAll(endpoints))
                .flatMap(layout -> clusterDirectory().certificates());
    }

    private boolean namesUser() {
        return options.user != null || variable(console, "KVCTL_USER").isPresent() || file.getProperty("user") != null;
    }

    Duration timeout() {
        if (options.timeout != null) {
            return options.timeout;
        }
        try {
            return variable(console, "KVCTL_TIMEOUT")
                    .or(() -> Optional.ofNullable(file.getProperty("timeout")))
                    .map(Units::parseDuration)
                    .orElseGet(() -> namesUser() ? TIMEOUT_WITH_PASSWORD : TIMEOUT);
        } catch (IllegalArgumentException malformed) {
            throw new UsageException("timeout: " + malformed.getMessage());
        }
    }

    Format format(Format natural) {
        Format asked = options.format();
        if (asked != null) {
            return asked;
        }
        String named = file.getProperty("output");
        if (named == null) {
            return natural;
        }
        return Arrays.stream(Format.values())
                .filter(format -> format.name().equalsIgnoreCase(named))
                .findFirst()
                .orElseThrow(() ->
                        new UsageException("output in the config file: '" + named + "' is not table, json or simple"));
    }

    /** Returns the default directory of the local cluster. */
    ClusterDirectory clusterDirectory() {
        Path path = variable(console, "KVCTL_DIR").map(Path::of).orElse(Path.of(ClusterDirectory.DEFAULT_NAME));
        return new ClusterDirectory(console.directory().resolve(path));
    }

    private Optional<ClusterLayout> localCluster() {
        return clusterDirectory().read();
    }

    static List<String> checked(List<String> endpoints, String source) {
        // Accept a URL scheme, which the tools of other stores require.
        List<String> trimmed = endpoints.stream()
                .map(endpoint -> endpoint.strip().replaceFirst("^(?:http|tcp)://([^/]+)/?$", "$1"))
                .toList();
        for (String endpoint : trimmed) {
            if (!endpoint.matches("(\\[[0-9a-fA-F:.%]+]|[^:\\s\\[\\]\"']+):[0-9]{1,5}")) {
                throw new UsageException(source + ": '" + endpoint + "' is not HOST:PORT, such as 127.0.0.1:7101");
            }
        }
        return trimmed;
    }

    private static Properties properties(Path path, boolean asked) {
        Properties properties = new Properties();
        try (Reader in = TextInput.openLines(Files.newInputStream(path), Optional.empty())) {
            properties.load(in);
        } catch (NoSuchFileException none) {
            if (asked) {
                throw new UsageException("there is no config file " + path);
            }
        } catch (IOException | IllegalArgumentException unreadable) {
            throw new UsageException("cannot read config file " + path + ": " + FileErrors.reason(unreadable));
        }
        for (String key : properties.stringPropertyNames()) {
            if (!KEYS.contains(key)) {
                throw new UsageException("config file " + path + ": unknown key '" + key + "'; expected one of "
                        + String.join(", ", KEYS.stream().sorted().toList()));
            }
            properties.setProperty(key, properties.getProperty(key).strip());
        }
        return properties;
    }

    private static Optional<String> variable(Console console, String name) {
        return Optional.ofNullable(console.environment().get(name)).filter(value -> !value.isBlank());
    }
}
