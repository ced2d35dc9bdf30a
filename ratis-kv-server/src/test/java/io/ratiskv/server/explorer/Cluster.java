package io.ratiskv.server.explorer;

import static io.ratiskv.testing.Timeouts.TIMEOUT;

import io.ratiskv.server.consensus.MemberId;
import io.ratiskv.server.membership.GroupMember;
import io.ratiskv.server.raft.disk.MemberAddresses;
import io.ratiskv.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The members of one round. Starts and stops them, samples each continuously, and writes to each that believes it leads.
 *
 * <p>Thread: the round's; members can be looked up on any. Each member has its own threads for samples and writes, so
 * that a stalled member does not hide the others.
 */
final class Cluster implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Cluster.class);
    private static final int POLL_MILLIS = 10;
    private static final int SAMPLE_TERM_MILLIS = 20;
    private static final int SAMPLE_DIVISION_MILLIS = 50;
    private static final int WRITE_MILLIS = 40;
    private static final int WRITES_IN_FLIGHT_MAX = 8;
    private static final int VALUE_BYTES_MAX = 400;

    private final Path root;
    private final Settings settings;
    private final Environment environment;
    private final List<GroupMember> founders = new ArrayList<>();
    private final Map<String, Running> running = new ConcurrentSkipListMap<>();
    private final Map<String, GroupMember> crashed = new TreeMap<>();
    private final Set<String> abandoned = new HashSet<>();
    private final ExecutorService background = Executors.newCachedThreadPool(Cluster::daemon);
    private final AtomicLong keys = new AtomicLong();
    private int membersCreated;
    private volatile boolean writing = true;

    private record Running(Member member, ScheduledExecutorService tasks) {}

    /** Something done to a member that may wait for its locks or its disk. */
    interface Action {
        void run() throws Exception;
    }

    Cluster(Path root, Settings settings, Environment environment) {
        this.root = root;
        this.settings = settings;
        this.environment = environment;
        while (founders.size() < settings.founders()) {
            founders.add(newAddress());
        }
    }

    void startFounders() {
        founders.forEach(this::start);
    }

    /** Starts a member that waits to be added. */
    GroupMember startNewMember() {
        GroupMember address = newAddress();
        start(address);
        return address;
    }

    /** The running members, by name. */
    List<Member> members() {
        return running.values().stream()
                .map(Running::member)
                .filter(member -> member.status() == Member.Status.RUNNING)
                .toList();
    }

    Optional<Member> member(String name) {
        return members().stream().filter(member -> member.name().equals(name)).findFirst();
    }

    /** The ready leader with the highest term. */
    Optional<Member> leader() {
        return members().stream().filter(Member::leads).max(Comparator.comparingLong(Member::term));
    }

    /** Stops these members together and starts them again, except those that are removed or abandoned. */
    void restart(List<String> names) throws InterruptedException {
        for (Member stopped : stop(names)) {
            if (stopped.status() != Member.Status.REMOVED && !abandoned.contains(stopped.name())) {
                environment.counts().add("restarts");
                start(stopped.address());
            }
        }
    }

    /** Cuts these members off and stops them, until {@link #revive}. Unlike a killed process, they finish their writes. */
    void crash(List<String> names) throws InterruptedException {
        names.forEach(environment.network()::disconnect);
        names.forEach(environment.disks()::release);
        for (Member stopped : stop(names)) {
            environment.schedule().note(stopped.name() + " has crashed");
            if (stopped.status() != Member.Status.REMOVED) {
                crashed.put(stopped.name(), stopped.address());
            }
        }
    }

    /** Starts a member with its disk, if it has crashed. */
    void revive(String name) {
        GroupMember address = crashed.remove(name);
        if (address != null) {
            environment.schedule().note(name + " returns");
            start(address);
        }
    }

    /** From now on, this member stays down if it halts. */
    void abandon(String name) {
        abandoned.add(name);
    }

    CompletableFuture<?> write(Member member) {
        long key = keys.incrementAndGet();
        return member.write("key-" + key, (int) (key * 37 % VALUE_BYTES_MAX));
    }

    void writeContinuously(boolean enabled) {
        writing = enabled;
    }

    /** Runs an action in the background. Under faults it may fail, which is recorded in the schedule. */
    Future<?> attempt(String description, Action action) {
        environment.schedule().note(description);
        return background.submit(() -> {
            try {
                action.run();
            } catch (Exception e) {
                LOG.info("Failed: {}", description, e);
                environment.schedule().note("  failed: " + description);
            }
        });
    }

    /**
     * Waits for a condition, and meanwhile restarts halted members as a supervisor would.
     *
     * @return whether the condition held in time
     * @throws Violation as soon as there is one
     */
    boolean await(long millis, BooleanSupplier condition) throws InterruptedException {
        long start = System.nanoTime();
        while (true) {
            environment.invariants().check();
            restart(running.values().stream()
                    .map(Running::member)
                    .filter(member -> member.status() != Member.Status.RUNNING)
                    .map(Member::name)
                    .toList());
            if (condition.getAsBoolean()) {
                return true;
            } else if (System.nanoTime() - start >= TimeUnit.MILLISECONDS.toNanos(millis)) {
                return false;
            }
            Thread.sleep(POLL_MILLIS);
        }
    }

    @Override
    public void close() throws InterruptedException {
        environment.heal();
        try {
            stop(List.copyOf(running.keySet()));
        } finally {
            background.shutdownNow();
        }
    }

    private GroupMember newAddress() {
        return new GroupMember(MemberId.drawn("n" + ++membersCreated), "127.0.0.1:" + FreePorts.free(), "127.0.0.1:1");
    }

    private void start(GroupMember address) {
        String name = address.name();
        List<MemberAddresses> group = founders.stream()
                .filter(founder -> founders.contains(address))
                .map(founder ->
                        new MemberAddresses(founder.id().raftId(), founder.raftAddress(), founder.clientAddress()))
                .toList();
        int port = Integer.parseInt(address.raftAddress().split(":")[1]);
        if (environment.raftIds().add(address.id().raftId())) {
            environment.schedule().note("start " + address.id().raftId());
        }
        environment.disks().repair(name);
        environment.network().connect(name);
        Member member;
        try {
            member = new Member(
                    address, settings.config(address.id().raftId(), port, group), root.resolve(name), environment);
        } catch (IOException | RuntimeException e) {
            throw (Violation)
                    new Violation(Invariant.MEMBERS_KEEP_RUNNING, name + " does not start: " + e).initCause(e);
        }
        ScheduledExecutorService tasks = Executors.newScheduledThreadPool(4, Cluster::daemon);
        Running started = new Running(member, tasks);
        running.put(name, started);
        Semaphore inFlight = new Semaphore(WRITES_IN_FLIGHT_MAX);
        repeat(started, SAMPLE_TERM_MILLIS, member::sampleTermFile);
        repeat(started, SAMPLE_DIVISION_MILLIS, member::sampleDivision);
        if (settings.failover()) {
            repeat(started, Failover.TICK_MILLIS, new Failover(member.ratis(), this, background)::tick);
        }
        repeat(started, WRITE_MILLIS, () -> {
            if (writing && member.leads() && inFlight.tryAcquire()) {
                write(member).whenComplete((done, failure) -> inFlight.release());
            }
        });
    }

    private void repeat(Running target, long millis, Action action) {
        Member member = target.member();
        Runnable task = () -> {
            try {
                if (member.status() == Member.Status.RUNNING) {
                    action.run();
                }
            } catch (Exception e) {
                if (member.ratis().stopped()) {
                    LOG.debug("{} has closed its log", member.name(), e);
                } else {
                    LOG.error("{} cannot be observed", member.name(), e);
                    environment.invariants().violated(Invariant.MEMBERS_KEEP_RUNNING, member.name() + " throws " + e);
                }
            }
        };
        target.tasks().scheduleWithFixedDelay(task, 0, millis, TimeUnit.MILLISECONDS);
    }

    private List<Member> stop(List<String> names) throws InterruptedException {
        Map<String, Future<Member>> stopping = new TreeMap<>();
        for (String name : names) {
            Running target = running.remove(name);
            if (target != null) {
                if (abandoned.contains(name)) {
                    environment.disks().release(name);
                }
                stopping.put(name, background.submit(() -> stop(target)));
            }
        }
        List<Member> stopped = new ArrayList<>();
        for (Map.Entry<String, Future<Member>> stop : stopping.entrySet()) {
            try {
                stopped.add(stop.getValue().get(TIMEOUT.toSeconds(), TimeUnit.SECONDS));
            } catch (ExecutionException | TimeoutException e) {
                throw (Violation) new Violation(Invariant.MEMBERS_KEEP_RUNNING, stop.getKey() + " does not stop: " + e)
                        .initCause(e);
            }
        }
        return stopped;
    }

    private static Member stop(Running target) throws IOException, InterruptedException, TimeoutException {
        target.tasks().shutdown(); // An interrupt would close the files of the log.
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (!target.tasks().awaitTermination(100, TimeUnit.MILLISECONDS)) {
            if (System.nanoTime() - deadline > 0) {
                throw new TimeoutException("its locks are never released");
            }
            target.member().endRemovedLeader();
        }
        target.member().stop();
        return target.member();
    }

    private static Thread daemon(Runnable task) {
        Thread thread = new Thread(task, "explorer");
        thread.setDaemon(true);
        return thread;
    }
}
