package io.ratiskv.gateway;

import io.ratiskv.gateway.config.GatewaySetting;
import io.ratiskv.gateway.config.InvalidSettingsException;
import io.ratiskv.gateway.config.SettingValues;
import io.ratiskv.gateway.config.ValueParsers;
import io.vertx.core.net.HostAndPort;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The settings of a gateway. {@code docs/reference/gateway-settings.md} is generated from their declarations.
 *
 * @param advertise the URL of each member's gateway, by member name; others are derived
 * @param hosts further names that the {@code Host} header may have; if present, that header is always checked
 */
record GatewaySettings(
        HostAndPort listen,
        HostAndPort member,
        Map<String, URI> advertise,
        Optional<Set<String>> hosts,
        long responseBytes,
        int watchesMax,
        Duration watchProgress,
        int threads,
        Optional<Path> certificates) {
    private static final GatewaySetting<HostAndPort> MEMBER = GatewaySetting.required(
            "gateway.member", ValueParsers::address, "Client address of the member beside this gateway, as host:port.");

    private static final GatewaySetting<HostAndPort> LISTEN = GatewaySetting.of(
            "gateway.listen",
            ValueParsers::address,
            "127.0.0.1:2379",
            "Address on which etcd's protocol (gRPC and JSON), the HTTP API, probes and metrics are served.");

    private static final GatewaySetting<Optional<Map<String, URI>>> ADVERTISE = GatewaySetting.optional(
            "gateway.advertise",
            ValueParsers::urls,
            "derived from the members' addresses",
            "URLs of the gateways in etcd's member list, as member=URL,member=URL.");

    private static final GatewaySetting<Optional<Set<String>>> HOSTS = GatewaySetting.optional(
            "gateway.hosts",
            ValueParsers::hostNames,
            "none",
            "Further names that the Host header may have, as a comma-separated list. If set, that header is"
                    + " checked on every address, not only on loopback.");

    private static final GatewaySetting<Long> RESPONSE_BYTES = GatewaySetting.of(
            "gateway.response-bytes",
            ValueParsers.bytes("16MiB", "64GiB"),
            "128MiB",
            "Memory for all requests and responses in flight, 16MiB to 64GiB. Beyond it, reads of keys wait and"
                    + " other calls are rejected.");

    private static final GatewaySetting<Integer> MAX_WATCHES = GatewaySetting.of(
            "gateway.max-watches",
            ValueParsers.count("1", "1000000"),
            "20000",
            "Maximum number of open watches, including waits for locks and elections, 1 to 1000000.");

    private static final GatewaySetting<Duration> WATCH_PROGRESS = GatewaySetting.of(
            "gateway.watch-progress",
            ValueParsers.duration("100ms", "1h"),
            "10m",
            "Interval of the notifications for idle watches that have set progress_notify, 100ms to 1h.");

    private static final GatewaySetting<Optional<Integer>> THREADS = GatewaySetting.optional(
            "gateway.threads",
            ValueParsers.count("1", "256"),
            "half the processors, 1 to 4",
            "Number of threads that serve connections, 1 to 256.");

    private static final GatewaySetting<Optional<Path>> CERTIFICATES = GatewaySetting.optional(
            "security.certificates",
            ValueParsers::path,
            "none",
            "The member's certificate directory. Enables TLS and access control. Without it, every host that"
                    + " can reach the port can read and change all data.");

    static final List<GatewaySetting<?>> DECLARED = List.of(
            MEMBER, LISTEN, ADVERTISE, HOSTS, RESPONSE_BYTES, MAX_WATCHES, WATCH_PROGRESS, THREADS, CERTIFICATES);

    /** The heap for what {@link #responseBytes} does not count: ranges being read, watches and connections. */
    private static final long OTHER_HEAP_BYTES = 192L << 20;

    /**
     * Reads the flags, the environment and the file that either of them names.
     *
     * @param heapBytes the usable heap of this process
     * @throws InvalidSettingsException with all problems that were found
     */
    static GatewaySettings read(List<String> arguments, Map<String, String> environment, long heapBytes) {
        SettingValues values = SettingValues.read(DECLARED, arguments, environment);
        requireHeap(values.get(RESPONSE_BYTES), heapBytes);
        int processors = Runtime.getRuntime().availableProcessors();
        return new GatewaySettings(
                values.get(LISTEN),
                values.get(MEMBER),
                values.get(ADVERTISE).orElse(Map.of()),
                values.get(HOSTS),
                values.get(RESPONSE_BYTES),
                values.get(MAX_WATCHES),
                values.get(WATCH_PROGRESS),
                values.get(THREADS).orElse(Math.max(1, Math.min(4, processors / 2))),
                values.get(CERTIFICATES));
    }

    /** A message exists twice while it is translated. */
    private static void requireHeap(long responseBytes, long heapBytes) {
        long needed = 2 * responseBytes + OTHER_HEAP_BYTES;
        if (heapBytes < needed) {
            // A collector reserves up to an eighth of -Xmx for survivors.
            throw new InvalidSettingsException(List.of(RESPONSE_BYTES.key() + " of " + (responseBytes >> 20)
                    + "MiB needs " + (needed >> 20) + "MiB of Java heap, but " + (heapBytes >> 20)
                    + "MiB is usable: start Java with -Xmx" + (needed >> 20) * 8 / 7 + "m, or lower the setting"));
        }
    }
}
