package io.ratiskv.spring.internal.transaction;

import io.ratiskv.transactions.RolledBackException;
import java.sql.SQLException;
import java.util.Objects;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.dao.support.PersistenceExceptionTranslator;
import org.springframework.jdbc.support.SQLExceptionSubclassTranslator;
import org.springframework.transaction.TransactionSystemException;
import org.springframework.transaction.UnexpectedRollbackException;
import org.springframework.util.ClassUtils;

/** Gives the failed commit of a local transaction the exception that Spring Boot's own managers throw. */
record CommitFailures(ObjectProvider<PersistenceExceptionTranslator> translators) {
    private static final boolean HAS_JDBC = ClassUtils.isPresent(
            "org.springframework.jdbc.support.SQLExceptionSubclassTranslator", CommitFailures.class.getClassLoader());

    RuntimeException translate(UnexpectedRollbackException rollback) {
        Throwable ofJta = rollback.getCause();
        if (ofJta == null || !(ofJta.getCause() instanceof RolledBackException own)) {
            return rollback;
        }
        Throwable reason = own.getCause();
        if (reason instanceof RuntimeException ofFlush) {
            return translators
                    .orderedStream()
                    .<RuntimeException>map(translator -> translator.translateExceptionIfPossible(ofFlush))
                    .filter(Objects::nonNull)
                    .findFirst()
                    .orElseGet(() -> new TransactionSystemException("The transaction is rolled back", ofJta));
        }
        if (HAS_JDBC && reason != null && reason.getCause() instanceof SQLException ofServer) {
            RuntimeException translated = new SQLExceptionSubclassTranslator().translate("Commit", null, ofServer);
            return translated == null ? rollback : translated;
        }
        return rollback;
    }
}
