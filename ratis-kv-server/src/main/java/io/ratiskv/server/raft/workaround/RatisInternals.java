package io.ratiskv.server.raft.workaround;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.metrics.LeaderElectionMetrics;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorageImpl;
import org.apache.ratis.server.storage.RaftStorageMetadataFile;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.PeerProxyMap;
import org.apache.ratis.util.TimeDuration;
import org.apache.ratis.util.Timestamp;
import org.jspecify.annotations.Nullable;

/**
 * Uses the methods and fields of Ratis 3.3.1 that the guards need and that are not public. If one is missing, no member
 * starts.
 *
 * <p>Test: {@code VoteGuardIT}.
 *
 * <p>Thread: any; except for {@link #pauseElections}, {@link #useElectionTimeout}, {@link #useStorage},
 * {@link #forgetTransfer} and the peers, under the division's lock.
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
    private static final Method METRICS = method("RaftServerImpl", "getLeaderElectionMetrics");
    private static final Method STAND = method("RaftServerImpl", "changeToCandidate", boolean.class);
    private static final Field FIRST_ELECTION = field("server.impl.RaftServerImpl", "firstElectionSinceStartup");
    private static final Field ROLE_START = field("server.impl.RoleInfo", "transitionTime");
    private static final Field TERM_FILE_HOLDER = field("server.storage.RaftStorageImpl", "metaFile");
    private static final Field TERM_FILE = field("server.storage.RaftStorageImpl$MetaFile", "ref");
    private static final Field STORAGE_SUPPLIER = field("server.impl.ServerState", "raftStorage");
    private static final Field SUPPLIED = field("util.MemoizedBase", "value");
    private static final Field STAGING = field("server.impl.LeaderStateImpl", "stagingState");
    private static final Method FAIL_STAGING = method(
            "LeaderStateImpl$ConfigurationStagingState", "fail", type("server.impl.LeaderStateImpl$BootStrapProgress"));
    private static final Field TRANSFERS = field("server.impl.RaftServerImpl", "transferLeadership");
    private static final Field PENDING_TRANSFER = field("server.impl.TransferLeadership", "pending");
    private static final Field TRANSFER_REQUEST = field("server.impl.TransferLeadership$PendingRequest", "request");
    private static final Field PEERS = field("util.PeerProxyMap", "peers");
    private static final Field PEERS_LOCK = field("util.PeerProxyMap", "resetLock");
    private static final Field PEER = field("util.PeerProxyMap$PeerAndProxy", "peer");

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

    /**
     * Sets the election timeout until the member knows a leader, or becomes a follower again. Ratis reads only the
     * settings of its first election again each time.
     */
    void useElectionTimeout(TimeDuration min, TimeDuration max) {
        RaftProperties settings = division.getRaftServer().getProperties();
        RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMax(settings, max);
        RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMin(settings, min);
        ((AtomicBoolean) read(FIRST_ELECTION, division)).set(true);
    }

    /** Makes a follower a candidate that begins with a pre-vote, as its election timer does. */
    void expireElectionTimer() throws IOException {
        ((LeaderElectionMetrics) requireNonNull(call(METRICS, division))).onLeaderElectionTimeout();
        call(STAND, division, false);
    }

    /** Ratis does not check the majority of a leader that is new, so this one never grows old. */
    void disableQuorumCheck() throws IOException {
        Timestamp never = Timestamp.currentTime().addTimeMs(TimeUnit.DAYS.toMillis(36_500));
        reference(ROLE_START, call(ROLE, division)).set(never);
    }

    /** Before the division starts, which would open a storage itself. */
    void useStorage(RaftStorageImpl storage) throws IOException {
        try {
            SUPPLIED.set(read(STORAGE_SUPPLIER, call(STATE, division)), storage);
        } catch (IllegalAccessException e) {
            throw new LinkageError("cannot set " + SUPPLIED, e);
        }
    }

    static void replaceTermFile(RaftStorage storage, RaftStorageMetadataFile file) {
        reference(TERM_FILE, read(TERM_FILE_HOLDER, storage)).set(file);
    }

    /** Fails the change whose new members are catching up, if any, as Ratis does when one does not respond. */
    static void failStaging(LeaderState leader) throws IOException {
        Object staging = read(STAGING, leader);
        if (staging != null) {
            call(FAIL_STAGING, staging, FAIL_STAGING.getParameterTypes()[0].getEnumConstants()[0]);
        }
    }

    /** Makes Ratis forget this transfer of leadership, if it is the pending one. */
    void forgetTransfer(TransferLeadershipRequest request) {
        AtomicReference<Object> pending = reference(PENDING_TRANSFER, read(TRANSFERS, division));
        Object transfer = pending.get();
        if (transfer != null && request.equals(read(TRANSFER_REQUEST, transfer))) {
            pending.compareAndSet(transfer, null);
        }
    }

    /** The peer to whose address the connection for this id leads; null if there is none. */
    static @Nullable RaftPeer peer(PeerProxyMap<?> proxies, RaftPeerId id) {
        Object entry = ((Map<?, ?>) read(PEERS, proxies)).get(id);
        return entry == null ? null : (RaftPeer) read(PEER, entry);
    }

    /** Leaves the former connection open. */
    static void replacePeer(PeerProxyMap<?> proxies, RaftPeer peer) {
        synchronized (read(PEERS_LOCK, proxies)) {
            ((Map<?, ?>) read(PEERS, proxies)).remove(peer.getId());
            proxies.addRaftPeers(peer);
        }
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

    @SuppressWarnings("unchecked") // Callers store values of the field's own type.
    private static AtomicReference<Object> reference(Field field, @Nullable Object owner) {
        return (AtomicReference<Object>) read(field, owner);
    }

    private static Object read(Field field, @Nullable Object owner) {
        try {
            return field.get(owner);
        } catch (IllegalAccessException e) {
            throw new LinkageError("cannot read " + field, e);
        }
    }

    private static Class<?> type(String name) {
        try {
            return Class.forName("org.apache.ratis." + name);
        } catch (ClassNotFoundException e) {
            throw new LinkageError("this version of Ratis lacks " + name, e);
        }
    }

    private static Field field(String type, String name) {
        try {
            Field field = type(type).getDeclaredField(name);
            field.setAccessible(true);
            return field;
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("this version of Ratis lacks " + type + "." + name, e);
        }
    }

    private static Method method(String type, String name, Class<?>... parameters) {
        try {
            Method method = type("server.impl." + type).getDeclaredMethod(name, parameters);
            method.setAccessible(true);
            return method;
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("this version of Ratis lacks " + type + "." + name, e);
        }
    }
}
