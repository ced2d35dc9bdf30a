package io.ratiskv.gateway;

import io.vertx.core.net.HostAndPort;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Starts a gateway, which runs until the process is terminated. */
@Command(name = "ratis-kv-gateway", mixinStandardHelpOptions = true)
public final class GatewayMain implements Callable<Integer> {
    @Option(names = "--gateway.listen", defaultValue = "127.0.0.1:2379")
    private String listen;

    @Option(names = "--gateway.member", required = true)
    private String member;

    @Option(names = "--gateway.advertise", split = ",")
    private Map<String, URI> advertise = new LinkedHashMap<>();

    @Option(names = "--gateway.response-bytes", defaultValue = "134217728")
    private long responseBytes;

    @Option(names = "--gateway.max-watches", defaultValue = "20000")
    private int watchesMax;

    @Option(names = "--security.certificates")
    private @Nullable Path certificates;

    public static void main(String[] arguments) {
        if (System.getProperty("logback.configurationFile") == null) {
            System.setProperty("logback.configurationFile", "gateway-logback.xml");
        }
        int status = new CommandLine(new GatewayMain()).execute(arguments);
        if (status != 0) {
            System.exit(status);
        }
    }

    @Override
    public Integer call() {
        Gateway gateway = Gateway.start(new GatewaySettings(
                HostAndPort.parseAuthority(listen, 2379),
                HostAndPort.parseAuthority(member, 7100),
                advertise,
                responseBytes,
                watchesMax,
                Duration.ofMinutes(10),
                Math.max(1, Math.min(4, Runtime.getRuntime().availableProcessors() / 2)),
                Optional.ofNullable(certificates)));
        Runtime.getRuntime().addShutdownHook(new Thread(gateway::close, "shutdown"));
        return 0;
    }
}
