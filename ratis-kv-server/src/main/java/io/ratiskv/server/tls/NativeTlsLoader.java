package io.ratiskv.server.tls;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether a port uses BoringSSL in addition to the JDK's TLS, and logs the decision. The native library is
 * loaded only if it is enabled and the process uses glibc. If loading fails, the port falls back to the JDK's TLS.
 *
 * <p>Thread-safe.
 */
public final class NativeTlsLoader {
    private static final Logger LOG = LoggerFactory.getLogger(NativeTlsLoader.class);

    private static final Path OWN_MAPPINGS = Path.of("/proc/self/maps");

    /** Loads the native library and creates a TLS context with it. */
    @FunctionalInterface
    public interface Factory<T> {
        /** @throws LinkageError if the library cannot be loaded */
        T create() throws SSLException;
    }

    private final boolean isEnabled;
    private final Path mappings;

    NativeTlsLoader(boolean isEnabled) {
        this(isEnabled, OWN_MAPPINGS);
    }

    /** @param mappings the list of files that this process has mapped, in the format of Linux */
    NativeTlsLoader(boolean isEnabled, Path mappings) {
        this.isEnabled = isEnabled;
        this.mappings = mappings;
    }

    /**
     * Returns what the factory creates, or empty if the port must use only the JDK's TLS.
     *
     * @param port the name of the port in the log
     */
    public <T> Optional<T> load(String port, Factory<T> factory) {
        if (!isEnabled) {
            LOG.info("The {} port uses the JDK's TLS alone: security.tls-provider is jdk.", port);
            return Optional.empty();
        }
        if (usesMusl()) {
            return fallBack(port, "this process uses musl");
        }
        try {
            T created = factory.create();
            LOG.info("The {} port uses BoringSSL, and the JDK's TLS for callers that BoringSSL cannot serve.", port);
            return Optional.of(created);
        } catch (SSLException | LinkageError e) {
            return fallBack(port, e.getCause() == null ? e.toString() : e + ": " + e.getCause());
        }
    }

    private static <T> Optional<T> fallBack(String port, String reason) {
        LOG.warn(
                "The {} port falls back to the JDK's TLS, which is slower. BoringSSL needs Linux with glibc and a"
                        + " java.io.tmpdir that allows execution; security.tls-provider=jdk turns this warning off."
                        + " Cause: {}",
                port,
                reason);
        return Optional.empty();
    }

    /**
     * Checked before loading, because under musl a library built for glibc can crash the process instead of failing.
     */
    private boolean usesMusl() {
        try (Stream<String> lines = Files.lines(mappings, StandardCharsets.ISO_8859_1)) {
            return lines.anyMatch(line -> line.contains("/ld-musl-"));
        } catch (IOException notLinux) {
            LOG.debug("The C library of this process is unknown: {}", notLinux.toString());
            return false;
        }
    }
}
