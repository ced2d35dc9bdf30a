package io.ratiskv.client;

import static java.util.Objects.requireNonNull;

import java.security.KeyStore;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The key stores from which a client takes its TLS certificates; see {@link KvClientBuilder#keyStores}. Immutable. */
public final class KeyStores {
    private final KeyStore trustStore;
    private final @Nullable KeyStore keyStore;
    private final @Nullable String alias;
    private final char[] keyPassword;

    private KeyStores(KeyStore trustStore, @Nullable KeyStore keyStore, @Nullable String alias, char[] keyPassword) {
        this.trustStore = requireNonNull(trustStore);
        this.keyStore = keyStore;
        this.alias = alias;
        this.keyPassword = keyPassword.clone();
    }

    /**
     * Returns key stores without a client certificate; {@link #withKey} adds one.
     *
     * @param trustStore contains the certificate authorities (CAs) that sign the members' certificates, as trusted
     *     certificate entries
     */
    public static KeyStores trusting(KeyStore trustStore) {
        return new KeyStores(trustStore, null, null, new char[0]);
    }

    /** Adds the client's certificate: the only private key entry of this store, which may also be the trust store. */
    public KeyStores withKey(KeyStore store, char[] password) {
        return new KeyStores(trustStore, requireNonNull(store), null, password);
    }

    /** Adds the client's certificate: the private key entry with this alias. */
    public KeyStores withKey(KeyStore store, String keyAlias, char[] password) {
        return new KeyStores(trustStore, requireNonNull(store), requireNonNull(keyAlias), password);
    }

    /** Returns the store with the CA certificates. */
    public KeyStore trustStore() {
        return trustStore;
    }

    /** Returns the store with the client's private key; empty if the client has no certificate. */
    public Optional<KeyStore> keyStore() {
        return Optional.ofNullable(keyStore);
    }

    /** Returns the alias of the private key entry; empty if none was specified. */
    public Optional<String> alias() {
        return Optional.ofNullable(alias);
    }

    /** Returns a copy of the private key's password. */
    public char[] keyPassword() {
        return keyPassword.clone();
    }
}
