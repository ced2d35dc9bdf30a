package io.ratiskv.server.raft.workaround;

import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;

/**
 * Calls the methods of Ratis 3.3.0 that the guards need and that are not public. If one is missing, no member starts.
 *
 * <p>Test: {@code VoteGuardIT}.
 *
 * <p>Thread: any; except for {@link #pauseElections}, under the division's lock.
 */
final class RatisInternals {
    private static final String REASON = "ratis-kv";
    private static final Method ROLE = method("RaftServerImpl", "getRole");
    private static final Method STATE = method("RaftServerImpl", "getState");
    private static final Method START = method("RaftServerImpl", "startAsPeer", RaftPeerRole.class);
    private static final Method END_FIRST_ELECTION = method("RaftServerImpl", "setFirstElection", Object.class);
    private static final Method FOLLOW = method(
            "RaftServerImpl",
            "changeToFollower",
            long.class,
            boolean.class,
            boolean.class,
            Object.class,
            AtomicBoolean.class);
    private static final Method PAUSE = method("RoleInfo", "setLeaderElectionPause", boolean.class);
    private static final Method LAST_ENTRY = method("ServerState", "getLastEntry");
    private static final Method GRANT = method("ServerState", "grantVote", RaftPeerId.class);
    private static final Method PERSIST = method("ServerState", "persistMetadata");

    private final RaftServer.Division division;

    RatisInternals(RaftServer.Division division) {
        this.division = division;
    }

    /** Unlike the public request, this also works before the member runs. */
    void pauseElections(boolean paused) throws IOException {
        call(PAUSE, call(ROLE, division), paused);
    }

    /** Moves a member from STARTING to RUNNING, with an election timer. */
    void startAsFollower() throws IOException {
        call(START, division, RaftPeerRole.FOLLOWER);
    }

    void useRegularElectionTimeout() throws IOException {
        call(END_FIRST_ELECTION, division, REASON);
    }

    /** The entry by which Ratis compares logs; null if there is none. */
    @Nullable
    TermIndex lastEntry() throws IOException {
        return (TermIndex) call(LAST_ENTRY, call(STATE, division));
    }

    /** Makes the member a follower in a later term, and writes that term with its vote, as Ratis does. */
    void vote(RaftPeerId candidate, long term) throws IOException {
        boolean restartsTimer = division.getInfo().getLifeCycleState() == LifeCycle.State.RUNNING;
        call(FOLLOW, division, term, restartsTimer, false, REASON, new AtomicBoolean());
        Object state = call(STATE, division);
        call(GRANT, state, candidate);
        call(PERSIST, state);
    }

    private static @Nullable Object call(Method method, @Nullable Object target, Object... arguments)
            throws IOException {
        try {
            return method.invoke(target, arguments);
        } catch (IllegalAccessException | InvocationTargetException e) {
            throw new IOException("Ratis failed in " + method.getName() + ": " + e.getCause(), e);
        }
    }

    private static Method method(String type, String name, Class<?>... parameters) {
        try {
            Method method =
                    Class.forName("org.apache.ratis.server.impl." + type).getDeclaredMethod(name, parameters);
            method.setAccessible(true);
            return method;
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("this version of Ratis lacks " + type + "." + name, e);
        }
    }
}
