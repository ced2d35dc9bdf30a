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

/**
 * What commands work with: console, global options, a client of the named cluster.
 *
 * <p>Thread: the command's.
 */
public final class Session {
    private final Console console;
    private final GlobalOptions options;
    private final ClientFactory clients;

    public Session(Console console, GlobalOptions options, ClientFactory clients) {
        this.console = console;
        this.options = options;
        this.clients = clients;
    }

    public Console console() {
        return console;
    }

    /** The answer's format: as asked for, else what suits the command. */
    public Output output(Format natural) {
        return new Output(configuration().format(natural), console.out());
    }

    public List<String> endpoints() {
        return configuration().endpoints();
    }

    public Duration timeout() {
        return configuration().timeout();
    }

    /** A client of the cluster that was named; the caller closes it. */
    public KvClient connect() {
        return clients.connect(access());
    }

    /** A client of these members. */
    public KvClient connect(List<String> endpoints, Duration timeout) {
        return clients.connect(access(endpoints, timeout));
    }

    /** A client of the cluster in this directory, whichever one is named otherwise. */
    public KvClient connect(ClusterProcesses cluster, Duration timeout) {
        return clients.connect(access(cluster, timeout, configuration().clusterId()));
    }

    /** As {@link #connectBusy(int)}, of a second cluster in this directory. */
    public KvClient connectBusy(ClusterProcesses other, int inFlightMax) {
        return clients.connectBusy(access(other, timeout(), Optional.empty()), inFlightMax);
    }

    private static Access access(ClusterProcesses cluster, Duration timeout, Optional<String> clusterId) {
        return new Access(
                cluster.layout().endpoints(),
                timeout,
                clusterId,
                cluster.directory().certificates(),
                Optional.empty());
    }

    /** A client of the cluster that was named that may have so many calls open at a time; the caller closes it. */
    public KvClient connectBusy(int inFlightMax) {
        return clients.connectBusy(access(), inFlightMax);
    }

    /** How this run reaches its cluster. */
    public Access access() {
        return access(endpoints(), timeout());
    }

    private Access access(List<String> endpoints, Duration timeout) {
        Configuration configuration = configuration();
        Optional<PasswordLogin> login = configuration.login(endpoints);
        Optional<Path> certificates = configuration.certificates(endpoints);
        return new Access(
                endpoints,
                timeout,
                configuration.clusterId(),
                login.isPresent() ? Optional.of(authorities(login.get(), certificates)) : certificates,
                login);
    }

    /** Whom a user without certificate trusts: its own would outrank the password. */
    private static Path authorities(PasswordLogin login, Optional<Path> certificates) {
        Path place = certificates.orElseThrow(() -> new UsageException("user " + login.user()
                + " can log in over TLS only: name the file with the members' authorities, --certificates ca.crt"));
        return Files.isDirectory(place) ? place.resolve("ca.crt") : place;
    }

    /** Makes the clients of this run. */
    public ClientFactory clients() {
        return clients;
    }

    /** The options of every command that were given to this one, by name. */
    public Map<String, String> givenOptions() {
        return options.given();
    }

    /** The directory that {@code --dir} named, else the usual one. */
    public ClusterDirectory clusterDirectory(@org.jspecify.annotations.Nullable Path named) {
        return named == null
                ? configuration().clusterDirectory()
                : new ClusterDirectory(console.directory().resolve(named));
    }

    /** A path as the user meant it. */
    public Path resolve(Path path) {
        return console.directory().resolve(path);
    }

    /** A path as the user would type it here. */
    public Path typed(Path path) {
        return path.startsWith(console.directory()) ? console.directory().relativize(path) : path;
    }

    /** Whether errors shall show where they come from. */
    public boolean verbose() {
        return options.verbose;
    }

    private Configuration configuration() {
        return Configuration.read(options, console);
    }
}
