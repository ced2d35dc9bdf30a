package io.ratiskv.gateway;

import io.ratiskv.protocol.settings.ConfigProblems;
import io.ratiskv.protocol.tls.BadCertificatesException;
import io.ratiskv.protocol.tls.LiveCertificates;
import io.vertx.core.net.HostAndPort;
import java.net.BindException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.security.Security;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The entry point of the gateway process, which runs until it is terminated.
 *
 * <p>Exit codes, as a member's: 0 if it was stopped on request; 1 after a fault; 2 for an invalid configuration; 3 if
 * the port cannot be bound.
 */
public final class GatewayMain {
    private static final int STOPPED = 0;
    private static final int FAULT = 1;
    private static final int BAD_CONFIGURATION = 2;
    private static final int NO_PORT = 3;

    private static final String HELP = """
            %s: serves etcd's protocol and the HTTP API beside one member

            usage: ratis-kv-gateway --gateway.member=127.0.0.1:7100 [--KEY=VALUE]...

              --config FILE     read settings from a properties file (RATISKV_GATEWAY_CONFIG)
              --example-config  print a configuration file with every setting explained
              --version, -V     print the version
              --help, -h        print this help

            Settings and their defaults. Each is also an environment variable (--gateway.listen is RATISKV_GATEWAY_LISTEN):

            """;

    private GatewayMain() {}

    public static void main(String[] words) {
        // The shortest that Netty accepts. An event loop that watches keep busy polls its sockets only this often.
        System.getProperties().putIfAbsent("io.netty.eventLoop.maxTaskProcessingQuantumMs", "100");
        List<String> arguments = List.of(words);
        Optional<String> information = information(arguments);
        if (information.isPresent()) {
            System.out.print(information.get());
            return;
        }
        try {
            serve(GatewaySettings.read(
                    arguments, System.getenv(), Runtime.getRuntime().maxMemory()));
        } catch (ConfigProblems e) {
            System.err.println(e.getMessage());
            System.exit(BAD_CONFIGURATION);
        }
    }

    /** Returns the text to print instead of starting, if the arguments ask for one. */
    public static Optional<String> information(List<String> arguments) {
        String program = "ratis-kv-gateway "
                + Objects.requireNonNullElse(GatewayMain.class.getPackage().getImplementationVersion(), "development");
        if (arguments.contains("--help") || arguments.contains("-h")) {
            return Optional.of(HELP.formatted(program) + describeSettings("  --%s  %s\n      %s\n"));
        }
        if (arguments.contains("--version") || arguments.contains("-V")) {
            return Optional.of(program + "\n");
        }
        if (arguments.contains("--example-config")) {
            return Optional.of("# Configuration of one gateway: ratis-kv-gateway --config=THIS_FILE\n"
                    + describeSettings("\n# %3$s Default: %2$s\n#%1$s=\n"));
        }
        return Optional.empty();
    }

    private static String describeSettings(String format) {
        return GatewaySettings.DECLARED.stream()
                .map(setting -> format.formatted(setting.key(), setting.defaultText(), setting.doc()))
                .collect(Collectors.joining());
    }

    private static void serve(GatewaySettings settings) {
        System.getProperties().putIfAbsent("logback.configurationFile", "gateway-logback.xml");
        // The name of a member that restarts may not resolve for a moment, which Java would remember for 10 s.
        Security.setProperty("networkaddress.cache.negative.ttl", "0");
        Logger log = LoggerFactory.getLogger(GatewayMain.class);
        Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> {
            try {
                log.error("The gateway exits, because the thread {} failed", thread.getName(), failure);
            } finally {
                Runtime.getRuntime().halt(FAULT);
            }
        });
        if (!resolve(settings.listen()).isLoopbackAddress()
                && settings.certificates().isEmpty()) {
            log.warn(
                    "gateway.listen is {}, without TLS: every host that reaches this port can read and change all"
                            + " data. Set security.certificates, or restrict the port with a firewall",
                    settings.listen());
        }
        settings.certificates().ifPresent(GatewayMain::requireUsable);
        Gateway gateway = start(settings, log);
        gateway.clusterReplaced().thenAccept(reason -> {
            log.error("The gateway exits, and must be started again: {}", reason);
            Runtime.getRuntime().halt(FAULT);
        });
        Runnable stop = () -> {
            gateway.close();
            log.info("The gateway has stopped");
            // Otherwise the exit code would be that of the signal.
            Runtime.getRuntime().halt(STOPPED);
        };
        Runtime.getRuntime().addShutdownHook(new Thread(stop, "shutdown"));
    }

    private static Gateway start(GatewaySettings settings, Logger log) {
        try {
            return Gateway.start(settings);
        } catch (RuntimeException e) {
            for (Throwable cause = e; cause != null; cause = cause.getCause()) {
                if (cause instanceof BindException) {
                    log.error(
                            "Cannot listen on {}: {}. Stop the process that has the port, such as etcd, or change"
                                    + " gateway.listen",
                            settings.listen(),
                            cause.getMessage());
                    System.exit(NO_PORT);
                }
            }
            throw e;
        }
    }

    private static void requireUsable(Path certificates) {
        try {
            LiveCertificates.ofMember(certificates, certificate -> true);
        } catch (BadCertificatesException e) {
            throw new ConfigProblems(List.of("security.certificates: " + e.getMessage()));
        }
    }

    private static InetAddress resolve(HostAndPort listen) {
        try {
            return InetAddress.getByName(listen.host());
        } catch (UnknownHostException e) {
            throw new ConfigProblems(List.of("gateway.listen has an unknown host: " + e.getMessage()));
        }
    }
}
