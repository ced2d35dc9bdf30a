package io.ratiskv.spring.internal.transaction;

import io.ratiskv.spring.internal.support.CurrentTransaction;
import io.ratiskv.transactions.GlobalTransaction;
import io.ratiskv.transactions.Transactions;
import io.ratiskv.transactions.internal.jdbc.UnjoinedRequest;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;

/** Finds the global transaction of the calling thread. It looks up the beans on first use; there may be none. */
final class CurrentGlobalTransaction implements CurrentTransaction {
    private final ObjectProvider<Transactions> provider;
    private volatile @Nullable List<Transactions> beans;

    CurrentGlobalTransaction(ObjectProvider<Transactions> provider) {
        this.provider = provider;
    }

    @Override
    public Optional<GlobalTransaction> get() {
        List<Transactions> known = beans;
        if (known == null) {
            known = provider.stream().toList();
            beans = known;
        }
        return known.stream().flatMap(each -> each.current().stream()).findFirst();
    }

    @Override
    public void checkWrite(String method) {
        UnjoinedRequest.refuseWrite().ifPresent(reason -> {
            throw new IllegalStateException(method + ": " + reason);
        });
    }
}
