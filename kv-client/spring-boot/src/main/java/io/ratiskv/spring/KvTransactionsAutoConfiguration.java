package io.ratiskv.spring;

import io.ratiskv.spring.internal.transaction.TransactionConfiguration;
import io.ratiskv.transactions.Transactions;
import io.ratiskv.transactions.saga.Saga;
import io.ratiskv.transactions.saga.Sagas;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.context.annotation.Import;

/**
 * Sets up global transactions and sagas for an application that depends on {@code kv-transactions}. It creates a
 * {@link Transactions} bean in which the application's {@code DataSource} beans take part, enables
 * {@link KvTransactional}, and creates a {@link Sagas} bean that runs the beans of type {@link Saga}.
 */
@AutoConfiguration(
        after = KvAutoConfiguration.class,
        // These define a transaction manager unless there is one.
        beforeName = {
            "org.springframework.boot.jdbc.autoconfigure.DataSourceTransactionManagerAutoConfiguration",
            "org.springframework.boot.hibernate.autoconfigure.HibernateJpaAutoConfiguration",
            "org.springframework.boot.transaction.autoconfigure.TransactionAutoConfiguration"
        })
@Import(TransactionConfiguration.class)
public class KvTransactionsAutoConfiguration {}
