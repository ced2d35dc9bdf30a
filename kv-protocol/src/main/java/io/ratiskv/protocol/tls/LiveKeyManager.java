package io.ratiskv.protocol.tls;

import java.net.Socket;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;
import org.jspecify.annotations.Nullable;

/**
 * Supplies the current certificate to each handshake. Java first asks for an alias, and later for that alias's
 * certificate and key. Each set therefore has its own alias, and the previous set stays available for handshakes in
 * progress.
 *
 * <p>The CAs that the peer names are ignored: there is only one certificate, and the peer may be about to change its
 * CAs.
 */
final class LiveKeyManager extends X509ExtendedKeyManager {
    private record Named(String alias, CertificateSet set) {}

    /** The one in use, and the one before. */
    private volatile List<Named> sets;

    private long used;

    LiveKeyManager(CertificateSet first) {
        sets = List.of(new Named("0", first));
    }

    void use(CertificateSet next) {
        used++;
        sets = List.of(new Named(Long.toString(used), next), sets.get(0));
    }

    private @Nullable String choose(String... keyTypes) {
        Named now = sets.get(0);
        PrivateKey key = now.set.key();
        return key != null && Stream.of(keyTypes).anyMatch(key.getAlgorithm()::equals) ? now.alias : null;
    }

    private @Nullable CertificateSet named(String alias) {
        return sets.stream()
                .filter(set -> set.alias.equals(alias))
                .map(Named::set)
                .findFirst()
                .orElse(null);
    }

    @Override
    public X509Certificate @Nullable [] getCertificateChain(String alias) {
        CertificateSet set = named(alias);
        return set == null ? null : set.chain();
    }

    @Override
    public @Nullable PrivateKey getPrivateKey(String alias) {
        CertificateSet set = named(alias);
        return set == null ? null : set.key();
    }

    @Override
    public @Nullable String chooseEngineClientAlias(String[] keyTypes, Principal[] issuers, SSLEngine engine) {
        return choose(keyTypes);
    }

    @Override
    public @Nullable String chooseEngineServerAlias(String keyType, Principal[] issuers, SSLEngine engine) {
        return choose(keyType);
    }

    @Override
    public @Nullable String chooseClientAlias(String[] keyTypes, Principal[] issuers, Socket socket) {
        return choose(keyTypes);
    }

    @Override
    public @Nullable String chooseServerAlias(String keyType, Principal[] issuers, Socket socket) {
        return choose(keyType);
    }

    @Override
    public String @Nullable [] getClientAliases(String keyType, Principal[] issuers) {
        return aliases(keyType);
    }

    @Override
    public String @Nullable [] getServerAliases(String keyType, Principal[] issuers) {
        return aliases(keyType);
    }

    private String @Nullable [] aliases(String keyType) {
        String alias = choose(keyType);
        return alias == null ? null : new String[] {alias};
    }
}
