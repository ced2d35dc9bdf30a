package io.ratiskv.server.config;

import io.ratiskv.protocol.console.AddressRange;
import java.util.List;
import java.util.Optional;

/**
 * Where this member serves metrics and probes.
 *
 * @param plain probes; metrics as long as connections without TLS are served
 * @param secure metrics over TLS; of no matter without certificates
 * @param readyLagMax entries that a member may have left to apply and still be ready
 * @param trustedProxies the reverse proxies whose forwarded headers the console uses
 */
public record HttpConfig(Port plain, Port secure, int readyLagMax, Console console, List<AddressRange> trustedProxies) {
    /** What the web console is for. */
    public enum Console {
        OFF,
        READ_ONLY,
        FULL
    }

    /** From the port for clients to the plain one: 7100 and 7300. */
    private static final int PORTS_AWAY = 200;

    /** From the port for clients to that with TLS: 7100 and 7400. */
    private static final int SECURE_PORTS_AWAY = 300;

    /**
     * One of the two.
     *
     * @param listen empty = nowhere
     * @param isDefault whether nobody chose it: then a port that is taken costs only what it serves, not the member
     */
    public record Port(Optional<Address> listen, boolean isDefault) {}

    private static final int PORT_MAX = 65_535;

    static final Setting<Optional<Listen>> LISTEN = Setting.optional(
            "http.listen",
            Listen::parse,
            "client.listen, port + " + PORTS_AWAY,
            "host:port, or off",
            "Where /livez, /readyz, /startupz and, unless connections need TLS, /metrics are served over HTTP, for"
                    + " instance 0.0.0.0:7300. Not for clients, and without authentication: only where monitoring"
                    + " reaches it.");

    static final Setting<Optional<Listen>> TLS_LISTEN = Setting.optional(
            "http.tls-listen",
            Listen::parse,
            "client.listen, port + " + SECURE_PORTS_AWAY,
            "host:port, or off",
            "Where /metrics is served over HTTPS if there is security.certificates, for instance 0.0.0.0:7400. It asks"
                    + " for a certificate.");

    static final Setting<Integer> READY_MAX_LAG = Setting.count(
            "http.ready-max-lag",
            1_000,
            0,
            1_000_000_000,
            "Entries that a member may have left to apply while /readyz is positive.");

    static final Setting<Console> CONSOLE = Setting.choice(
            "http.console",
            Console.OFF,
            Console.class,
            "Whether browsers are shown the cluster at /console: over HTTPS after a login, over HTTP as long as the"
                    + " cluster is insecure. A read-only one changes nothing, whoever logs in.");

    static final Setting<List<AddressRange>> TRUSTED_PROXIES = Setting.list(
            "http.trusted-proxies",
            HttpConfig::addressRange,
            "IP addresses or CIDR ranges",
            "Reverse proxies in front of the console, for instance 10.0.0.7,10.1.0.0/16. From these alone it takes the"
                    + " browser's address from X-Forwarded-For, and its protocol from X-Forwarded-Proto.");

    static final List<Setting<?>> SETTINGS = List.of(LISTEN, TLS_LISTEN, READY_MAX_LAG, CONSOLE, TRUSTED_PROXIES);

    private static AddressRange addressRange(String text) throws InvalidValue {
        return AddressRange.parse(text)
                .orElseThrow(() -> new InvalidValue(
                        "has \"" + text + "\", which is neither an IP address nor a range such as 10.1.0.0/16"));
    }

    /** @param at empty = off */
    record Listen(Optional<Address> at) {
        static Listen parse(String text) throws InvalidValue {
            return text.isBlank() || text.equals("off")
                    ? new Listen(Optional.empty())
                    : new Listen(Optional.of(Address.parse(text)));
        }

        @Override
        public String toString() {
            return at.map(Address::toString).orElse("off");
        }
    }

    static HttpConfig from(Settings settings, NetworkConfig network) {
        return new HttpConfig(
                port(settings.get(LISTEN), network.clientListen(), PORTS_AWAY),
                port(settings.get(TLS_LISTEN), network.clientListen(), SECURE_PORTS_AWAY),
                settings.get(READY_MAX_LAG),
                settings.get(CONSOLE),
                settings.get(TRUSTED_PROXIES));
    }

    private static Port port(Optional<Listen> setting, Address client, int portsAway) {
        return setting.map(chosen -> new Port(chosen.at(), false))
                .orElseGet(() -> new Port(besides(client, portsAway), true));
    }

    private static Optional<Address> besides(Address client, int portsAway) {
        // Port 0 means any, and then there is nothing to be next to.
        return client.port() == 0 || client.port() + portsAway > PORT_MAX
                ? Optional.empty()
                : Optional.of(new Address(client.host(), client.port() + portsAway));
    }
}
