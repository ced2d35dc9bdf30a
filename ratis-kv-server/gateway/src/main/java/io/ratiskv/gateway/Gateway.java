package io.ratiskv.gateway;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.KvClientBuilder;
import io.ratiskv.gateway.call.LimitGauge;
import io.ratiskv.gateway.call.MemoryBudget;
import io.ratiskv.gateway.call.RequestHandler;
import io.ratiskv.gateway.call.Turns;
import io.ratiskv.gateway.cluster.ClientUrls;
import io.ratiskv.gateway.cluster.ClusterView;
import io.ratiskv.gateway.etcd.EtcdApi;
import io.ratiskv.gateway.etcd.WatchClients;
import io.ratiskv.gateway.probes.Probes;
import io.ratiskv.gateway.rest.RestApi;
import io.ratiskv.gateway.rpc.GrpcTransport;
import io.ratiskv.gateway.rpc.JsonTransport;
import io.ratiskv.gateway.rpc.Methods;
import io.ratiskv.gateway.rpc.RpcMetrics;
import io.ratiskv.gateway.server.BrowserGuard;
import io.ratiskv.gateway.server.Connections;
import io.ratiskv.gateway.server.Listener;
import io.ratiskv.gateway.server.Routes;
import io.ratiskv.gateway.tls.ListenerTls;
import io.ratiskv.gateway.users.Users;
import io.vertx.core.DeploymentOptions;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.file.FileSystemOptions;
import io.vertx.core.http.HttpServerOptions;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates, connects and stops the components of a gateway. */
final class Gateway implements AutoCloseable {
    /** How long a request to the cluster may take, including retries. The same as etcd's default. */
    private static final Duration DEADLINE = Duration.ofSeconds(7);

    /** The requests of one user that may be in flight or waiting for a member. */
    private static final int IN_FLIGHT_MAX = 8192;

    private static final int START_AND_STOP_SECONDS = 30;
    private static final Logger LOG = LoggerFactory.getLogger(Gateway.class);

    private volatile List<String> memberAddresses = List.of();
    private final GatewaySettings settings;
    private final Vertx vertx;
    private final KvClient ownClient;
    private final Users users;
    private final ClusterView cluster;
    private @Nullable String listeners;

    private Gateway(GatewaySettings settings) {
        this.settings = settings;
        vertx = Vertx.vertx(new VertxOptions()
                .setEventLoopPoolSize(settings.threads())
                .setFileSystemOptions(new FileSystemOptions()
                        .setClassPathResolvingEnabled(false)
                        .setFileCachingEnabled(false)));
        ownClient = clientBuilder().build();
        users = Users.of(ownClient, this::clientBuilder, settings.certificates());
        cluster = new ClusterView(
                vertx, ownClient.async(), settings.member().toString(), addresses -> memberAddresses = addresses);
    }

    /** Returns a gateway that listens. Its member need not be running. */
    static Gateway start(GatewaySettings settings) {
        Gateway gateway = new Gateway(settings);
        try {
            gateway.listen();
        } catch (RuntimeException e) {
            gateway.close();
            throw e;
        }
        return gateway;
    }

    /** Completes with the reason if the gateway must be restarted, because its member belongs to a new cluster. */
    CompletableFuture<String> clusterReplaced() {
        return cluster.replaced();
    }

    /** Callbacks run in the client's own pool, so that a busy event loop leaves no events buffered in the client. */
    private KvClientBuilder clientBuilder() {
        KvClientBuilder builder = KvClient.builder()
                .name("gateway")
                .endpoints(settings.member().toString())
                .nearest(settings.member().toString())
                .discovery(() -> memberAddresses)
                .rangeBytesMax(Turns.RESULT_BYTES_MAX)
                .deadline(DEADLINE)
                .inFlightMax(IN_FLIGHT_MAX);
        settings.certificates().ifPresent(builder::certificates);
        return builder;
    }

    private void listen() {
        PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
        MemoryBudget budget = new MemoryBudget(settings.responseBytes());
        AtomicInteger connections = new AtomicInteger();
        registerGauges(registry, budget, connections);

        WatchClients watches = new WatchClients(vertx, settings.watchesMax());
        Gauge.builder("ratiskv.gateway.watches", watches::count)
                .description("Open watches, including those of callers that wait for a lock or an election")
                .register(registry);
        LimitGauge.register(registry, "watches", watches::count, settings.watchesMax());
        LimitGauge.register(registry, "memory", budget::used, budget.largeLimit());
        LimitGauge.register(registry, "connections", connections::get, Connections.OPEN_MAX);
        InetAddress address = listenAddress();
        ClientUrls urls = new ClientUrls(
                settings.certificates().isPresent() ? "https" : "http",
                settings.listen(),
                address,
                settings.advertise());
        Methods methods = EtcdApi.methods(cluster, urls, watches, settings.watchProgress(), users);
        RpcMetrics metrics = new RpcMetrics(registry);
        RequestHandler json = new JsonTransport(methods, cluster, metrics);
        RequestHandler probes = new Probes(cluster, registry);
        RequestHandler rest = new RestApi(watches, registry);
        HttpServerOptions options =
                Listener.options(settings.listen().host(), settings.listen().port());
        settings.certificates().map(ListenerTls::open).ifPresent(tls -> tls.secure(options, vertx));
        BrowserGuard browsers = browserGuard(address);

        listeners = await(vertx.deployVerticle(
                () -> {
                    Routes routes = new Routes(new GrpcTransport(vertx, methods, cluster, metrics), json, rest, probes);
                    return new Listener(options, routes, browsers, budget, users, connections);
                },
                new DeploymentOptions().setInstances(settings.threads())));
        // Afterwards, because a timer takes the next event loop in turn, and two listeners could then share one.
        cluster.start();
        LOG.info("The gateway listens on {} for the member at {}", settings.listen(), settings.member());
    }

    private void registerGauges(PrometheusMeterRegistry registry, MemoryBudget budget, AtomicInteger connections) {
        Gauge.builder("ratiskv.gateway.connections", connections::get)
                .description("Open client connections")
                .register(registry);
        Gauge.builder("ratiskv.gateway.memory.used.bytes", budget::used)
                .description("Memory held for requests and responses")
                .register(registry);
        Gauge.builder("ratiskv.gateway.memory.limit.bytes", budget::limit)
                .description("The setting gateway.response-bytes")
                .register(registry);
        Gauge.builder("ratiskv.gateway.has.leader", () -> cluster.isLeaderless() ? 0 : 1)
                .description("Whether a member has reported a leader in the last five seconds")
                .register(registry);
        new JvmMemoryMetrics().bindTo(registry);
    }

    private InetAddress listenAddress() {
        try {
            return InetAddress.getByName(settings.listen().host());
        } catch (UnknownHostException e) {
            throw new IllegalArgumentException("gateway.listen: unknown host " + e.getMessage(), e);
        }
    }

    /** Accepts every host that the member list can name. */
    private BrowserGuard browserGuard(InetAddress address) {
        Set<String> hosts = new HashSet<>(settings.hosts().orElse(Set.of()));
        hosts.add(settings.listen().host().toLowerCase(Locale.ROOT));
        settings.advertise().values().forEach(url -> hosts.add(url.getHost().toLowerCase(Locale.ROOT)));
        boolean reliesOnLoopback =
                address.isLoopbackAddress() && settings.certificates().isEmpty();
        return new BrowserGuard(
                reliesOnLoopback || settings.hosts().isPresent(),
                host -> hosts.contains(host)
                        || memberAddresses.stream().map(ClientUrls::hostOf).anyMatch(host::equalsIgnoreCase));
    }

    /** Stops accepting requests, lets those in flight finish, and then closes the clients. */
    @Override
    public void close() {
        try {
            if (listeners != null) {
                await(vertx.undeploy(listeners));
            }
        } finally {
            cluster.stop();
            users.close();
            ownClient.close();
            await(vertx.close());
        }
    }

    private static <T> T await(Future<T> future) {
        try {
            return future.toCompletionStage()
                    .toCompletableFuture()
                    .orTimeout(START_AND_STOP_SECONDS, TimeUnit.SECONDS)
                    .join();
        } catch (CompletionException e) {
            throw new IllegalStateException(String.valueOf(e.getCause()), e);
        }
    }
}
