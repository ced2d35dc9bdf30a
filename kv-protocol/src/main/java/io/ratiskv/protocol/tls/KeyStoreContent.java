package io.ratiskv.protocol.tls;

import static io.ratiskv.protocol.tls.CertificateFile.CERTIFICATE;
import static io.ratiskv.protocol.tls.CertificateFile.KEY;
import static io.ratiskv.protocol.tls.CertificateFile.MEMBERS_CA;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.KeyStoreException;
import java.security.UnrecoverableKeyException;
import java.security.cert.Certificate;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The entries of a client's key stores, copied into the form of certificate files so that they pass the same checks.
 */
public final class KeyStoreContent {
    private static final Map<CertificateFile, String> NAMES = Map.of(
            CERTIFICATE,
            "the certificate in the key store",
            KEY,
            "the key in the key store",
            MEMBERS_CA,
            "the trust store");

    private final FilesContent content;

    /** Supplies the present content; called at every {@link LiveCertificates#look}. */
    @FunctionalInterface
    public interface Source {
        KeyStoreContent get() throws BadCertificatesException;
    }

    private KeyStoreContent(Map<CertificateFile, byte[]> files) {
        this.content = new FilesContent(file -> NAMES.getOrDefault(file, file.fileName()), files, Map.of(), true);
    }

    /**
     * Copies the entries.
     *
     * @param trustStore holds the authorities that sign members
     * @param keyStore holds the client's key and chain; null if it has none
     * @param alias of the key; null if the key store has exactly one
     */
    public static KeyStoreContent of(
            KeyStore trustStore, @Nullable KeyStore keyStore, @Nullable String alias, char[] keyPassword)
            throws BadCertificatesException {
        Map<CertificateFile, byte[]> files = new EnumMap<>(CertificateFile.class);
        try {
            files.put(MEMBERS_CA, pem(authorities(trustStore)));
            if (keyStore != null) {
                String chosen = keyAlias(keyStore, alias);
                byte[] key = keyStore.getKey(chosen, keyPassword).getEncoded();
                if (key == null) {
                    throw new BadCertificatesException("the key \"" + chosen
                            + "\" cannot be exported from its key store; keys in hardware are not supported");
                }
                files.put(KEY, key);
                files.put(CERTIFICATE, pem(List.of(keyStore.getCertificateChain(chosen))));
            }
        } catch (UnrecoverableKeyException e) {
            throw new BadCertificatesException("the password of the key in the key store is wrong", e);
        } catch (GeneralSecurityException e) {
            throw new BadCertificatesException("a key store cannot be read: " + e.getMessage(), e);
        }
        return new KeyStoreContent(files);
    }

    /** One store may serve as key store and trust store, so key entries and other certificates are skipped. */
    private static List<Certificate> authorities(KeyStore store) throws KeyStoreException, BadCertificatesException {
        List<Certificate> authorities = new ArrayList<>();
        for (String alias : Collections.list(store.aliases())) {
            if (store.isCertificateEntry(alias)
                    && store.getCertificate(alias) instanceof X509Certificate certificate
                    && Chains.isAuthority(certificate)) {
                authorities.add(certificate);
            }
        }
        if (authorities.isEmpty()) {
            throw new BadCertificatesException("the trust store has no trusted certificate entry of an authority;"
                    + " import the members' ca.crt with keytool -importcert");
        }
        return authorities;
    }

    private static String keyAlias(KeyStore store, @Nullable String wanted)
            throws KeyStoreException, BadCertificatesException {
        if (wanted != null && store.entryInstanceOf(wanted, KeyStore.PrivateKeyEntry.class)) {
            return wanted;
        }
        List<String> keys = new ArrayList<>();
        for (String alias : Collections.list(store.aliases())) {
            if (store.entryInstanceOf(alias, KeyStore.PrivateKeyEntry.class)) {
                keys.add(alias);
            }
        }
        if (keys.isEmpty()) {
            throw new BadCertificatesException("the key store has no private key");
        }
        if (wanted != null) {
            throw new BadCertificatesException("the key store has no private key \"" + wanted + "\", only " + keys);
        }
        if (keys.size() > 1) {
            throw new BadCertificatesException(
                    "the key store has several private keys, " + keys + "; select one by its alias");
        }
        return keys.get(0);
    }

    private static byte[] pem(List<Certificate> certificates) throws CertificateEncodingException {
        StringBuilder text = new StringBuilder();
        for (Certificate certificate : certificates) {
            text.append("-----BEGIN CERTIFICATE-----\n")
                    .append(Base64.getEncoder().encodeToString(certificate.getEncoded()))
                    .append("\n-----END CERTIFICATE-----\n");
        }
        return text.toString().getBytes(StandardCharsets.US_ASCII);
    }

    FilesContent files() {
        return content;
    }
}
