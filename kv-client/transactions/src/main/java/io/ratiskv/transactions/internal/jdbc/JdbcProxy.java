package io.ratiskv.transactions.internal.jdbc;

import io.ratiskv.transactions.internal.sql.SqlCommand;
import java.io.InputStream;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.sql.Array;
import java.sql.Blob;
import java.sql.CallableStatement;
import java.sql.Clob;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.sql.Types;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Wraps the objects from which JDBC leads back to a connection: statements, result sets, metadata and arrays. Every
 * such path ends at the wrapped connection, and every call that executes SQL passes through it.
 */
public final class JdbcProxy implements InvocationHandler {
    private static final Object[] NO_ARGUMENTS = {};

    /** The most specific first. */
    private static final List<Class<?>> WRAPPED_TYPES = List.of(
            CallableStatement.class,
            PreparedStatement.class,
            Statement.class,
            ResultSet.class,
            DatabaseMetaData.class,
            Array.class);

    private static final ClassValue<Class<?>[]> PUBLIC_INTERFACES = new ClassValue<>() {
        @Override
        protected Class<?>[] computeValue(Class<?> type) {
            Set<Class<?>> all = new LinkedHashSet<>();
            for (Class<?> current = type; current != null; current = current.getSuperclass()) {
                for (Class<?> implemented : current.getInterfaces()) {
                    if (Modifier.isPublic(implemented.getModifiers())) {
                        all.add(implemented);
                    } else {
                        all.addAll(List.of(get(implemented)));
                    }
                }
            }
            return all.toArray(new Class<?>[0]);
        }
    };

    /** A call of the driver. */
    @FunctionalInterface
    public interface Call {
        @Nullable
        Object call() throws Throwable;
    }

    /** The wrapped connection that the objects belong to. */
    public interface Owner {
        Connection proxy();

        /** Classifies SQL; called only by the supplier that {@link #execute} receives. */
        List<SqlCommand> commands(String sql);

        /**
         * Makes a call that executes SQL.
         *
         * @param statement null if another kind of object executes it
         */
        @Nullable
        Object execute(@Nullable Statement statement, Supplier<List<SqlCommand>> commands, Call call) throws Throwable;

        /** Any other call has failed. It may have involved the server, as fetching rows does. */
        void failed();

        /** Whether the application may have the driver's own objects: arrays, and the results of {@code unwrap}. */
        boolean exposesDriver();
    }

    private final Owner owner;
    private final Object target;
    /** The wrapped statement that produced this result set. */
    private final @Nullable Object statement;
    /** The SQL of a prepared statement. */
    private final @Nullable String sql;

    private final List<String> batch = new ArrayList<>();

    private JdbcProxy(Owner owner, Object target, @Nullable Object statement, @Nullable String sql) {
        this.owner = owner;
        this.target = target;
        this.statement = statement;
        this.sql = sql;
    }

    /** Calls a method of the driver's connection, and wraps the result. */
    public static @Nullable Object callConnection(Owner owner, Object target, Method method, Object[] args)
            throws Throwable {
        String sql = method.getName().startsWith("prepare") && args.length > 0 && args[0] instanceof String text
                ? text
                : null;
        return wrap(owner, call(target, method, args), null, sql);
    }

    private static @Nullable Object wrap(
            Owner owner, @Nullable Object result, @Nullable Object statement, @Nullable String sql) {
        if (result instanceof Connection) {
            return owner.proxy();
        }
        if (result == null || (result instanceof Array && owner.exposesDriver())) {
            return result;
        }
        for (Class<?> type : WRAPPED_TYPES) {
            if (type.isInstance(result)) {
                return like(result, new JdbcProxy(owner, result, statement, sql));
            }
        }
        return result;
    }

    /** Returns a proxy with the public interfaces of the object, so that casts to the driver's interfaces work. */
    public static Object like(Object target, InvocationHandler handler) {
        return Proxy.newProxyInstance(
                target.getClass().getClassLoader(), PUBLIC_INTERFACES.get(target.getClass()), handler);
    }

    public static Object[] arguments(Object @Nullable [] given) {
        return given == null ? NO_ARGUMENTS : given;
    }

    /** Calls the driver, and passes it its own objects instead of their wrappers. */
    static @Nullable Object call(Object target, Method method, Object[] args) throws Throwable {
        for (int i = 0; i < args.length; i++) {
            if (args[i] instanceof Proxy && Proxy.getInvocationHandler(args[i]) instanceof JdbcProxy wrapper) {
                args[i] = wrapper.target;
            }
        }
        try {
            return method.invoke(target, args);
        } catch (InvocationTargetException e) {
            throw e.getCause() == null ? e : e.getCause();
        }
    }

    /** A class cannot be wrapped, and its instance would lead to a connection that commits on its own. */
    public static void checkInterface(Class<?> type) throws SQLException {
        if (!type.isInterface()) {
            throw new SQLException("the class " + type.getName() + " cannot be unwrapped inside a distributed"
                    + " transaction: unwrap one of the driver's interfaces, such as PGConnection");
        }
    }

    @Override
    public @Nullable Object invoke(Object self, Method method, Object @Nullable [] given) throws Throwable {
        return invoke(self, target, method, arguments(given));
    }

    /** @param receiver the target, or what it has unwrapped */
    @SuppressWarnings("ReferenceEquality") // Identity is meant.
    private @Nullable Object invoke(Object self, Object receiver, Method method, Object[] args) throws Throwable {
        Call call = () -> call(receiver, method, args);
        return switch (method.getName()) {
            case "hashCode" -> System.identityHashCode(self);
            case "equals" -> self == args[0];
            case "unwrap" -> ((Class<?>) args[0]).isInstance(self) ? self : unwrap((Class<?>) args[0], call);
            case "getStatement" -> statement == null ? wrap(owner, call.call(), null, null) : statement;
            default -> {
                Object result = forward(method, args, call);
                yield wrap(owner, result, target instanceof Statement ? self : null, null);
            }
        };
    }

    private @Nullable Object unwrap(Class<?> type, Call call) throws Throwable {
        Object driver = call.call();
        if (driver == null || owner.exposesDriver()) {
            return driver;
        }
        checkInterface(type);
        return like(driver, (self, method, args) -> invoke(self, driver, method, arguments(args)));
    }

    private @Nullable Object forward(Method method, Object[] args, Call call) throws Throwable {
        String name = method.getName();
        if (target instanceof Statement executing && name.startsWith("execute")) {
            try {
                Object result = owner.execute(executing, () -> commands(name, args), checked(texts(args), call));
                return result == null ? nothing(method.getReturnType()) : result;
            } finally {
                if (name.endsWith("Batch")) {
                    batch.clear();
                }
            }
        }
        if (writes(name, args)) {
            return owner.execute(null, () -> List.of(SqlCommand.WRITE), checked(List.of("UPDATE"), call));
        }
        if (readsCatalog(method)) {
            return owner.execute(null, List::of, call);
        }
        Object result;
        try {
            result = call.call();
        } catch (SQLException e) {
            owner.failed();
            throw e;
        }
        if (target instanceof Statement) {
            recordBatch(name, args);
        }
        return result;
    }

    private static Call checked(List<String> texts, Call call) {
        return () -> {
            UnjoinedRequest.check(texts);
            return call.call();
        };
    }

    private List<String> texts(Object[] args) {
        String text = args.length > 0 && args[0] instanceof String given ? given : sql;
        return text == null ? batch : List.of(text);
    }

    /** The result of a statement that has returned no rows and changed none. */
    private static @Nullable Object nothing(Class<?> type) {
        return Map.<Class<?>, Object>of(boolean.class, false, int.class, 0, long.class, 0L)
                .get(type);
    }

    private static boolean writes(String method, Object[] args) {
        return switch (method) {
            // The driver stores a large object as soon as it is bound.
            case "insertRow", "updateRow", "deleteRow", "setBlob", "setClob" -> true;
            case "setObject" ->
                args[1] instanceof Blob
                        || args[1] instanceof Clob
                        || (args[1] instanceof InputStream && args.length > 2 && args[2].equals(Types.BLOB));
            default -> false;
        };
    }

    private boolean readsCatalog(Method method) {
        return target instanceof DatabaseMetaData
                ? method.getReturnType() == ResultSet.class
                : target instanceof PreparedStatement && method.getName().endsWith("MetaData");
    }

    private void recordBatch(String method, Object[] args) {
        if (method.equals("addBatch") && args.length == 1) {
            batch.add((String) args[0]);
        } else if (method.equals("clearBatch")) {
            batch.clear();
        }
    }

    private List<SqlCommand> commands(String method, Object[] args) {
        if (args.length > 0 && args[0] instanceof String text) {
            return owner.commands(text);
        }
        if (sql != null) {
            return owner.commands(sql);
        }
        if (!method.endsWith("Batch")) {
            return List.of(SqlCommand.QUERY);
        }
        return batch.stream().flatMap(text -> owner.commands(text).stream()).toList();
    }
}
