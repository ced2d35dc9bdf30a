package io.ratiskv.server.tls;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

class NativeTlsLoaderTest {
    private static final String GLIBC = "/usr/lib/x86_64-linux-gnu/libc.so.6";

    @TempDir
    Path directory;

    private final Logger logger = (Logger) LoggerFactory.getLogger(NativeTlsLoader.class);
    private final ListAppender<ILoggingEvent> log = new ListAppender<>();

    @BeforeEach
    void record_the_log() {
        log.start();
        logger.addAppender(log);
    }

    @AfterEach
    void stop_recording() {
        logger.detachAppender(log);
    }

    @Test
    void the_library_is_used_with_glibc_and_where_the_c_library_is_unknown() throws IOException {
        assertThat(loader(true, GLIBC).load("client", () -> "context")).contains("context");
        assertThat(new NativeTlsLoader(true, directory.resolve("missing")).load("client", () -> "context"))
                .contains("context");
    }

    @Test
    void a_disabled_library_is_not_loaded() throws IOException {
        assertThat(loader(false, GLIBC).load("client", NativeTlsLoaderTest::mustNotLoad))
                .isEmpty();
    }

    @Test
    void under_musl_the_library_is_not_loaded() throws IOException {
        assertThat(loader(true, "/lib/ld-musl-x86_64.so.1").load("Raft", NativeTlsLoaderTest::mustNotLoad))
                .isEmpty();
        assertLogged("The Raft port falls back", "uses musl");
    }

    @Test
    void a_library_that_cannot_be_loaded_is_replaced_by_the_jdk_and_the_cause_is_logged() throws IOException {
        assertThat(loader(true, GLIBC).<String>load("client", () -> {
                    throw (Error) new UnsatisfiedLinkError("not loaded").initCause(new IOException("noexec"));
                }))
                .isEmpty();
        assertLogged("The client port falls back", "noexec");
    }

    @Test
    void a_library_that_cannot_create_a_context_is_replaced_by_the_jdk() throws IOException {
        assertThat(loader(true, GLIBC).<String>load("client", () -> {
                    throw new SSLException("no context");
                }))
                .isEmpty();
        assertLogged("The client port falls back", "no context");
    }

    private static String mustNotLoad() {
        throw new AssertionError("the native library was loaded");
    }

    private NativeTlsLoader loader(boolean isEnabled, String cLibrary) throws IOException {
        return new NativeTlsLoader(
                isEnabled,
                Files.writeString(directory.resolve("maps"), "7f00-7f10 r-xp 00000000 08:01 12 " + cLibrary + "\n"));
    }

    private void assertLogged(String... parts) {
        assertThat(log.list)
                .anySatisfy(event -> assertThat(event.getFormattedMessage()).contains(parts));
    }
}
