package io.ratiskv.server.tls;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.net.JarURLConnection;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.AlgorithmParameters;
import java.security.GeneralSecurityException;
import java.security.NoSuchAlgorithmException;
import java.security.Provider;
import java.security.Security;
import java.security.interfaces.ECKey;
import java.security.spec.ECGenParameterSpec;
import java.security.spec.ECParameterSpec;
import java.security.spec.EllipticCurve;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Has native code (AWS-LC) do the ECDSA signatures and the AES-GCM of this process. With Java 17's own, signatures are two thirds of a
 * handshake. TLS itself, and whom it trusts, stays Java's. A Java that takes ciphers from signed
 * providers only, as Oracle's does, goes on with its own.
 *
 * <p>Thread: any.
 */
public final class NativeCryptography extends Provider {
    private static final long serialVersionUID = 1;
    private static final Logger LOG = LoggerFactory.getLogger(NativeCryptography.class);

    private static final String LIBRARY = "com.amazon.corretto.crypto.provider.AmazonCorrettoCryptoProvider";

    private static final String PROPERTY = "com.amazon.corretto.crypto.provider.";
    private static final String NATIVE_CODE = "/com/amazon/corretto/crypto/provider/libamazonCorrettoCryptoProvider.so";

    /** All that TLS 1.3 has. Keys on others are left to Java, which refuses them: so does the check of a member's files. */
    private static final List<String> CURVES = List.of("secp256r1", "secp384r1", "secp521r1");

    /** All that TLS 1.3 has. */
    private static final List<String> ALGORITHMS = List.of("SHA256withECDSA", "SHA384withECDSA", "SHA512withECDSA");

    /** Of the suites that members and clients prefer. */
    private static final String CIPHER = "AES/GCM/NoPadding";

    private NativeCryptography(Provider library, Set<EllipticCurve> curves) {
        super(NativeCryptography.class.getSimpleName(), "1", "ECDSA and AES-GCM of " + library.getInfo());
        for (String algorithm : ALGORITHMS) {
            offer(
                    library.getService("Signature", algorithm),
                    key -> key instanceof ECKey ec
                            && curves.contains(ec.getParams().getCurve()));
        }
        offer(library.getService("Cipher", CIPHER), key -> true);
    }

    /** @param keys those that it is for; others are left to Java */
    private void offer(Service its, Predicate<Object> keys) {
        putService(new Service(this, its.getType(), its.getAlgorithm(), its.getClassName(), null, null) {
            @Override
            public Object newInstance(@Nullable Object parameter) throws NoSuchAlgorithmException {
                return its.newInstance(parameter);
            }

            @Override
            public boolean supportsParameter(Object key) {
                return keys.test(key);
            }
        });
    }

    /**
     * Puts it before Java's own, if this machine can load it.
     *
     * @param system as Java names it, like the architecture
     * @param unpackIn a directory that allows execution; empty: that for temporary files
     */
    public static void install(String system, String architecture, Optional<Path> unpackIn) {
        if (NativeCryptography.class.getResource(NATIVE_CODE) == null) {
            System.setProperty(PROPERTY + "useExternalLib", "true"); // The image has it in java.library.path.
        }
        unpackIn.filter(Files::isWritable)
                .ifPresent(directory -> System.setProperty(PROPERTY + "tmpdir", directory.toString()));
        load(system, architecture).ifPresent(provider -> {
            Security.insertProviderAt(provider, 1);
            LOG.info("TLS uses {}.", provider.getInfo());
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
            return Optional.of(new NativeCryptography(library, curves()));
        } catch (ReflectiveOperationException | IOException | GeneralSecurityException e) {
            Throwable reason = e;
            while (reason.getCause() != null) {
                reason = reason.getCause();
            }
            LOG.warn(
                    "Handshakes take twice as long as they could, and encryption is slower. The native code needs glibc, and a java.io.tmpdir"
                            + " that allows execution: {}",
                    reason.toString());
            return Optional.empty();
        }
    }

    private static Set<EllipticCurve> curves() throws GeneralSecurityException {
        Set<EllipticCurve> curves = new HashSet<>();
        for (String name : CURVES) {
            AlgorithmParameters named = AlgorithmParameters.getInstance("EC");
            named.init(new ECGenParameterSpec(name));
            curves.add(named.getParameterSpec(ECParameterSpec.class).getCurve());
        }
        return curves;
    }

    /**
     * For the library's jar, which is signed. Java 17 crashes when it archives loaded classes, as at an orderly stop, if the
     * class path's loader has run a lambda of such a jar (JDK-8276184).
     */
    private static ClassLoader ownLoader() throws IOException {
        URL file = NativeCryptography.class.getResource("/" + LIBRARY.replace('.', '/') + ".class");
        if (file == null || !(file.openConnection() instanceof JarURLConnection jar)) {
            throw new FileNotFoundException("no jar of the class path has " + LIBRARY);
        }
        return new URLClassLoader(new URL[] {jar.getJarFileURL()}, ClassLoader.getPlatformClassLoader());
    }
}
