package io.ratiskv.spring.internal.transaction;

import io.ratiskv.client.internal.support.ApplicationCode;
import io.ratiskv.spring.KvTransactional;
import io.ratiskv.transactions.GlobalTransaction;
import io.ratiskv.transactions.TransactionOutcome;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionSynchronizationUtils;

/**
 * Replaces the synchronizations of one local transaction when it commits, and completes them with the global outcome.
 * Resources that they have bound to the thread are unbound in the meantime, so that the next local transaction does not
 * find them, and are bound again on the thread that completes them.
 */
final class DeferredSynchronizations implements TransactionSynchronization {
    private static final Logger LOG = LoggerFactory.getLogger(KvTransactional.class);

    /**
     * The synchronizations of these packages release connections and sessions, which must happen before the databases
     * are prepared.
     */
    private static final List<String> DATA_ACCESS_PACKAGES =
            List.of("org.springframework.jdbc.", "org.springframework.orm.", "org.hibernate.", "org.mybatis.");

    private final GlobalTransaction global;
    private final TransactionExecution local;
    private final Set<Object> resourcesAtBegin =
            Set.copyOf(TransactionSynchronizationManager.getResourceMap().keySet());
    private List<TransactionSynchronization> deferred = List.of();

    /** Belongs to the end of the local transaction, and is never deferred. */
    interface Immediate extends TransactionSynchronization {}

    DeferredSynchronizations(GlobalTransaction global, TransactionExecution local) {
        this.global = global;
        this.local = local;
    }

    /** Returns the instance that is registered for this local transaction. */
    static Optional<DeferredSynchronizations> of(TransactionExecution local) {
        return TransactionSynchronizationManager.getSynchronizations().stream()
                .filter(DeferredSynchronizations.class::isInstance)
                .map(DeferredSynchronizations.class::cast)
                .filter(each -> each.local.equals(local))
                .findFirst();
    }

    /** Whether the thread's transaction has synchronizations of the application. */
    static boolean hasCallbacks() {
        return TransactionSynchronizationManager.getSynchronizations().stream()
                .anyMatch(each -> !isDataAccess(each) && !(each instanceof DeferredSynchronizations));
    }

    void takeOver() {
        List<TransactionSynchronization> others = TransactionSynchronizationManager.getSynchronizations().stream()
                .filter(each -> !equals(each))
                .toList();
        if (!hasCallbacks()) {
            return;
        }
        deferred = Stream.concat(deferred.stream(), others.stream().filter(each -> !isDataAccess(each)))
                .toList();
        TransactionSynchronizationManager.clearSynchronization();
        TransactionSynchronizationManager.initSynchronization();
        others.stream()
                .filter(DeferredSynchronizations::isDataAccess)
                .forEach(TransactionSynchronizationManager::registerSynchronization);
        // Registered last, so that the others have unbound their resources before it runs.
        TransactionSynchronizationManager.registerSynchronization(this);
    }

    private static boolean isDataAccess(TransactionSynchronization synchronization) {
        return synchronization instanceof Immediate
                || DATA_ACCESS_PACKAGES.stream()
                        .anyMatch(synchronization.getClass().getName()::startsWith);
    }

    @Override
    public void afterCompletion(int status) {
        if (status != STATUS_COMMITTED) {
            TransactionSynchronizationUtils.invokeAfterCompletion(deferred, status);
        } else if (!deferred.isEmpty()) {
            Map<Object, Object> resources = new HashMap<>(TransactionSynchronizationManager.getResourceMap());
            resources.keySet().removeAll(resourcesAtBegin);
            resources.keySet().forEach(TransactionSynchronizationManager::unbindResourceIfPossible);
            global.afterCompletion(outcome -> complete(outcome, resources));
        }
    }

    private void complete(TransactionOutcome outcome, Map<Object, Object> resources) {
        resources.keySet().removeIf(TransactionSynchronizationManager::hasResource);
        resources.forEach(TransactionSynchronizationManager::bindResource);
        try {
            if (outcome == TransactionOutcome.COMMITTED) {
                deferred.forEach(this::afterCommit);
            }
            TransactionSynchronizationUtils.invokeAfterCompletion(
                    deferred,
                    switch (outcome) {
                        case COMMITTED -> STATUS_COMMITTED;
                        case ROLLED_BACK -> STATUS_ROLLED_BACK;
                        case UNDECIDED -> STATUS_UNKNOWN;
                    });
        } finally {
            resources.keySet().forEach(TransactionSynchronizationManager::unbindResourceIfPossible);
        }
    }

    private void afterCommit(TransactionSynchronization synchronization) {
        ApplicationCode.run(
                synchronization::afterCommit,
                failure -> LOG.error(
                        "An afterCommit callback has failed; transaction {} remains committed", global.id(), failure));
    }
}
