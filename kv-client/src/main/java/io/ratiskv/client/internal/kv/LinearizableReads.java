package io.ratiskv.client.internal.kv;

import io.ratiskv.client.AsyncKv;
import io.ratiskv.client.Consistency;
import io.ratiskv.client.Kv;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Range;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Gives a library a client whose reads are linearizable, whatever default the application has chosen. Unlike
 * {@link Kv#withConsistency}, the result is a whole client, and its calls pass through the application's wrappers.
 */
public final class LinearizableReads implements InvocationHandler {
    /** The default methods that read without taking a {@link Range}. They run on the proxy, which then sees one. */
    private static final Set<String> SHORTHANDS = Set.of("get", "getAll", "view");

    private final Object target;

    private LinearizableReads(Object target) {
        this.target = target;
    }

    public static KvClient of(KvClient client) {
        return wrap(KvClient.class, client);
    }

    public static Kv of(Kv kv) {
        return wrap(Kv.class, kv);
    }

    private static <T> T wrap(Class<T> type, Object target) {
        if (target instanceof BlockingKv own && own.options.consistency().equals(Consistency.LINEARIZABLE)) {
            return type.cast(target);
        }
        return type.cast(
                Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, new LinearizableReads(target)));
    }

    @Override
    public @Nullable Object invoke(Object proxy, Method method, Object @Nullable [] arguments) throws Throwable {
        if (SHORTHANDS.contains(method.getName())) {
            return InvocationHandler.invokeDefault(proxy, method, arguments);
        }
        if (arguments != null) {
            arguments[0] = linearizable(arguments[0]);
        }
        try {
            Object result = method.invoke(target, arguments);
            Class<?> type = method.getReturnType();
            boolean isView = type == Kv.class || AsyncKv.class.isAssignableFrom(type);
            return isView && result != null ? wrap(type, result) : result;
        } catch (InvocationTargetException e) {
            throw e.getTargetException();
        }
    }

    private static Object linearizable(Object argument) {
        if (argument instanceof List<?> ranges) {
            return ranges.stream().map(LinearizableReads::linearizable).toList();
        }
        return argument instanceof Range range ? range.consistency(Consistency.LINEARIZABLE) : argument;
    }
}
