package io.ratiskv.cli.session;

import io.ratiskv.cli.local.ClusterDirectory;
import io.ratiskv.cli.local.ClusterProcesses;
import io.ratiskv.cli.output.Format;
import io.ratiskv.cli.output.Output;
import io.ratiskv.client.KvClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Gives commands access to the console, the global options and clients for the selected cluster. Not thread-safe. */
public final class Session {
    private final Console console;
    private final GlobalOptions options;
    private final ClientFactory clients;
    private boolean endpointsChecked;

    public Session(Console console, GlobalOptions options, ClientFactory clients) {
        this.console = console;
        this.options = options;
        this.clients = clients;
    }

    public Console console() {
        return console;
    }

    /** Returns the output in the requested format, or in {@code natural} if none was requested. */
    public Output output(Format natural) {
        return new Output(configuration().format(natural), console.out());
    }

    public List<String> endpoints() {
        return configuration().endpoints();
    }

    public Duration timeout() {
        return configuration().timeout();
    }

    /** Connects to the selected cluster. The caller closes the client. */
    public KvClient connect() {
        return clients.connect(access());
    }

    /** Connects for reading a range of any size in pages, with little memory. */
    public KvClient connectForPages() {
        return clients.connectForPages(access());
    }

    /** Connects to these members. */
    public KvClient connect(List<String> endpoints, Duration timeout) {
        return clients.connect(access(endpoints, timeout));
    }

    /** Connects to a local cluster, regardless of the configured endpoints. */
    public KvClient connect(ClusterProcesses cluster, Duration timeout) {
        return clients.connect(access(
                cluster, timeout, configuration().clusterId(cluster.layout().endpoints())));
    }

    /** Like {@link #connectBusy(int)}, for a second, local cluster. */
    public KvClient connectBusy(ClusterProcesses other, int inFlightMax) {
        return clients.connectBusy(access(other, timeout(), Optional.empty()), inFlightMax);
    }

    private static Access access(ClusterProcesses cluster, Duration timeout, Optional<String> clusterId) {
        return new Access(
                cluster.layout().endpoints(),
                timeout,
                clusterId,
                cluster.directory().certificates(),
                Optional.empty(),
                Optional.empty());
    }

    /** Connects to the selected cluster with the given limit on calls in flight. The caller closes the client. */
    public KvClient connectBusy(int inFlightMax) {
        return clients.connectBusy(access(), inFlightMax);
    }

    /** Returns the connection settings of the selected cluster. */
    public Access access() {
        if (!endpointsChecked) {
            endpointsChecked = true;
            // Not a refusal, because a forwarded port may be what the user wants.
            configuration()
                    .impliedCluster()
                    .flatMap(layout -> new ClusterProcesses(clusterDirectory(null), layout).endpointWarning())
                    .ifPresent(warning -> console.note("warning: " + warning));
        }
        return access(endpoints(), timeout());
    }

    private Access access(List<String> endpoints, Duration timeout) {
        Configuration configuration = configuration();
        Optional<Path> token = configuration.tokenFile(endpoints);
        Optional<PasswordLogin> login = token.isPresent() ? Optional.empty() : configuration.login(endpoints);
        Optional<Path> certificates = configuration.certificates(endpoints);
        if (login.isPresent() || token.isPresent()) {
            String who = login.map(named -> "user " + named.user()).orElse("a user with a token");
            certificates = Optional.of(authorities(who, certificates));
        }
        return new Access(endpoints, timeout, configuration.clusterId(endpoints), certificates, login, token);
    }

    /** Returns only the CA file, because a client certificate would take precedence over a password or token. */
    public static Path authorities(String who, Optional<Path> certificates) {
        Path place = certificates.orElseThrow(() -> new UsageException(
                who + " can log in only over TLS: specify the members' CA file with --certificates ca.crt"));
        return Files.isDirectory(place) ? place.resolve("ca.crt") : place;
    }

    /** Returns the client factory of this run. */
    public ClientFactory clients() {
        return clients;
    }

    /** Returns the global options that were given, by name. */
    public Map<String, String> givenOptions() {
        return options.given();
    }

    /** Returns the directory given by {@code --dir}, or the default one. */
    public ClusterDirectory clusterDirectory(@org.jspecify.annotations.Nullable Path named) {
        return named == null
                ? configuration().clusterDirectory()
                : new ClusterDirectory(console.directory().resolve(named));
    }

    /** Resolves a path against the working directory. A command that accepts {@code -} handles it beforehand. */
    public Path resolve(Path path) {
        if (path.toString().equals("-")) {
            throw new UsageException(
                    "this command cannot use standard input or output there; for a file named -, write ./-");
        }
        return console.directory().resolve(path);
    }

    /** Returns a path for display, relative to the working directory if it is inside it. */
    public Path typed(Path path) {
        return path.startsWith(console.directory()) ? console.directory().relativize(path) : path;
    }

    /** Returns whether to print stack traces. */
    public boolean verbose() {
        return options.verbose;
    }

    private Configuration configuration() {
        return Configuration.read(options, console);
    }
}
