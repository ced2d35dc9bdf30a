package io.ratiskv.server.tls;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.net.JarURLConnection;
import java.net.URL;
import java.net.URLClassLoader;
import java.security.NoSuchAlgorithmException;
import java.security.Provider;
import java.security.Security;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Has native code (AWS-LC) make and check the ECDSA signatures of this process. With Java 17's own they are two thirds of a
 * handshake. Everything else, TLS and the check of certificates included, stays Java's.
 *
 * <p>Thread: any.
 */
public final class NativeSignatures extends Provider {
    private static final long serialVersionUID = 1;
    private static final Logger LOG = LoggerFactory.getLogger(NativeSignatures.class);

    private static final String LIBRARY = "com.amazon.corretto.crypto.provider.AmazonCorrettoCryptoProvider";

    /** All that TLS 1.3 has. */
    private static final List<String> ALGORITHMS = List.of("SHA256withECDSA", "SHA384withECDSA", "SHA512withECDSA");

    private NativeSignatures(Provider library) {
        super(NativeSignatures.class.getSimpleName(), "1", "ECDSA of " + library.getInfo());
        for (String algorithm : ALGORITHMS) {
            Service its = library.getService("Signature", algorithm);
            putService(new Service(this, its.getType(), algorithm, its.getClassName(), null, null) {
                @Override
                public Object newInstance(@Nullable Object parameter) throws NoSuchAlgorithmException {
                    return its.newInstance(parameter);
                }
            });
        }
    }

    /** Puts it before Java's own, if this machine can load it. */
    public static void install() {
        load(System.getProperty("os.name"), System.getProperty("os.arch")).ifPresent(signatures -> {
            Security.insertProviderAt(signatures, 1);
            LOG.info("Handshakes use {}.", signatures.getInfo());
        });
    }

    /** Empty: the library is for another machine, or cannot be loaded, which is logged. */
    static Optional<Provider> load(String system, String architecture) {
        if (!system.equals("Linux") || !architecture.equals("amd64")) {
            return Optional.empty();
        }
        try {
            Class<?> type = ownLoader().loadClass(LIBRARY);
            Provider library = (Provider) type.getField("INSTANCE").get(null);
            type.getMethod("assertHealthy").invoke(library);
            return Optional.of(new NativeSignatures(library));
        } catch (ReflectiveOperationException | IOException e) {
            Throwable reason = e;
            while (reason.getCause() != null) {
                reason = reason.getCause();
            }
            LOG.warn(
                    "Handshakes take twice as long as they could. Their native code needs glibc, and a java.io.tmpdir"
                            + " that allows execution: {}",
                    reason.toString());
            return Optional.empty();
        }
    }

    /**
     * For the library's jar, which is signed. Java 17 crashes when it archives loaded classes, as at an orderly stop, if the
     * class path's loader has run a lambda of such a jar (JDK-8276184).
     */
    private static ClassLoader ownLoader() throws IOException {
        URL file = NativeSignatures.class.getResource("/" + LIBRARY.replace('.', '/') + ".class");
        if (file == null || !(file.openConnection() instanceof JarURLConnection jar)) {
            throw new FileNotFoundException("no jar of the class path has " + LIBRARY);
        }
        return new URLClassLoader(new URL[] {jar.getJarFileURL()}, ClassLoader.getPlatformClassLoader());
    }
}
