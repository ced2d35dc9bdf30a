package io.ratiskv.client.internal.connection.transport;

import static java.util.Objects.requireNonNull;

import io.ratiskv.client.KeyStores;
import io.ratiskv.client.internal.support.ApplicationCode;
import io.ratiskv.protocol.tls.BadCertificatesException;
import io.ratiskv.protocol.tls.KeyStoreContent;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads an application's key stores. It rereads them only when the supplier returns a different object, because
 * decrypting a key is slow. Not thread-safe.
 */
final class SuppliedKeyStores implements KeyStoreContent.Source {
    private record Read(KeyStores stores, KeyStoreContent content) {}

    private final Supplier<KeyStores> supplier;
    private volatile @Nullable Read last;

    SuppliedKeyStores(Supplier<KeyStores> supplier) {
        this.supplier = supplier;
    }

    @Override
    public KeyStoreContent get() throws BadCertificatesException {
        KeyStores stores = ApplicationCode.call(() -> requireNonNull(supplier.get(), "it returned null"), e -> {
            throw new BadCertificatesException("the supplier of the key stores failed: " + e.getMessage(), e);
        });
        Read read = last;
        if (read == null || !read.stores.equals(stores)) {
            read = new Read(
                    stores,
                    KeyStoreContent.of(
                            stores.trustStore(),
                            stores.keyStore().orElse(null),
                            stores.alias().orElse(null),
                            stores.keyPassword()));
            last = read;
        }
        return read.content;
    }
}
