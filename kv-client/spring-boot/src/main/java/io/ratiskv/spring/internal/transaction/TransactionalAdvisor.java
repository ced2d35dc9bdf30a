package io.ratiskv.spring.internal.transaction;

import io.ratiskv.spring.KvTransactional;
import io.ratiskv.spring.internal.support.AsyncResults;
import java.lang.reflect.Method;
import java.lang.reflect.UndeclaredThrowableException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import org.aopalliance.aop.Advice;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.Pointcut;
import org.springframework.aop.PointcutAdvisor;
import org.springframework.aop.support.AopUtils;
import org.springframework.aop.support.StaticMethodMatcherPointcut;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.util.ClassUtils;
import org.springframework.util.function.SingletonSupplier;

/** Runs the methods with {@link KvTransactional} in a global transaction. */
final class TransactionalAdvisor implements PointcutAdvisor, Ordered {
    static final String BEAN_NAME = "kvTransactionalAdvisor";
    static final String LOCAL_ADVISOR = "org.springframework.transaction.config.internalTransactionAdvisor";

    static final String JTA_METHODS = "kvJtaMethods";

    private final ConfigurableBeanFactory beans;
    private final Supplier<JtaMethods> jta;
    private final MethodInterceptor interceptor = this::invoke;
    private final Pointcut pointcut = new AnnotatedMethods();

    private static final class AnnotatedMethods extends StaticMethodMatcherPointcut {
        AnnotatedMethods() {
            setClassFilter(type -> AnnotationUtils.isCandidateClass(type, KvTransactional.class));
        }

        @Override
        public boolean matches(Method method, Class<?> beanClass) {
            return TransactionalMethod.find(method, beanClass).isPresent();
        }
    }

    /** How a method has ended without causing a rollback. */
    private record Result(@Nullable Object value, @Nullable Exception thrown) {}

    TransactionalAdvisor(ConfigurableBeanFactory beans) {
        this.beans = beans;
        // Advisors are created before all ordinary beans.
        this.jta = SingletonSupplier.of(() -> beans.getBean(JTA_METHODS, JtaMethods.class));
    }

    @Override
    public Pointcut getPointcut() {
        return pointcut;
    }

    @Override
    public Advice getAdvice() {
        return interceptor;
    }

    /** Directly outside {@code @Transactional}, whichever order the application gives that. */
    @Override
    public int getOrder() {
        int local = beans.getSingleton(LOCAL_ADVISOR) instanceof Ordered advisor
                ? advisor.getOrder()
                : Ordered.LOWEST_PRECEDENCE;
        return local == Ordered.HIGHEST_PRECEDENCE ? local : local - 1;
    }

    private @Nullable Object invoke(MethodInvocation call) throws Exception {
        Class<?> beanClass = AopUtils.getTargetClass(Objects.requireNonNull(call.getThis()));
        TransactionalMethod method =
                TransactionalMethod.find(call.getMethod(), beanClass).orElseThrow();
        Duration timeout = method.timeout(beans).orElse(Duration.ZERO);
        Result[] result = {new Result(null, null)};
        Callable<Result> body = () -> result[0] = proceed(call, method);
        try (RunningMethod running =
                RunningMethod.enter(ClassUtils.getQualifiedMethodName(call.getMethod(), beanClass))) {
            jta.get().run(method, beanClass, running, timeout, body);
        } catch (RuntimeException notCommitted) {
            if (result[0].thrown() != null) {
                notCommitted.addSuppressed(result[0].thrown());
            }
            throw notCommitted;
        }
        Exception thrown = result[0].thrown();
        if (thrown != null) {
            throw thrown;
        }
        return result[0].value();
    }

    private static Result proceed(MethodInvocation call, TransactionalMethod method) throws Exception {
        Object value;
        try {
            value = call.proceed();
            if (value instanceof Future<?> future && future.isDone()) {
                requireSuccess(future);
                return new Result(value, null);
            }
        } catch (Exception failure) {
            if (method.commitsDespite(failure)) {
                return new Result(null, failure);
            }
            throw failure;
        } catch (Error failure) {
            throw failure;
        } catch (Throwable other) {
            throw new UndeclaredThrowableException(other);
        }
        // A declared type such as Object did not show this at startup.
        if (value != null
                && (AsyncResults.isAwaitable(value.getClass()) || AsyncResults.isUnobservable(value.getClass()))) {
            throw new IllegalStateException("@KvTransactional on " + method.name() + " has returned unfinished work ("
                    + value.getClass().getName() + "), so the transaction is rolled back");
        }
        return new Result(value, null);
    }

    /** An {@code @Async} method may report its failure through the future that it returns. */
    private static void requireSuccess(Future<?> done) throws Throwable {
        try {
            done.get();
        } catch (ExecutionException wrapper) {
            throw Objects.requireNonNullElse(wrapper.getCause(), wrapper);
        }
    }
}
