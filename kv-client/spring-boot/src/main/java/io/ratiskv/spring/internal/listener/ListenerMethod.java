package io.ratiskv.spring.internal.listener;

import io.ratiskv.spring.KvSetupException;
import io.ratiskv.spring.internal.support.AsyncResults;
import io.ratiskv.spring.internal.support.Payloads;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.util.List;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.Advisor;
import org.springframework.aop.PointcutAdvisor;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.interceptor.AsyncExecutionInterceptor;
import org.springframework.aop.support.AopUtils;
import org.springframework.core.MethodParameter;
import org.springframework.core.ResolvableType;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.AnnotatedMethod;
import org.springframework.scheduling.annotation.Async;

/** A method with {@link io.ratiskv.spring.KvListener}. It is called through the proxies of its bean. */
final class ListenerMethod {
    private final Object bean;
    private final Method declared;
    private final Method invocable;

    /**
     * @param declared as the bean's own class has it
     * @throws KvSetupException if it is a Kotlin suspend function
     */
    ListenerMethod(Object bean, Method declared) {
        this.bean = bean;
        this.declared = declared;
        this.invocable = AopUtils.selectInvocableMethod(declared, bean.getClass());
        invocable.setAccessible(true);
        if (AopUtils.isCglibProxy(bean) && Modifier.isFinal(declared.getModifiers())) {
            throw refusal("is final, so it would run on the bean's proxy, whose fields are not set.", "Remove final.");
        }
        if (parameters().stream().map(MethodParameter::getParameterType).anyMatch(AsyncResults::isContinuation)) {
            throw refusal(
                    "is a Kotlin suspend function, which is not supported.",
                    "Use an ordinary function that calls runBlocking { ... }, or returns future { ... } or mono { ... }.");
        }
    }

    String name() {
        return declared.getDeclaringClass().getSimpleName() + "." + declared.getName();
    }

    /** With the annotations that they inherit from interfaces. */
    List<MethodParameter> parameters() {
        return List.of(new AnnotatedMethod(declared).getMethodParameters());
    }

    /** With the type variables of a generic base class resolved by the bean's class. */
    ResolvableType typeOf(MethodParameter parameter) {
        return ResolvableType.forMethodParameter(
                declared, parameter.getParameterIndex(), AopProxyUtils.ultimateTargetClass(bean));
    }

    /**
     * The type to which a body or value is decoded.
     *
     * @throws KvSetupException if the declaration does not determine it
     */
    Type payloadType(ResolvableType type) {
        return Payloads.concrete(type)
                .orElseThrow(() -> refusal(
                        "takes " + type + ", which does not name the type to decode.",
                        "Name a class with all its type arguments. For a generic listener, make the bean a subclass"
                                + " that binds them. For arbitrary JSON, take JsonNode or Map<String, Object>."));
    }

    MethodParameter result() {
        return new MethodParameter(declared, -1).withContainingClass(AopUtils.getTargetClass(bean));
    }

    /** Whether a proxy of the bean hands calls to another thread, for {@code @Async} or an annotation in its place. */
    boolean hasAsyncProxy() {
        for (Object layer = bean; layer instanceof Advised proxy; layer = AopProxyUtils.getSingletonTarget(layer)) {
            for (Advisor advisor : proxy.getAdvisors()) {
                if (advisor.getAdvice() instanceof AsyncExecutionInterceptor && applies(advisor)) {
                    return true;
                }
            }
        }
        return false;
    }

    private boolean applies(Advisor advisor) {
        return !(advisor instanceof PointcutAdvisor selective)
                || selective.getPointcut().getMethodMatcher().matches(declared, AopUtils.getTargetClass(bean));
    }

    boolean hasAsyncAnnotation() {
        return AnnotatedElementUtils.hasAnnotation(declared, Async.class)
                || AnnotatedElementUtils.hasAnnotation(declared.getDeclaringClass(), Async.class);
    }

    /** Calls the method. Throws what that has thrown, errors included, without a wrapper. */
    @Nullable
    Object call(Object... arguments) throws Exception {
        try {
            return invocable.invoke(bean, arguments);
        } catch (InvocationTargetException wrapper) {
            throw unwrapped(wrapper);
        }
    }

    /** As {@link #call}, and waits for the result if that is asynchronous. */
    @Nullable
    Object callAndAwait(Object... arguments) throws Exception {
        Object result = call(arguments);
        try {
            AsyncResults.await(result);
        } catch (ExecutionException wrapper) {
            throw unwrapped(wrapper);
        }
        return result;
    }

    private static Exception unwrapped(Exception wrapper) {
        if (wrapper.getCause() instanceof Error error) {
            throw error;
        }
        return wrapper.getCause() instanceof Exception exception ? exception : wrapper;
    }

    /** @param problem continues a sentence whose subject is the listener */
    KvSetupException refusal(String problem, String remedy) {
        return refusal(problem, remedy, null);
    }

    KvSetupException refusal(String problem, String remedy, @Nullable Throwable cause) {
        return new KvSetupException("@KvListener on " + name() + " " + problem, remedy, cause);
    }
}
