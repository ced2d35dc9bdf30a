package io.ratiskv.jepsen.money;

import io.ratiskv.client.Compare;
import io.ratiskv.client.Kv;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Op;
import io.ratiskv.client.Put;
import io.ratiskv.client.Txn;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.CallableStatement;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.Statement;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * Wraps a service's database and store. It notifies {@link NamedStep} before a statement or commit is sent and after
 * its response arrives, and applies the {@link Sabotage}.
 */
final class Observed {
    private static final String PROCESSES = "tx/c/";
    private static final String DECISIONS = "tx/d/";

    /** Part of the query for the row of a branch that has committed. */
    private static final String HAS_COMMITTED = " AND state = 'DONE'";

    private static final Pattern WRITE = Pattern.compile("INSERT|UPDATE");
    private static final Pattern PREPARE = Pattern.compile("PREPARE TRANSACTION|XA PREPARE");
    private static final Pattern COMMIT_PREPARED = Pattern.compile("COMMIT PREPARED|XA COMMIT(?!.*ONE PHASE)");

    private Observed() {}

    static DataSource pool(DataSource pool, String place) {
        return proxy(DataSource.class, (method, args) -> {
            Object result = call(pool, method, args);
            return result instanceof Connection connection ? connection(connection, place) : result;
        });
    }

    private static Connection connection(Connection connection, String place) {
        // The service's transactions start with a prepared write. The library's own short transactions are not steps.
        AtomicBoolean isUsedByService = new AtomicBoolean();
        return proxy(Connection.class, (method, args) -> {
            if (method.getName().equals("prepareStatement")
                    && WRITE.matcher(args[0].toString()).lookingAt()) {
                isUsedByService.set(true);
            }
            if (method.getName().equals("commit") && isUsedByService.get()) {
                return around("local-commit", place, () -> call(connection, method, args));
            }
            Object result = call(connection, method, args);
            return result instanceof Statement made
                            && !(made instanceof PreparedStatement)
                            && !(made instanceof CallableStatement)
                    ? statement(made, place)
                    : result;
        });
    }

    private static Statement statement(Statement statement, String place) {
        return proxy(Statement.class, (method, args) -> {
            String sql = args.length > 0 && args[0] instanceof String text ? text : "";
            if (Sabotage.ERRORS_BELIEVED.here() && sql.contains(HAS_COMMITTED)) {
                args[0] = sql.replace(HAS_COMMITTED, " AND false");
            }
            if (PREPARE.matcher(sql).find()) {
                return around("prepare", place, () -> call(statement, method, args));
            }
            if (COMMIT_PREPARED.matcher(sql).lookingAt()) {
                return around("commit-prepared", place, () -> call(statement, method, args));
            }
            return call(statement, method, args);
        });
    }

    static KvClient store(KvClient store) {
        return proxy(KvClient.class, (method, args) -> onStore(store, method, args));
    }

    private static @Nullable Object onStore(Object store, Method method, Object[] args) throws Throwable {
        if (args.length == 1 && args[0] instanceof Txn txn && decides(txn)) {
            Object[] sent = {Sabotage.FENCE_IGNORED.here() ? withoutFence(txn) : txn};
            return around("decision", Transfer.STORE, () -> call(store, method, sent));
        }
        Object result = call(store, method, args);
        return result instanceof Kv view && method.getName().startsWith("with")
                ? proxy(Kv.class, (next, given) -> onStore(view, next, given))
                : result;
    }

    /** Whether it commits a transaction that this process has begun. */
    private static boolean decides(Txn txn) {
        return txn.compares().stream()
                        .anyMatch(compare -> compare.keys().start().utf8().startsWith(PROCESSES))
                && txn.success().stream().anyMatch(Observed::isDecision);
    }

    private static boolean isDecision(Op op) {
        return op instanceof Put put && put.key().utf8().startsWith(DECISIONS);
    }

    private static Txn withoutFence(Txn txn) {
        return Txn.when(txn.compares().stream()
                        .filter(compare -> !compare.keys().start().utf8().startsWith(PROCESSES))
                        .toArray(Compare[]::new))
                .then(txn.success().toArray(Op[]::new))
                .otherwise(txn.failure().toArray(Op[]::new));
    }

    private interface Action {
        @Nullable
        Object run() throws Throwable;
    }

    private interface Handler {
        @Nullable
        Object handle(Method method, Object[] args) throws Throwable;
    }

    private static @Nullable Object around(String step, String place, Action action) throws Throwable {
        NamedStep.reached("before-" + step, place);
        Object result = action.run();
        NamedStep.reached("after-" + step, place);
        return result;
    }

    private static <T> T proxy(Class<T> type, Handler handler) {
        return type.cast(Proxy.newProxyInstance(
                Observed.class.getClassLoader(),
                new Class<?>[] {type},
                (self, method, args) -> handler.handle(method, args == null ? new Object[0] : args)));
    }

    private static @Nullable Object call(Object target, Method method, Object[] args) throws Throwable {
        try {
            return method.invoke(target, args);
        } catch (InvocationTargetException e) {
            throw e.getTargetException();
        }
    }
}
