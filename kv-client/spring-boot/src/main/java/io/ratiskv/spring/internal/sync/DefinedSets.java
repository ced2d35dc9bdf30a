package io.ratiskv.spring.internal.sync;

import io.ratiskv.client.Message;
import io.ratiskv.spring.KvPositionException;
import io.ratiskv.spring.KvPositionException.Reason;
import io.ratiskv.spring.KvPositions;
import io.ratiskv.spring.KvSetupException;
import io.ratiskv.spring.internal.sync.PositionScope.Write;
import io.ratiskv.sync.CaptureSet;
import io.ratiskv.sync.FollowSet;
import io.ratiskv.sync.OutboxPositions;
import io.ratiskv.sync.Position;
import io.ratiskv.sync.PositionNotReachedException;
import io.ratiskv.sync.SyncException;
import io.ratiskv.sync.TableSync;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.sql.DataSource;

/** Takes and awaits the positions of the sets in {@code ratis-kv.sync.*}, whether or not their jobs run here. */
final class DefinedSets implements Sets {
    private final TableSync sync;
    private final Map<WatchedPool, List<CaptureSet>> captures = new LinkedHashMap<>();
    private final Map<String, FollowSet> followers = new LinkedHashMap<>();
    private final ThreadTransaction transaction;

    DefinedSets(TableSync sync, List<CaptureSet> captures, List<FollowSet> followers, ThreadTransaction transaction) {
        this.sync = sync;
        this.transaction = transaction;
        for (CaptureSet set : captures) {
            WatchedPool pool = watched(set.pool())
                    .orElseThrow(() -> new KvSetupException(
                            "The starter cannot see the writes to ratis-kv.sync.capture-sets." + set.name()
                                    + ", because its DataSource was created before the starter's post-processor.",
                            "Define it with a @Bean method, and inject an ObjectProvider into any"
                                    + " BeanFactoryPostProcessor or PriorityOrdered post-processor that depends on it.",
                            null));
            this.captures.computeIfAbsent(pool, any -> new ArrayList<>()).add(set);
        }
        followers.forEach(follower -> this.followers.put(follower.name(), follower));
    }

    @Override
    public PositionList positions(PositionScope scope) {
        return positions(scope, set -> true);
    }

    /** Returns what adds the thread's positions to the messages of an outbox in this pool's database. */
    UnaryOperator<Message> forOutbox(DataSource pool) {
        List<CaptureSet> own = captures.isEmpty()
                ? List.of()
                : watched(pool).map(captures::get).orElse(List.of());
        return message -> {
            PositionList known = positions(PositionScope.currentOrEmpty(), set -> !own.contains(set))
                    .add(message.headers().getOrDefault(KvPositions.HEADER, ""));
            String header = Stream.concat(Stream.of(known.text()), own.stream().map(OutboxPositions::placeholder))
                    .filter(item -> !item.isEmpty())
                    .collect(Collectors.joining(","));
            // Its listener would reject a header beyond the limits.
            new PositionList().add(header);
            return header.isEmpty() ? message : message.header(KvPositions.HEADER, header);
        };
    }

    @Override
    public void markWritten(PositionScope scope) {
        captures.keySet().forEach(pool -> scope.wrote(pool, Write.CERTAIN));
    }

    private PositionList positions(PositionScope scope, Predicate<CaptureSet> isNeeded) {
        List<CaptureSet> open = new ArrayList<>();
        try {
            assignWrites(scope);
            for (Map.Entry<WatchedPool, List<CaptureSet>> capture : captures.entrySet()) {
                List<CaptureSet> sets = capture.getValue();
                if (sets.stream().anyMatch(isNeeded) && !includeWrites(scope, capture.getKey(), sets)) {
                    open.addAll(sets);
                }
            }
        } catch (SQLException | SyncException e) {
            throw new KvPositionException(Reason.NOT_TAKEN, "a position cannot be taken: " + e.getMessage(), e);
        }
        PositionList positions = scope.positions.copy();
        open.forEach(set -> positions.addOpen(set.name()));
        return positions;
    }

    /**
     * Takes positions if the scope has written. Returns false if a transaction prevents that: its connection cannot take
     * one, and threads that wait for a second connection could exhaust the pool.
     */
    private boolean includeWrites(PositionScope scope, WatchedPool pool, List<CaptureSet> sets) throws SQLException {
        List<WatchedConnection> held = new ArrayList<>();
        for (WatchedConnection connection : scope.connections) {
            if (connection.isOpen() && reaches(connection.pool(), pool)) {
                held.add(connection);
            }
        }
        // A transaction that has no connection yet may belong to any database.
        if ((!held.isEmpty() || scope.connections.isEmpty()) && transaction.hasUnflushedEntities()) {
            return false;
        }
        Write write = scope.unpositioned.get(pool);
        if (write == null || held.stream().anyMatch(WatchedConnection::isInTransaction)) {
            return write != Write.CERTAIN;
        }
        // The user of another pool may lack the privileges.
        held.removeIf(connection -> !connection.pool().equals(pool));
        for (CaptureSet set : sets) {
            Position position = held.isEmpty()
                    ? sync.position(set)
                    : held.get(0).withAutoCommit(connection -> sync.position(connection, set));
            scope.positions.add(position.toString());
        }
        scope.unpositioned.remove(pool);
        return true;
    }

    /** Counts the scope's new writes for each capture whose database they may have reached. */
    private void assignWrites(PositionScope scope) throws SQLException {
        for (Map.Entry<WatchedPool, Write> write : scope.unassigned.entrySet()) {
            for (WatchedPool pool : captures.keySet()) {
                if (reaches(write.getKey(), pool)) {
                    scope.unpositioned.merge(pool, write.getValue(), Write::stronger);
                }
            }
        }
        scope.unassigned.clear();
    }

    /**
     * A capture often has a pool of its own, and the application may reach the same database through a proxy, so equal
     * names of the databases suffice. Between the pools of captures they do not, since those may be shards.
     */
    private boolean reaches(WatchedPool used, WatchedPool pool) throws SQLException {
        if (used.equals(pool)) {
            return true;
        }
        if (!pool.hasConnected()) {
            Objects.requireNonNull(captures.get(pool))
                    .get(0)
                    .pool()
                    .getConnection()
                    .close();
        }
        return captures.containsKey(used) ? used.hasUrlOf(pool) : used.hasDatabaseNameOf(pool);
    }

    @Override
    public void await(PositionScope scope, Duration timeout, List<String> names) {
        long start = System.nanoTime();
        for (FollowSet follower : select(names)) {
            PositionList positions = positions(scope, set -> set.name().equals(follower.source()));
            if (positions.isOpen(follower.source())) {
                throw new KvPositionException(
                        Reason.OPEN_TRANSACTION,
                        "the caller has no position for its writes to the set " + follower.source() + ", because it was"
                                + " in a transaction; call or send after the commit, or send through an outbox",
                        null);
            }
            for (String position : positions.of(follower.source())) {
                if (!position.equals(scope.reached.get(follower.name()))) {
                    await(follower, position, timeout.minusNanos(System.nanoTime() - start));
                    scope.reached.put(follower.name(), position);
                }
            }
        }
    }

    private List<FollowSet> select(List<String> names) {
        if (followers.isEmpty() || !followers.keySet().containsAll(names)) {
            throw new IllegalArgumentException(
                    "cannot wait for " + names + ", because ratis-kv.sync.follow-sets has " + followers.keySet());
        }
        return followers.values().stream()
                .filter(follower -> names.isEmpty() || names.contains(follower.name()))
                .toList();
    }

    private void await(FollowSet follower, String position, Duration timeLeft) {
        try {
            if (transaction.mayHideChanges(follower.pool())) {
                throw new IllegalStateException("cannot wait for the copy " + follower.name() + " inside a transaction"
                        + " whose snapshot may hide the result; put @KvReadYourWrites on the method that begins the"
                        + " transaction, or on its caller");
            }
            TableSync.await(follower, Position.parse(position), timeLeft.isNegative() ? Duration.ZERO : timeLeft);
        } catch (PositionNotReachedException e) {
            Reason reason = switch (e.reason()) {
                case TIMED_OUT -> Reason.TIMED_OUT;
                case BLOCKED -> Reason.BLOCKED;
                case OTHER_SOURCE -> Reason.OTHER_SOURCE;
            };
            throw new KvPositionException(reason, String.valueOf(e.getMessage()), e);
        } catch (SQLException e) {
            throw new KvPositionException(
                    Reason.UNAVAILABLE,
                    "the state of the copy " + follower.name() + " cannot be read: " + e.getMessage(),
                    e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new KvPositionException(
                    Reason.UNAVAILABLE, "the wait for the copy " + follower.name() + " was interrupted", e);
        }
    }

    private static Optional<WatchedPool> watched(DataSource pool) {
        try {
            return WatchedPool.of(pool);
        } catch (SQLException e) {
            throw new IllegalStateException("cannot determine what a DataSource wraps: " + pool, e);
        }
    }
}
