package io.ratiskv.server;

import io.ratiskv.protocol.memory.MemoryPlan;
import io.ratiskv.protocol.platform.Platform;
import io.ratiskv.protocol.settings.ConfigProblems;
import io.ratiskv.protocol.tls.BadCertificatesException;
import io.ratiskv.server.config.GrpcNames;
import io.ratiskv.server.config.JavaNames;
import io.ratiskv.server.config.LogConfig;
import io.ratiskv.server.config.MemoryConfig;
import io.ratiskv.server.config.ReceivedObjects;
import io.ratiskv.server.config.ServerConfig;
import io.ratiskv.server.config.Startup;
import io.ratiskv.server.monitoring.JavaLogs;
import io.ratiskv.server.monitoring.JsonLogging;
import io.ratiskv.server.raft.disk.DataDirectoryException;
import io.ratiskv.server.runtime.ClassArchive;
import io.ratiskv.server.runtime.FatalFaultHandler;
import io.ratiskv.server.runtime.OrderlyStop;
import io.ratiskv.server.runtime.ProcessExit;
import io.ratiskv.server.runtime.UncaughtFaults;
import io.ratiskv.server.runtime.Version;
import io.ratiskv.server.storage.NativeCode;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.net.BindException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The entry point of the member process. It parses and prints the settings, starts the member and waits.
 *
 * <p>Exit codes: 0 if it was stopped on request or removed from the cluster; 1 after a fatal fault (see the log) or a
 * shutdown timeout; 2 for an invalid configuration; 3 if a port cannot be bound; 4 if the data directory cannot be
 * used.
 */
public final class KvServerMain {
    private static final Logger LOG = LoggerFactory.getLogger(KvServerMain.class);

    /** System property: the directory into which native libraries are extracted once and reused by later starts. */
    private static final String NATIVE_CODE = "ratiskv.native-code";

    /** System property: the {@link ClassArchive}'s name. */
    private static final String CLASS_ARCHIVE = "ratiskv.class-archive";

    private static final int LEFT = 0;
    private static final int FAULT = 1;
    private static final int BAD_CONFIGURATION = 2;
    private static final int NO_PORT = 3;
    private static final int BAD_DATA_DIRECTORY = 4;

    private static final ProcessExit EXIT = new ProcessExit(Runtime.getRuntime()::halt, ProcessExit.LOG_TIMEOUT);

    private KvServerMain() {}

    public static void main(String[] args) throws InterruptedException {
        run(args, ServerParts.STANDARD);
    }

    /** As {@link #main}. After a request to stop, the member keeps serving until {@code beforeStop} has ended. */
    public static void runWithDelayedStop(String[] args, Runnable beforeStop) throws InterruptedException {
        run(args, ServerParts.STANDARD, beforeStop);
    }

    /**
     * Runs the process with the given parts, for which tests substitute faulty ones. Returns only if there is no member
     * to run; otherwise {@link OrderlyStop} or a fatal fault terminates the process.
     */
    public static void run(String[] args, ServerParts parts) throws InterruptedException {
        run(args, parts, () -> {});
    }

    private static void run(String[] args, ServerParts parts, Runnable beforeStop) throws InterruptedException {
        ReceivedObjects.letInExceptionsOnly();
        JavaLogs.intoOurs();
        JavaNames.lookUpOften();
        Startup startup;
        try {
            startup = Startup.read(args, System.getenv(), Version.current(), MemoryConfig.limitsOfThisJvm());
        } catch (ConfigProblems e) {
            System.err.println(e.getMessage());
            System.exit(BAD_CONFIGURATION);
            return;
        }
        Optional<ServerConfig> asJson =
                startup.config().filter(config -> config.get(LogConfig.FORMAT) == LogConfig.Format.JSON);
        if (asJson.isPresent()) {
            // From here on, all output is JSON.
            ServerConfig config = asJson.get();
            JsonLogging.json(config.cluster().id(), config.member().id());
            LOG.info("Non-default settings: {}", config.settings().changed());
        } else {
            System.out.print(startup.text());
            System.out.flush();
        }
        if (startup.config().isPresent()) {
            if (!Platform.CURRENT.supportsProduction()) {
                LOG.warn(
                        "Members on {} are for development only: a power failure can lose acknowledged writes."
                                + " Run production clusters on Linux.",
                        System.getProperty("os.name"));
            }
            MemoryPlan memory = startup.config().get().memory();
            LOG.info("{}", MemoryConfig.describe(memory));
            MemoryConfig.warning(memory).ifPresent(warning -> LOG.warn("{}", warning));
            String nativeCode = System.getProperty(NATIVE_CODE);
            if (nativeCode != null) {
                NativeCode.load(Path.of(nativeCode));
            }
            NativeCode.missing().ifPresent(sentence -> fail(FAULT, sentence, null));
            Optional<ClassArchive> classes = Optional.ofNullable(System.getProperty(CLASS_ARCHIVE))
                    .map(name -> new ClassArchive(
                            Path.of(name), ManagementFactory.getRuntimeMXBean().getInputArguments()));
            serve(startup.config().get(), parts, classes, beforeStop);
        }
    }

    private static void serve(
            ServerConfig config, ServerParts parts, Optional<ClassArchive> classes, Runnable beforeStop)
            throws InterruptedException {
        GrpcNames.lookUpAtEachConnect();
        HaltOnFault faults = new HaltOnFault();
        Thread.setDefaultUncaughtExceptionHandler(new UncaughtFaults(faults));
        KvServer server;
        try {
            server = KvServer.start(config, parts, faults);
        } catch (BadCertificatesException e) {
            fail(BAD_CONFIGURATION, "security.certificates: " + e.getMessage(), null);
            return;
        } catch (DataDirectoryException e) {
            fail(BAD_DATA_DIRECTORY, e.getMessage(), null);
            return;
        } catch (BindException e) {
            fail(NO_PORT, e.getMessage(), null);
            return;
        } catch (IOException | RuntimeException | Error e) {
            fail(FAULT, "The member could not start: " + e.getMessage(), e);
            return;
        }
        OrderlyStop stop = new OrderlyStop(
                server::close,
                () -> classes.flatMap(KvServerMain::make).ifPresent(LOG::info),
                OrderlyStop.WITHIN,
                code -> EXIT.exit(code, () -> {}));
        Runnable shutdown = () -> {
            try {
                beforeStop.run();
            } catch (RuntimeException e) {
                LOG.warn("The stop could not be delayed.", e);
            }
            stop.run();
        };
        Runtime.getRuntime().addShutdownHook(new Thread(shutdown, "shutdown"));
        new CountDownLatch(1).await(); // The shutdown hook terminates the process.
    }

    /** Creates the archive and suppresses the JVM's output about it. */
    private static Optional<String> make(ClassArchive classes) {
        PrintStream out = System.out;
        System.setOut(new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8));
        try {
            return classes.make();
        } finally {
            System.setOut(out);
        }
    }

    private static void fail(int exitCode, @Nullable String sentence, @Nullable Throwable cause) {
        // When Ratis fails to start, it leaves threads behind that would keep the process alive.
        EXIT.exit(exitCode, () -> {
            try {
                LOG.error("{}", sentence, cause);
            } catch (RuntimeException | Error cannotLog) {
                System.err.println(sentence); // Needs almost no memory.
            }
        });
    }

    /** Logs the first fatal fault and halts immediately, because nothing may be written or sent after it. */
    private static final class HaltOnFault implements FatalFaultHandler {
        @Override
        public void halt(String sentence, @Nullable Throwable cause) {
            fail(FAULT, sentence, cause);
        }

        @Override
        public void left(String sentence) {
            EXIT.exit(LEFT, () -> LOG.info("{}", sentence));
        }
    }
}
