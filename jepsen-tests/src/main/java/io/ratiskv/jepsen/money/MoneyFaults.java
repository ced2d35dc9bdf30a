package io.ratiskv.jepsen.money;

import static java.util.Objects.requireNonNull;

import io.ratiskv.jepsen.cluster.LocalCluster;
import io.ratiskv.jepsen.cluster.Member;
import io.ratiskv.jepsen.money.MoneyRun.Databases;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Injects rounds of {@linkplain PlannedFault faults}, one fault at a time, and counts them. Used by one thread. */
final class MoneyFaults {
    private static final long HANG_POLL_MILLIS = 250;

    private final Databases layout;
    private final LocalCluster cluster;
    private final Map<String, MoneyDatabase> databases;
    private final Map<String, MoneyProcess> services;
    private final Random random;
    private final Deque<PlannedFault> planned;
    private final Set<String> missing = new TreeSet<>();
    private final Map<String, Integer> injected = new TreeMap<>();
    private final List<String> abandoned = new ArrayList<>();
    private @Nullable PlannedFault awaited;
    private int awaitedInProcess;

    /** @param databases by place */
    MoneyFaults(
            Databases layout,
            LocalCluster cluster,
            Map<String, MoneyDatabase> databases,
            Map<String, MoneyProcess> services,
            long seed) {
        this.layout = layout;
        this.cluster = cluster;
        this.databases = databases;
        this.services = services;
        this.random = new Random(seed);
        this.planned = new ArrayDeque<>(PlannedFault.round(layout, random));
        planned.forEach(fault -> missing.add(fault.toString()));
    }

    /** Returns how often each fault has been injected. */
    Map<String, Integer> injected() {
        return injected;
    }

    /** Returns the faults that have not been injected yet. */
    Set<String> missing() {
        return missing;
    }

    /** Returns the branches that stayed prepared while their owner hung, although another service was running. */
    List<String> abandoned() {
        return abandoned;
    }

    /** Returns whether a fault waits for its step. */
    boolean isWaiting() {
        return awaited != null;
    }

    /** Injects the next fault, or arms its breakpoint. */
    void next() throws IOException, InterruptedException, SQLException {
        if (planned.isEmpty()) {
            planned.addAll(PlannedFault.round(layout, random));
        }
        PlannedFault fault = planned.remove();
        if (fault.step().isEmpty()) {
            inject(fault);
        } else {
            await(fault);
        }
    }

    private void await(PlannedFault fault) throws IOException {
        awaited = fault;
        awaitedInProcess = service(fault).starts();
        breakpoint(fault).arm();
    }

    /** Injects the waiting fault if a thread of a running service is held at its step. */
    void injectIfHit() throws IOException, InterruptedException, SQLException {
        PlannedFault fault = requireNonNull(awaited);
        if (service(fault).starts() != awaitedInProcess) {
            // The held thread may have been one of the previous process.
            await(fault);
        } else if (breakpoint(fault).isHit()) {
            awaited = null;
            inject(fault);
        }
    }

    private void inject(PlannedFault fault) throws IOException, InterruptedException, SQLException {
        switch (fault.kind()) {
            case SWITCH_OVER -> ((ReplicatedDatabase) database(fault)).switchOver();
            case KILL_DATABASE -> {
                database(fault).kill();
                breakpoint(fault).release();
                database(fault).restart();
            }
            case KILL_LEADER -> {
                Member leader = cluster.awaitLeader(LocalCluster.START_TIMEOUT);
                leader.kill();
                breakpoint(fault).release();
                leader.start();
            }
            case KILL_SERVICE -> service(fault).kill();
            case HANG -> {
                if (!hang(fault)) {
                    await(fault);
                    return;
                }
                breakpoint(fault).release();
            }
        }
        System.out.println(Instant.now() + " " + fault);
        injected.merge(fault.toString(), 1, Integer::sum);
        missing.remove(fault.toString());
    }

    /**
     * Pauses the service, with its sessions open, until the branches that are now prepared in the database have ended.
     *
     * @return false if there were none, because recovery had already ended the branch of the held thread
     */
    private boolean hang(PlannedFault fault) throws InterruptedException, SQLException {
        MoneyProcess owner = service(fault);
        if (!owner.pause()) {
            return false;
        }
        List<String> left = new ArrayList<>(database(fault).prepared());
        boolean hadBranches = !left.isEmpty();
        long begun = System.nanoTime();
        while (!left.isEmpty() && System.nanoTime() - begun < MoneyRun.FINISH_MAX.toNanos()) {
            services.values().forEach(MoneyProcess::keepAlive);
            TimeUnit.MILLISECONDS.sleep(HANG_POLL_MILLIS);
            left.retainAll(database(fault).prepared());
        }
        left.forEach(name -> abandoned.add("branch " + name + " after '" + fault + "'"));
        owner.resume();
        return hadBranches;
    }

    private Breakpoint breakpoint(PlannedFault fault) {
        return service(fault).breakpoint(NamedStep.at(fault.step(), fault.place()));
    }

    private MoneyProcess service(PlannedFault fault) {
        return requireNonNull(services.get(fault.service()));
    }

    private MoneyDatabase database(PlannedFault fault) {
        return requireNonNull(databases.get(fault.place()));
    }
}
