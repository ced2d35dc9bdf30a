package io.ratiskv.sync;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.Statement;
import javax.sql.DataSource;
import org.junit.jupiter.api.function.ThrowingConsumer;

/** Lets a test observe the calls of a job, or act between them. */
final class Proxies {
    static final String BORROW = "borrow";

    private Proxies() {}

    static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    static Object invoke(Object target, Method method, Object[] arguments) throws Throwable {
        try {
            return method.invoke(target, arguments);
        } catch (InvocationTargetException e) {
            throw e.getTargetException();
        }
    }

    /** @param before receives {@link #BORROW} before a connection is borrowed, and each statement before it runs */
    static DataSource observed(DataSource pool, ThrowingConsumer<String> before) {
        return proxy(DataSource.class, (self, method, arguments) -> {
            if (!method.getName().equals("getConnection")) {
                return invoke(pool, method, arguments);
            }
            before.accept(BORROW);
            return observed(Connection.class, pool.getConnection(), before);
        });
    }

    private static <T> T observed(Class<T> type, T target, ThrowingConsumer<String> before) {
        return proxy(type, (self, method, arguments) -> {
            if (method.getName().matches("prepareStatement|execute") && arguments != null) {
                before.accept((String) arguments[0]);
            }
            Object result = invoke(target, method, arguments);
            return method.getName().equals("createStatement")
                    ? observed(Statement.class, (Statement) result, before)
                    : result;
        });
    }
}
