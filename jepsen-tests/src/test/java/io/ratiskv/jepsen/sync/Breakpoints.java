package io.ratiskv.jepsen.sync;

import static io.ratiskv.jepsen.sync.Proxies.proxy;

import io.ratiskv.client.KvClient;
import io.ratiskv.client.Op;
import io.ratiskv.client.OutcomeUnknownException;
import io.ratiskv.client.Put;
import io.ratiskv.client.RequestId;
import io.ratiskv.client.Txn;
import io.ratiskv.client.TxnResult;
import io.ratiskv.jepsen.cluster.Poll;
import io.ratiskv.jepsen.sync.Proxies.Interceptor;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * Interrupts a job process at a step of a round, which it recognizes from the calls to the pool and the store.
 *
 * <p>The test requests a fault by creating a file in the directory that all job processes share. The first process that
 * reaches the step moves the file into its own directory. It then either fails the call, or waits until the test has
 * killed or paused it and deleted the file.
 */
final class Breakpoints {
    /** The file of the process that has taken the request. */
    static final String HIT = "hit";

    /** The file that a process creates when its interrupted thread uses the database again. */
    static final String CONTINUED = "continued";

    enum Step {
        AFTER_READ,
        AFTER_STORE_COMMIT,
        /** The database transaction has moved the bookmark, and holds its lock. */
        BEFORE_DELETE,
        BEFORE_DATABASE_COMMIT,
        AFTER_DATABASE_COMMIT,
        /** A second thread reads the next rows of an outbox's backlog, while the first continues its round. */
        DURING_READ_AHEAD,
        /** Like {@link #AFTER_READ}, for rows that were read during the previous round. */
        AFTER_READ_AHEAD;

        static final List<Step> WITHOUT_BACKLOG =
                Stream.of(values()).filter(step -> !step.needsBacklog()).toList();

        boolean needsBacklog() {
            return this == DURING_READ_AHEAD || this == AFTER_READ_AHEAD;
        }
    }

    enum Fault {
        /** SIGSTOP, and later SIGCONT. */
        PAUSE,
        /** The connection fails: before a commit its request is lost, and after a commit its response. */
        DISCONNECT,
        /** SIGKILL, and later a restart. */
        KILL
    }

    private final Path shared;
    private final Path own;
    private final AtomicReference<@Nullable Thread> interrupted = new AtomicReference<>();

    /** The thread that has last tried to commit a receipt. */
    private volatile @Nullable Thread committer;

    /** Whether the relay has read no rows itself since its latest commit of a receipt. */
    private volatile boolean usesEarlierRead;

    Breakpoints(Path shared, Path own) {
        this.shared = shared;
        this.own = own;
    }

    static Path request(Path shared, Step step, Fault fault) {
        return shared.resolve(fault + "-" + step);
    }

    KvClient wrap(KvClient db) {
        return proxy(KvClient.class, db, (method, argument, call) -> {
            if (!(argument instanceof Txn txn) || txn.success().stream().noneMatch(Breakpoints::isReceipt)) {
                return call.proceed();
            }
            committer = Thread.currentThread();
            if (usesEarlierRead) {
                reach(Step.AFTER_READ_AHEAD, db);
            }
            reach(Step.AFTER_READ, db);
            TxnResult result = (TxnResult) call.proceed();
            usesEarlierRead = result.succeeded();
            if (result.succeeded()) {
                reach(Step.AFTER_STORE_COMMIT, db);
            }
            return result;
        });
    }

    private static boolean isReceipt(Op op) {
        return op instanceof Put put && put.key().utf8().endsWith("/receipt");
    }

    DataSource wrap(DataSource pool) {
        return proxy(DataSource.class, pool, (method, argument, call) -> {
            if (interrupted.compareAndSet(Thread.currentThread(), null)) {
                Files.createFile(own.resolve(CONTINUED));
            }
            Object result = call.proceed();
            return result instanceof Connection connection ? wrap(connection) : result;
        });
    }

    private Connection wrap(Connection connection) {
        AtomicBoolean hasDeleted = new AtomicBoolean();
        Interceptor beforeDelete = (method, argument, call) -> {
            if (argument instanceof String sql && sql.contains("DELETE ") && !hasDeleted.getAndSet(true)) {
                reach(Step.BEFORE_DELETE, connection);
            }
            return call.proceed();
        };
        return proxy(Connection.class, connection, (method, argument, call) -> {
            if (argument instanceof String sql && sql.contains(" message_group, ") && sql.contains(" LIMIT ")) {
                beforeRead(sql.contains(" OFFSET "), connection);
            }
            if (method.equals("createStatement")) {
                return proxy(Statement.class, call.proceed(), beforeDelete);
            }
            if (!method.equals("commit") || !hasDeleted.get()) {
                return beforeDelete.intercept(method, argument, call);
            }
            reach(Step.BEFORE_DATABASE_COMMIT, connection);
            call.proceed();
            reach(Step.AFTER_DATABASE_COMMIT, connection);
            return null;
        });
    }

    private void beforeRead(boolean isAhead, Connection connection) throws IOException, SQLException {
        if (!isAhead) {
            usesEarlierRead = false;
            return;
        }
        try {
            reach(Step.DURING_READ_AHEAD, connection);
        } finally {
            // A thread that reads ahead ends with its read.
            interrupted.compareAndSet(Thread.currentThread(), committer);
        }
    }

    private void reach(Step step, KvClient db) throws IOException {
        if (disconnectsAt(step)) {
            throw new OutcomeUnknownException(
                    "injected at " + step, new RequestId(db.identity(), 0, 0, 0), List.of(), null);
        }
    }

    private void reach(Step step, Connection connection) throws IOException, SQLException {
        if (disconnectsAt(step)) {
            connection.abort(Runnable::run);
            throw new SQLException("injected at " + step, "08006");
        }
    }

    private boolean disconnectsAt(Step step) throws IOException {
        if (takes(step, Fault.PAUSE) || takes(step, Fault.KILL)) {
            Poll.until(
                    "the test to send its signal",
                    Duration.ofHours(1),
                    () -> Optional.of(own.resolve(HIT)).filter(Files::notExists));
            return false;
        }
        return takes(step, Fault.DISCONNECT);
    }

    private boolean takes(Step step, Fault fault) throws IOException {
        try {
            Files.move(request(shared, step, fault), own.resolve(HIT), StandardCopyOption.ATOMIC_MOVE);
        } catch (NoSuchFileException notRequested) {
            return false;
        }
        interrupted.set(Thread.currentThread());
        return true;
    }
}
