package io.ratiskv.client.internal.queue;

import io.ratiskv.client.Consume;
import io.ratiskv.client.ReceivedMessage;
import io.ratiskv.client.Settlement;
import io.ratiskv.client.internal.cluster.Taken;
import io.ratiskv.client.internal.queue.HeldMessage.State;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The deliveries that a consumer holds, as far as this client knows, bounded by its prefetch. The application takes
 * them in the order of their tokens, because the members regard the oldest ones as running.
 *
 * <p>Not thread-safe.
 */
final class HeldMessages {
    /**
     * The consumer asks for no more while this much, and a whole batch, is waiting. One response has 2 MiB, or one
     * message.
     */
    private static final long WAITING_BYTES_MAX = 4 << 20;

    private final int batchSize;
    private final long batchWaitNanos;
    private final boolean mayThrottle;
    private final Map<Long, HeldMessage> byToken = new LinkedHashMap<>();
    private final NavigableMap<Long, HeldMessage> waiting = new TreeMap<>();
    private final Postponements postponements = new Postponements();
    private final RedeliveryThrottle throttle = new RedeliveryThrottle();

    /** Whether the throttle has held back a message since the last {@link #unthrottle}. */
    private boolean throttled;

    private long waitingBytes;
    private int active;
    private int settling;
    private long lastToken;
    private long handlerNanos;

    HeldMessages(Consume consume) {
        this.batchSize = ConsumerSettings.messagesPerCall(consume);
        this.batchWaitNanos = consume.batchWait().toNanos();
        this.mayThrottle = consume.throttled();
    }

    /** The greatest token received. Tokens rise, also from one registration to the next. */
    long lastToken() {
        return lastToken;
    }

    List<Long> tokens() {
        return List.copyOf(byToken.keySet());
    }

    Collection<HeldMessage> all() {
        return byToken.values();
    }

    @Nullable
    HeldMessage find(long token) {
        return byToken.get(token);
    }

    boolean isFull() {
        return waitingBytes > WAITING_BYTES_MAX && waiting.size() >= batchSize;
    }

    /** How many the application has taken and not settled. */
    int active() {
        return active;
    }

    int settling() {
        return settling;
    }

    /** The queue's handler time; 0 before the first message. */
    long handlerNanos() {
        return handlerNanos;
    }

    /**
     * Applies a response of the members.
     *
     * @param handedOutNanos when the members handed out its messages; an estimate that is too early does no harm
     * @return the tokens of active messages that are no longer held
     */
    List<Long> update(Taken taken, long handedOutNanos, long nowNanos) {
        if (!taken.messages().isEmpty()) {
            handlerNanos = taken.handlerTime().toNanos();
        }
        List<Long> revoked = new ArrayList<>();
        for (long token : taken.gone()) {
            HeldMessage gone = byToken.get(token);
            if (gone != null && gone.state == State.ACTIVE) {
                revoked.add(token);
            }
            forget(token);
        }
        for (ReceivedMessage message : taken.messages()) {
            if (message.token() > lastToken) {
                lastToken = message.token();
                add(new HeldMessage(message, handedOutNanos, handlerNanos), nowNanos);
            }
        }
        return revoked;
    }

    private void add(HeldMessage held, long nowNanos) {
        // A timeout or a crash fails a whole batch. Retrying each message alone finds the one that caused it.
        held.batchMax = held.message.failures() > 0 ? 1 : batchSize;
        held.stateNanos = nowNanos;
        byToken.put(held.message.token(), held);
        count(held, 1);
    }

    /** How many batches can be taken now, counting no further than {@code max}. */
    int readyBatches(int max, long nowNanos) {
        int batches = 0;
        List<HeldMessage> batch = max > 0 ? batchAfter(0, nowNanos) : List.of();
        while (!batch.isEmpty() && ++batches < max) {
            batch = batchAfter(batch.get(batch.size() - 1).message.token(), nowNanos);
        }
        return batches;
    }

    /** Takes the next batch, which is one message unless the consumer has a batch size; empty if none is ready. */
    List<ReceivedMessage> take(long nowNanos) {
        List<ReceivedMessage> messages = new ArrayList<>();
        for (HeldMessage held : batchAfter(0, nowNanos)) {
            move(held, State.ACTIVE);
            held.start(nowNanos);
            throttle.taken(nowNanos);
            messages.add(held.message);
        }
        return List.copyOf(messages);
    }

    private List<HeldMessage> batchAfter(long token, long nowNanos) {
        List<HeldMessage> batch = new ArrayList<>();
        for (HeldMessage held : waiting.tailMap(token, false).values()) {
            if (batch.isEmpty() && held.message.deliveries() > 1 && !throttle.admits(nowNanos)) {
                throttled = true;
                continue;
            }
            if (!batch.isEmpty() && held.batchMax != batch.get(0).batchMax) {
                return batch;
            }
            batch.add(held);
            if (batch.size() == held.batchMax) {
                return batch;
            }
        }
        // After crashes the members redeliver one message at a time, so waiting would not fill its batch.
        boolean mayGrow = !batch.isEmpty()
                && batch.get(0).message.deliveries() <= 1
                && batch.get(0).batchMax == batchSize
                && nowNanos - batch.get(0).stateNanos < batchWaitNanos;
        return mayGrow ? List.of() : batch;
    }

    /** Returns the active messages of a batch to the buffer, to be taken again in two halves. */
    void split(List<ReceivedMessage> batch) {
        for (ReceivedMessage message : batch) {
            HeldMessage held = byToken.get(message.token());
            if (held != null && held.state == State.ACTIVE) {
                held.batchMax = (batch.size() + 1) / 2;
                move(held, State.WAITING);
            }
        }
    }

    Postponements postponements() {
        return postponements;
    }

    /** Returns whether the throttle now admits a message that it has held back. */
    boolean unthrottle(long nowNanos) {
        boolean any = throttled && throttle.admits(nowNanos);
        throttled &= !any;
        return any;
    }

    /** Tells the throttle if the settlement returns an active message to its queue. */
    void noteReturn(Settlement settlement, long nowNanos) {
        HeldMessage held = byToken.get(settlement.token());
        boolean returns = settlement.kind() == Settlement.Kind.RELEASE || settlement.kind() == Settlement.Kind.RETRY;
        if (returns && held != null && held.state == State.ACTIVE && !held.returning) {
            held.returning = true;
            if (mayThrottle && held.message.deliveries() > 1) {
                throttle.returned(held.message.id(), nowNanos);
            }
        }
    }

    /** Marks a message as being settled by the client. */
    void settle(long token) {
        HeldMessage held = byToken.get(token);
        if (held != null) {
            move(held, State.SETTLING);
        }
    }

    /** Marks all messages that the application has not taken as being settled, and returns them. */
    List<ReceivedMessage> settleUnstarted() {
        List<ReceivedMessage> unstarted = new ArrayList<>();
        for (HeldMessage held : byToken.values()) {
            if (held.state == State.WAITING) {
                move(held, State.SETTLING);
                unstarted.add(held.message);
            }
        }
        return unstarted;
    }

    /** Removes a message that is settled or whose delivery was revoked. */
    void forget(long token) {
        HeldMessage held = byToken.remove(token);
        if (held != null) {
            count(held, -1);
            if (held.state == State.ACTIVE && !held.returning) {
                throttle.progressed();
            }
        }
    }

    /** Forgets all messages, and returns their tokens. */
    List<Long> clear() {
        List<Long> all = tokens();
        all.forEach(this::forget);
        return all;
    }

    private void move(HeldMessage held, State state) {
        count(held, -1);
        held.state = state;
        count(held, 1);
    }

    private void count(HeldMessage held, int change) {
        switch (held.state) {
            case WAITING -> {
                waitingBytes += (long) change * held.message.body().length();
                if (change > 0) {
                    waiting.put(held.message.token(), held);
                } else {
                    waiting.remove(held.message.token());
                }
            }
            case ACTIVE -> active += change;
            case SETTLING -> settling += change;
        }
    }
}
