package io.ratiskv.cli;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.cli.command.common.ShutdownSignal;
import io.ratiskv.cli.session.ExitCode;
import io.ratiskv.testing.Jvms;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs kvctl as a process that crashes while it reads its standard input. */
final class CrashIT {
    enum Crash {
        ERROR,
        OUT_OF_MEMORY,
        OTHER_THREAD,
        OTHER_THREAD_OF_A_SERVICE,
        EXCEPTION_AFTER_A_SIGNAL
    }

    @TempDir
    Path directory;

    @ParameterizedTest
    @EnumSource
    void a_crash_is_reported_and_exits_with_70(Crash crash) throws IOException {
        Path log = directory.resolve("log");
        ProcessBuilder builder = Jvms.process(Crashing.class, List.of(), crash.name());
        builder.environment().put("XDG_CONFIG_HOME", directory.toString());
        Process process =
                builder.redirectErrorStream(true).redirectOutput(log.toFile()).start();
        try {
            assertThat(process.onExit()).succeedsWithin(TIMEOUT);
        } finally {
            process.destroyForcibly();
        }

        assertThat(process.exitValue()).as(Files.readString(log)).isEqualTo(ExitCode.FAULT);
        assertThat(log).content().containsPattern("kvctl: .*planned");
    }

    static final class Crashing {
        private Crashing() {}

        public static void main(String[] arguments) {
            System.setIn(new InputStream() {
                @Override
                public int read() {
                    return crash(Crash.valueOf(arguments[0]));
                }

                @Override
                public int read(byte[] buffer, int offset, int length) {
                    return read();
                }
            });
            Kvctl.main(new String[] {"txn", "--dry-run"});
        }

        private static int crash(Crash crash) {
            CompletableFuture<Integer> stopped = new CompletableFuture<>();
            Runnable failing = () -> {
                throw new IllegalStateException("planned");
            };
            return switch (crash) {
                case ERROR -> throw new StackOverflowError("planned");
                case OUT_OF_MEMORY -> throw new OutOfMemoryError("planned");
                case OTHER_THREAD -> {
                    Thread.ofPlatform().start(failing);
                    yield stopped.join();
                }
                case OTHER_THREAD_OF_A_SERVICE -> {
                    try (ShutdownSignal shutdown = new ShutdownSignal(() -> stopped.complete(-1))) {
                        Thread.ofPlatform().start(failing);
                        shutdown.endsWith(ExitCode.NO);
                        yield stopped.join();
                    }
                }
                case EXCEPTION_AFTER_A_SIGNAL -> {
                    try (ShutdownSignal _ = new ShutdownSignal(() -> stopped.complete(-1))) {
                        // Starts the shutdown hooks, as a signal does.
                        Thread.ofPlatform().start(() -> System.exit(143));
                        stopped.join();
                        throw new IllegalStateException("planned");
                    }
                }
            };
        }
    }
}
