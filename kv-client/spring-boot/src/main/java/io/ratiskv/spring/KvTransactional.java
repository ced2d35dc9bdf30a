package io.ratiskv.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Runs a method in a global transaction, as {@link io.ratiskv.transactions.Transactions#call} does. The work that its
 * thread does in the participating databases, in {@link KvTemplate}, and in the participating services that it calls
 * commits or rolls back as a whole. On a class, the annotation applies to the methods of that class and its subclasses
 * that are neither private nor static.
 *
 * <p>The method is one Spring transaction. On a method, the annotation overrides the read-only mode of
 * {@code @Transactional} on its class.
 *
 * <p>Every exception causes a rollback, including a checked one. If a global transaction is already running, the method
 * joins it, and a failure of the method rolls back the whole transaction even if the caller catches the exception.
 *
 * <p>The global transaction starts before a {@code @Transactional} on the same method. It cannot start inside a local
 * transaction of a participating database. A call through {@code this} bypasses the proxy and starts no transaction.
 * Methods that a proxy cannot intercept, and methods that return asynchronous work, are rejected at startup.
 */
@Documented
@Inherited
@Target({ElementType.METHOD, ElementType.TYPE})
@Retention(RetentionPolicy.RUNTIME)
public @interface KvTransactional {
    /**
     * The timeout of the transaction, such as {@code 2m} or <code>${checkout.timeout}</code>, up to 10 minutes. The
     * default is 30 seconds. It has no effect if a transaction is already running.
     */
    String timeout() default "";

    /**
     * The exceptions, including their subclasses, after which the transaction still commits. The exception is then
     * rethrown.
     */
    Class<? extends Exception>[] noRollbackFor() default {};
}
