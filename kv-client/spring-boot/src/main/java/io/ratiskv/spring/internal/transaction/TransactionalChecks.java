package io.ratiskv.spring.internal.transaction;

import static io.ratiskv.spring.internal.transaction.TransactionalMethod.LOCAL_ANNOTATION;

import io.ratiskv.spring.KvTransactional;
import io.ratiskv.spring.internal.support.AsyncResults;
import io.ratiskv.transactions.Transactions;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.springframework.aop.Advisor;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.Ordered;
import org.springframework.core.PriorityOrdered;
import org.springframework.core.ResolvableType;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.core.annotation.MergedAnnotation;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.scheduling.annotation.Async;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Rejects each use of {@link KvTransactional} that would run without a transaction, or commit only a part of its work.
 * It is also active without {@code kv-transactions}, and uses classes of that library only after it has found them.
 */
final class TransactionalChecks implements BeanPostProcessor, PriorityOrdered, SmartInitializingSingleton {
    private final ConfigurableListableBeanFactory beans;
    private final Map<Class<?>, List<TransactionalMethod>> checked = new ConcurrentHashMap<>();
    /** Only beans that the container has created: a mock that a test has registered needs no proxy. */
    private final Map<String, TransactionalMethod> transactionalBeans = new ConcurrentHashMap<>();

    TransactionalChecks(ConfigurableListableBeanFactory beans) {
        this.beans = beans;
    }

    /** Registered before the proxy creator, to see the beans that are created too early for it. */
    @Override
    public int getOrder() {
        return LOWEST_PRECEDENCE;
    }

    @Override
    public Object postProcessBeforeInitialization(Object bean, String name) {
        List<TransactionalMethod> methods = checkedMethods(bean);
        if (!methods.isEmpty() && beans.containsBeanDefinition(name)) {
            transactionalBeans.put(name, methods.get(0));
        }
        return bean;
    }

    @Override
    public void afterSingletonsInstantiated() {
        transactionalBeans.forEach((name, method) -> {
            Object bean = beans.getSingleton(name);
            if (bean != null) {
                requireProxy(method, bean, name);
            }
        });
    }

    private List<TransactionalMethod> checkedMethods(Object bean) {
        Class<?> type = ClassUtils.getUserClass(AopProxyUtils.ultimateTargetClass(bean));
        List<TransactionalMethod> methods = checked.get(type);
        if (methods == null) {
            methods = methodsOf(type);
            methods.forEach(method -> check(method, type));
            SelfInvocations.warn(type, methods);
            checked.put(type, methods);
        }
        return methods;
    }

    private static List<TransactionalMethod> methodsOf(Class<?> type) {
        List<TransactionalMethod> found = new ArrayList<>();
        if (AnnotationUtils.isCandidateClass(type, KvTransactional.class)) {
            ReflectionUtils.doWithMethods(
                    type,
                    method -> TransactionalMethod.find(method, type).ifPresent(found::add),
                    ReflectionUtils.USER_DECLARED_METHODS);
        }
        return found.stream().distinct().toList();
    }

    private void check(TransactionalMethod transactional, Class<?> type) {
        requireInterceptable(transactional, type);
        requireSynchronous(transactional, type);
        requireSameRollbackRules(transactional);
        if (!beans.containsBean(TransactionalAdvisor.JTA_METHODS)) {
            throw transactional.refusal(
                    "needs global transactions, which are not set up.",
                    "Add the dependencies io.ratiskv:kv-transactions and org.springframework:spring-tx, and set"
                            + " ratis-kv.transactions.group, also if the application defines the bean Transactions.");
        }
        requireJoining(transactional);
        Duration timeout = transactional.timeout(beans).orElse(Transactions.TIMEOUT);
        if (timeout.isNegative() || timeout.isZero() || timeout.compareTo(Transactions.TIMEOUT_MAX) > 0) {
            throw transactional.refusal("has the timeout " + timeout + ".", "Set a timeout above 0 and up to 10m.");
        }
        if (annotation(transactional.method(), LOCAL_ANNOTATION).isPresent()
                && beans.getSingleton(TransactionalAdvisor.LOCAL_ADVISOR) instanceof Ordered local
                && local.getOrder() == Ordered.HIGHEST_PRECEDENCE) {
            throw transactional.refusal(
                    "must start before @Transactional, which has the highest precedence.",
                    "Give @EnableTransactionManagement a greater order.");
        }
    }

    private static void requireJoining(TransactionalMethod transactional) {
        Stream.of(LOCAL_ANNOTATION, "jakarta.transaction.Transactional")
                .map(name -> annotation(transactional.method(), name))
                .filter(MergedAnnotation::isPresent)
                .flatMap(local -> local.getValue("propagation").or(() -> local.getValue("value")).stream())
                .map(Object::toString)
                .filter(propagation ->
                        !List.of("REQUIRED", "SUPPORTS", "MANDATORY").contains(propagation))
                .findFirst()
                .ifPresent(propagation -> {
                    throw transactional.refusal(
                            "has @Transactional with " + propagation + ", which would leave the global transaction.",
                            "Remove it. For an independent global transaction, call the method from one with"
                                    + " NOT_SUPPORTED.");
                });
    }

    static boolean hasTransactions(ConfigurableListableBeanFactory beans) {
        return beans.containsBean(TransactionalAdvisor.BEAN_NAME)
                && BeanFactoryUtils.beanNamesForTypeIncludingAncestors(beans, Transactions.class, true, false).length
                        > 0;
    }

    private static void requireInterceptable(TransactionalMethod transactional, Class<?> type) {
        Method method = transactional.method();
        int modifiers = method.getModifiers();
        int obstacles = modifiers & (Modifier.PRIVATE | Modifier.STATIC | Modifier.FINAL);
        if (obstacles != 0) {
            throw transactional.refusal(
                    "has no effect, because a proxy cannot intercept a " + Modifier.toString(obstacles) + " method.",
                    "Make it a public instance method that is not final.");
        }
        if (!Modifier.isPublic(modifiers)
                && !Modifier.isProtected(modifiers)
                && !method.getDeclaringClass().getPackageName().equals(type.getPackageName())) {
            throw transactional.refusal(
                    "has no effect, because the method is not visible in the package of " + type.getName() + ".",
                    "Make it public.");
        }
    }

    private static void requireSynchronous(TransactionalMethod transactional, Class<?> type) {
        Method method = transactional.method();
        ResolvableType result = ResolvableType.forMethodReturnType(method, type);
        // The method itself runs on the executor, and the transaction with it.
        boolean isAsyncResult = Future.class.isAssignableFrom(result.toClass())
                && annotation(method, Async.class.getName()).isPresent();
        boolean suspends = Stream.of(method.getParameterTypes()).anyMatch(AsyncResults::isContinuation);
        if (suspends
                || AsyncResults.hidesWork(result)
                || (AsyncResults.isAwaitable(result.toClass()) && !isAsyncResult)) {
            throw transactional.refusal(
                    (suspends ? "is a Kotlin suspend function" : "returns " + result)
                            + ", whose work would run outside the transaction.",
                    "Finish the work on the method's thread, and return a plain value. A transaction is bound to one"
                            + " thread; @Async moves the whole method to another.");
        }
    }

    private static void requireSameRollbackRules(TransactionalMethod transactional) {
        MergedAnnotation<?> local = annotation(transactional.method(), LOCAL_ANNOTATION);
        for (Class<?> exception : transactional.settings().noRollbackFor()) {
            if (local.isPresent()
                    && Stream.of(local.getClassArray("noRollbackFor"))
                            .noneMatch(kept -> kept.isAssignableFrom(exception))) {
                throw transactional.refusal(
                        "commits after " + exception.getSimpleName()
                                + ", but @Transactional on the same method may roll back its part.",
                        "Add the exception to noRollbackFor of @Transactional.");
            }
        }
    }

    /** On the method, or else on its class. */
    private static MergedAnnotation<?> annotation(Method method, String name) {
        MergedAnnotation<?> own = MergedAnnotations.from(method, MergedAnnotations.SearchStrategy.TYPE_HIERARCHY)
                .get(name);
        return own.isPresent()
                ? own
                : MergedAnnotations.from(method.getDeclaringClass(), MergedAnnotations.SearchStrategy.TYPE_HIERARCHY)
                        .get(name);
    }

    private static void requireProxy(TransactionalMethod transactional, Object bean, String name) {
        for (Object layer = bean; layer instanceof Advised proxy; layer = AopProxyUtils.getSingletonTarget(layer)) {
            for (Advisor advisor : proxy.getAdvisors()) {
                if (advisor instanceof TransactionalAdvisor) {
                    return;
                }
            }
        }
        throw transactional.refusal(
                "has no effect, because the bean '" + name + "' was created without a proxy.",
                "A BeanPostProcessor probably depends on it; inject it there with ObjectProvider or @Lazy.");
    }
}
