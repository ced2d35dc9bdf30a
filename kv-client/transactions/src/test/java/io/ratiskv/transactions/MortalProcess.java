package io.ratiskv.transactions;

import io.ratiskv.client.Kv;
import io.ratiskv.client.KvClient;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import javax.sql.DataSource;

/**
 * A process that can be stopped between any two steps that others notice: each request that it sends to the store, and
 * each prepare, finish and plain commit of a branch. Something else happens then, or it dies: afterwards nothing of it
 * does anything any more.
 */
final class MortalProcess {
    private static final Pattern ENDS_A_BRANCH = Pattern.compile("PREPARE|; COMMIT$|XA COMMIT|XA ROLLBACK");

    private final List<Connection> sessions = new ArrayList<>();
    private int stepsLeft = -1;
    private Event event = () -> {};
    private boolean dead;

    /** Thrown out of whatever it is doing; no product code catches it. */
    static final class Killed extends Error {
        private static final long serialVersionUID = 1;

        Killed() {
            super("killed", null, false, false);
        }
    }

    /**
     * What happens while the process is stopped. If it throws an exception, the process receives that instead of a
     * response.
     */
    interface Event {
        void happen() throws Exception;
    }

    /**
     * Makes the process crash before the step with this number, where 0 is the next one. A request is one step, and its
     * response is the next.
     */
    void dieBefore(int step) {
        before(step, () -> {
            synchronized (this) {
                dead = true;
            }
            throw new Killed();
        });
    }

    /** The event happens before the step with this number. */
    synchronized void before(int step, Event then) {
        stepsLeft = step;
        event = then;
    }

    private void step() throws Exception {
        Event now;
        synchronized (this) {
            if (stepsLeft-- != 0) {
                return;
            }
            now = event;
        }
        now.happen();
    }

    private synchronized void checkAlive() {
        if (dead) {
            throw new Killed();
        }
    }

    /** To be called once it is dead: the database rolls back what was not prepared. */
    void closeSessions() throws SQLException {
        List<Connection> all;
        synchronized (this) {
            all = List.copyOf(sessions);
        }
        for (Connection session : all) {
            // Unlike close(), this sends no statement.
            session.abort(Runnable::run);
        }
    }

    KvClient client(KvClient real) {
        return proxy(KvClient.class, real);
    }

    DataSource pool(DataSource real) {
        return proxy(DataSource.class, real);
    }

    private <T> T proxy(Class<T> type, T target) {
        return type.cast(Proxy.newProxyInstance(
                MortalProcess.class.getClassLoader(),
                new Class<?>[] {type},
                (self, method, args) -> call(target, method, args)));
    }

    private Object call(Object target, Method method, Object[] args) throws Throwable {
        if (method.getDeclaringClass() == Object.class) {
            return method.invoke(target, args);
        }
        checkAlive();
        boolean isStep = isStep(method, args);
        if (isStep) {
            step();
        }
        Object result;
        try {
            result = method.invoke(target, args);
        } catch (InvocationTargetException e) {
            throw e.getCause();
        }
        if (isStep) {
            step();
        }
        return wrapped(method, result);
    }

    private Object wrapped(Method method, Object result) {
        if (result instanceof Connection session) {
            synchronized (this) {
                sessions.add(session);
            }
            return proxy(Connection.class, session);
        }
        if (method.getReturnType() == Statement.class) {
            return proxy(Statement.class, (Statement) result);
        }
        return method.getReturnType() == Kv.class ? proxy(Kv.class, (Kv) result) : result;
    }

    private static boolean isStep(Method method, Object[] args) {
        return method.getName().equals("txn")
                || (method.getName().startsWith("execute")
                        && args != null
                        && ENDS_A_BRANCH.matcher(args[0].toString()).find());
    }
}
