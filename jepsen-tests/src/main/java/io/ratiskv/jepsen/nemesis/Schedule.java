package io.ratiskv.jepsen.nemesis;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Starts and ends faults according to a {@link Plan}. When it is stopped, it ends all faults and heals the cluster.
 *
 * <p>A slow machine only shifts the times; the sequence of choices and the intervals between starts remain those of the
 * seed. A late fault delays all later ones, because catching up would cause a burst of faults during which the cluster
 * serves no client. A fault that is due waits while its own kind is active, while too many faults are active, while the
 * schedule is {@linkplain #hold held}, and, if it must run alone, while any other is active.
 *
 * <p>The random schedule may not reach a kind, and one fault can mask another; for example, no disk is synced while
 * there is no leader. Before healing, the {@linkplain #complete required} and the masked kinds are therefore injected
 * one at a time, until each has left evidence. Stop the schedule while the workloads are still running.
 *
 * <p>Runs on its own thread. Only one thread may call its public methods.
 */
public final class Schedule implements AutoCloseable {
    /** How often a kind without evidence is injected at the end. Each attempt lasts twice as long as the previous. */
    static final int TRIES_AT_THE_END = 4;

    private final Map<String, Nemesis> nemeses = new TreeMap<>();
    private final Plan plan;
    private final Random finalSeeds;
    private final Pace pace;
    private final Timeline timeline;
    private final Runnable healEverything;
    private final List<Running> running = new ArrayList<>();
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    private final long beganNanos = System.nanoTime();
    private final Thread thread;
    // The accumulated delay of the plan. Used only by the schedule's thread.
    private long behindNanos;
    private boolean stopping;
    private boolean held;
    private volatile List<String> required = List.of();
    private volatile Runnable awaitRecovery = () -> {};

    private record Running(Nemesis nemesis, Timeline.Entry entry, long endsNanos) {}

    private Schedule(Collection<Nemesis> chosen, Pace pace, long seed, Timeline timeline, Runnable healEverything) {
        chosen.forEach(nemesis -> nemeses.put(nemesis.name(), nemesis));
        this.plan = new Plan(seed, nemeses.keySet(), pace);
        this.finalSeeds = new Random(seed);
        this.pace = pace;
        this.timeline = timeline;
        this.healEverything = healEverything;
        this.thread = new Thread(this::run, "schedule");
        thread.setDaemon(true);
    }

    /**
     * Starts one.
     *
     * @param chosen kinds of fault, all of them available
     * @param timeline gets every fault and every problem
     * @param healEverything called at the end, after each fault was ended: {@link Nemeses#heal}
     */
    public static Schedule start(
            Collection<Nemesis> chosen, Pace pace, long seed, Timeline timeline, Runnable healEverything) {
        Schedule schedule = new Schedule(chosen, pace, seed, timeline, healEverything);
        schedule.thread.start();
        return schedule;
    }

    /** Holds or releases the schedule. While it is held no fault starts, and active ones end on time. */
    public void hold(boolean now) {
        lock.lock();
        try {
            held = now;
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    /**
     * Ends the random schedule, and returns immediately. The schedule then injects the kinds that lack evidence, and
     * heals the cluster.
     *
     * @param kinds the chosen kinds that must leave evidence even if they have not been drawn, in their order
     * @param recovery waits, for a limited time, until the cluster has recovered from the previous fault
     */
    public void complete(List<String> kinds, Runnable recovery) {
        required = List.copyOf(kinds);
        awaitRecovery = recovery;
        requestStop();
    }

    /** Returns whether the last fault has ended and the cluster has been healed. */
    public boolean isOver() {
        return !thread.isAlive();
    }

    private void requestStop() {
        lock.lock();
        try {
            stopping = true;
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    /** Ends every fault, heals everything and returns when that is done; what did not work is in the timeline. */
    public void stop() {
        requestStop();
        try {
            thread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            timeline.problem("interrupted before all faults were ended");
        }
    }

    @Override
    public void close() {
        stop();
    }

    private void run() {
        try {
            Plan.Step next = plan.next();
            while (!isStopping()) {
                long now = System.nanoTime();
                boolean wasHeld = isHeld();
                Running due = firstDue(now);
                if (due != null) {
                    end(due);
                } else if (now - dueNanos(next) >= 0 && !wasHeld && mayBegin(next)) {
                    begin(next);
                    next = plan.next();
                } else {
                    await(nextEvent(next, now) - now, wasHeld);
                }
            }
        } finally {
            // End them in reverse order, because a fault may depend on an earlier one.
            while (!running.isEmpty()) {
                endNewestWhenDue();
            }
            Set<String> kinds = new LinkedHashSet<>(required);
            kinds.addAll(timeline.unseen());
            kinds.forEach(this::injectUntilEvidence);
            guarded("healing", healEverything);
        }
    }

    /** Gives up after any fault has failed or has observed a violation, which already decides the run. */
    private void injectUntilEvidence(String kind) {
        Duration lasts = pace.lastsMax();
        for (int i = 0; i < TRIES_AT_THE_END && !timeline.hasEvidence(kind) && !hasFailed(); i++) {
            guarded("the recovery before " + kind, awaitRecovery);
            if (!hasFailed()) {
                begin(new Plan.Step(kind, Duration.ZERO, lasts, finalSeeds.nextLong()));
                endNewestWhenDue();
                lasts = lasts.multipliedBy(2);
            }
        }
    }

    private boolean hasFailed() {
        return !timeline.problems().isEmpty() || !timeline.violations().isEmpty();
    }

    /** A fault that is cut short could leave evidence without having had its effect. */
    private void endNewestWhenDue() {
        Running fault = running.get(running.size() - 1);
        while (fault.endsNanos - System.nanoTime() > 0) {
            LockSupport.parkNanos(fault.endsNanos - System.nanoTime());
        }
        end(fault);
    }

    @SuppressWarnings("ReferenceEquality") // Identity is meant.
    private boolean mayBegin(Plan.Step step) {
        Nemesis nemesis = kind(step);
        boolean lonely = running.stream().anyMatch(r -> r.nemesis.alone()) || nemesis.alone();
        return running.size() < (lonely ? 1 : pace.concurrentMax())
                && running.stream().noneMatch(r -> r.nemesis == nemesis);
    }

    private Nemesis kind(Plan.Step step) {
        return Objects.requireNonNull(nemeses.get(step.nemesis()), "the plan contains only the chosen kinds");
    }

    private void begin(Plan.Step step) {
        Nemesis nemesis = kind(step);
        Timeline.Entry entry = timeline.begin(nemesis.name(), "");
        behindNanos += System.nanoTime() - dueNanos(step);
        guarded("start of " + nemesis.name(), () -> entry.what(nemesis.begin(new Random(step.seed()))));
        // Also if its start failed, because it may have been applied in part.
        running.add(new Running(nemesis, entry, System.nanoTime() + step.lasts().toNanos()));
    }

    private void end(Running fault) {
        running.remove(fault);
        guarded("end of " + fault.nemesis.name(), fault.nemesis::end);
        guarded("evidence of " + fault.nemesis.name(), () -> fault.entry.end(fault.nemesis.evidence()));
    }

    private void guarded(String what, Runnable action) {
        try {
            action.run();
        } catch (GuaranteeViolationException e) {
            timeline.broken(String.valueOf(e.getMessage()));
        } catch (RuntimeException e) {
            timeline.problem(what + " failed: " + e);
        }
    }

    private @Nullable Running firstDue(long now) {
        return running.stream()
                .filter(fault -> fault.endsNanos - now <= 0)
                .findFirst()
                .orElse(null);
    }

    private long dueNanos(Plan.Step step) {
        return beganNanos + behindNanos + step.at().toNanos();
    }

    private long nextEvent(Plan.Step next, long now) {
        long begins = dueNanos(next);
        long event = begins - now > 0 ? begins : Long.MAX_VALUE;
        for (Running fault : running) {
            event = Math.min(event, fault.endsNanos);
        }
        return event;
    }

    private boolean isStopping() {
        lock.lock();
        try {
            return stopping;
        } finally {
            lock.unlock();
        }
    }

    private boolean isHeld() {
        lock.lock();
        try {
            return held;
        } finally {
            lock.unlock();
        }
    }

    private void await(long nanos, boolean wasHeld) {
        lock.lock();
        try {
            long left = nanos;
            while (!stopping && held == wasHeld && left > 0) {
                left = changed.awaitNanos(left);
            }
        } catch (InterruptedException e) {
            // This thread is never interrupted on purpose; treat an interrupt as a request to stop.
            stopping = true;
        } finally {
            lock.unlock();
        }
    }
}
