package io.ratiskv.server.queue;

import io.ratiskv.server.queue.KnownIds.KnownId;
import io.ratiskv.server.queue.QueueSettings.Expiry;
import io.ratiskv.server.queue.QueueSettings.Overflow;
import io.ratiskv.server.work.EntryWork;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Holds the messages of all queues. It sends, delivers, settles and moves them, and tracks their timers. Callers have
 * validated the arguments, and have {@linkplain MessageTiers#warm warmed} the messages that they delete or redrive.
 */
final class MessageTable {
    private static final long NEVER = QueuedMessage.NEVER;

    /** The approximate size of a message's rows, without its headers and body. */
    private static final int ROW_BYTES = 128;

    /** A message has a row for its body, and one for its state. */
    static final int DELETION_WORK = 2 * EntryWork.ROW_CHANGED;

    /** The approximate heap of a message or a message id that is in memory. */
    private static final long RECORD_HEAP_BYTES = 280;

    private final QueueDirectory queues;
    private final QueueRows rows;
    private final LastNumbers last;
    private final EntryBudget budget;
    private final LeakedHolds leakedHolds;
    private final OpenDeliveries out = new OpenDeliveries();
    private final MessageTiers tiers;
    private final KnownIds known;
    private final SenderTotals senders = new SenderTotals();
    private final RecentBodies bodies = new RecentBodies();
    final DroppedMessages dropped = new DroppedMessages();

    /** Consumers that have got or lost messages. */
    private Set<Long> woken = new TreeSet<>();

    /** Changed queues that have deliverable messages left after their consumers were served. */
    private Set<String> offering = new TreeSet<>();

    private int size;
    /** The messages in {@link #out} that have no consumer. */
    int received;

    private volatile long deletedBytes;

    /** See {@link QueueTable#useSendTime}. Set before each entry, and therefore not stored. */
    long sendTimeMillis;

    /** Tests lower it. */
    int receivedMax = QueueBounds.RECEIVED_MAX;

    MessageTable(QueueDirectory queues, QueueRows rows, LastNumbers last, EntryBudget budget, LeakedHolds leakedHolds) {
        this.budget = budget;
        this.leakedHolds = leakedHolds;
        this.queues = queues;
        this.rows = rows;
        this.last = last;
        this.tiers = queues.tiers();
        this.known = new KnownIds(rows, tiers.cold);
    }

    long lastToken() {
        return last.token;
    }

    int size() {
        return size;
    }

    /** Of all queues: the messages that are neither cold nor held by a consumer. */
    int waitingInMemory() {
        return size - tiers.coldMessages() - out.size();
    }

    long heapBytes() {
        return RECORD_HEAP_BYTES * (size - tiers.coldMessages() + known.inMemory());
    }

    /** Counts the cold messages, once their queues are loaded. */
    void restoreCold() {
        size += tiers.coldMessages();
        tiers.restoreSenders(senders);
    }

    KnownIds known() {
        return known;
    }

    SenderTotals senders() {
        return senders;
    }

    RecentBodies bodies() {
        return bodies;
    }

    OpenDeliveries deliveries() {
        return out;
    }

    /** See {@link QueueView#deletedBytes}. */
    long deletedBytes() {
        return deletedBytes;
    }

    /** The message that a registered consumer holds under this token. */
    @Nullable
    QueuedMessage delivered(long token) {
        QueuedMessage message = out.get(token);
        return message == null || message.queue.hasEnded() || (message.consumer != null && message.consumer.hasEnded())
                ? null
                : message;
    }

    /** The consumer has changed in another way. */
    void wake(Consumer consumer) {
        woken.add(consumer.id);
    }

    /** Consumers that have got or lost messages since the last call. */
    Set<Long> takeWoken() {
        if (woken.isEmpty()) {
            return Set.of();
        }
        Set<Long> taken = woken;
        woken = new TreeSet<>();
        return taken;
    }

    /** See {@link QueueTable#takeOffering}. */
    Set<String> takeOffering() {
        if (offering.isEmpty()) {
            return Set.of();
        }
        Set<String> taken = offering;
        offering = new TreeSet<>();
        return taken;
    }

    /** @param to by name; each gets a copy, and all share one body */
    void send(NewMessage sent, List<MessageQueue> to, long revision, long nowMillis) {
        if (to.isEmpty()) {
            return;
        }
        long bodyId = last.message + 1;
        StoredBody body = new StoredBody(revision, sendTimeMillis, sent.body());
        rows.added(bodyId, body);
        bodies.add(bodyId, body);
        for (MessageQueue queue : to) {
            long end = sent.timeToLiveMillis() == 0
                    ? defaultEnd(queue, later(nowMillis, sent.delayMillis()))
                    : later(nowMillis, sent.timeToLiveMillis());
            last.message++;
            int copy = to.size() == 1 ? 0 : (int) (last.message - bodyId) + 1;
            QueuedMessage message = new QueuedMessage(
                    queue, queue.id, last.message, copy, sent.body().length, sent.priority(), sent.group());
            message.sender = sent.sender();
            message.endMillis = end;
            message.sinceMillis = nowMillis;
            if (sent.delayMillis() > 0) {
                message.state = MessageState.DELAYED;
            }
            message.wakeMillis = sent.delayMillis() > 0 ? Math.min(end, later(nowMillis, sent.delayMillis())) : end;
            queue.counters.sent++;
            add(message);
            queues.changed(queue);
            rows.changed(message);
            if (!sent.messageId().isEmpty()) {
                long until = later(nowMillis, queue.settings.dedupeMillis());
                KnownIds.Key key = budget.isBounded()
                        ? known.digested(queue.id.number(), sent.messageId())
                        : KnownIds.Key.ofText(queue.id.number(), sent.messageId());
                known.add(new KnownId(key, until), nowMillis);
            }
        }
    }

    /**
     * When a message without a time to live of its own expires, if it is ready in this queue from the given time on.
     */
    private static long defaultEnd(MessageQueue queue, long readyMillis) {
        long millis = queue.settings.timeToLiveMillis();
        return millis == 0 ? NEVER : later(readyMillis, millis);
    }

    /** A message from the store. */
    void restore(QueuedMessage message) {
        add(message);
        MessageQueue home = message.holdsGroup ? queues.find(message.sentTo) : null;
        if (home != null) {
            home.holdForDead(message.group);
        }
    }

    private void add(QueuedMessage message) {
        size++;
        senders.added(message);
        tiers.retainBody(message);
        message.queue.add(message);
        tiers.wakeAt(message, message.wakeMillis);
        Consumer consumer = message.consumer;
        // The other copies of a message that is out may not have been loaded yet.
        if (consumer != null) {
            out.add(message, message.copy > 0);
            consumer.add(message);
            consumer.queue.updateCapacity(consumer);
        } else if (message.state == MessageState.OUT) {
            out.add(message, message.copy > 0);
            received++;
        }
    }

    /** Of a message that is out. */
    void settle(QueuedMessage message, Settlement settlement, long nowMillis) {
        if (settlement.kind() == Settlement.Kind.EXTEND) {
            tiers.wakeAt(message, later(nowMillis, settlement.millis()));
            changed(message);
            return;
        }
        Consumer consumer = message.consumer;
        if (budget.isFormat6 && consumer != null && message.isSuspect() && !settlement.isPlainRelease()) {
            setSuspectsMax(consumer, Math.min(consumer.suspectsMax + 1, consumer.workers));
        }
        QueuedMessage started = takeBack(message);
        if (started != null && budget.isBounded()) {
            startHandlerTime(started, nowMillis);
        }
        if (!settlement.isPlainRelease()) {
            // A handler has run, and its process has survived.
            message.crashes = 0;
        }
        conclude(message, settlement, nowMillis);
    }

    private void changed(QueuedMessage message) {
        budget.work.charge(EntryWork.ROW_CHANGED + (long) message.group.length());
        rows.changed(message);
    }

    /** The caller updates the consumer's capacity. */
    private void setSuspectsMax(Consumer consumer, int suspectsMax) {
        if (consumer.suspectsMax != suspectsMax) {
            consumer.suspectsMax = suspectsMax;
            rows.changed(consumer);
        }
    }

    /** The message has left its consumer's prefetch buffer; the time that it spent there does not count. */
    void startHandlerTime(QueuedMessage message, long nowMillis) {
        long deadline = later(nowMillis, message.queue.settings.handlerMillis());
        if (deadline > message.wakeMillis) {
            tiers.wakeAt(message, deadline);
            changed(message);
        }
    }

    /** Of a message that was taken back. */
    private void conclude(QueuedMessage message, Settlement settlement, long nowMillis) {
        QueueCounters counters = message.queue.counters;
        switch (settlement.kind()) {
            case DONE -> {
                counters.done++;
                delete(message);
            }
            case DEAD -> dead(message, settlement.reason(), nowMillis);
            case RELEASE -> {
                counters.released++;
                released(message, settlement.millis(), nowMillis);
            }
            case RETRY -> {
                counters.failed++;
                failed(message, settlement, nowMillis);
            }
            case EXTEND -> throw new IllegalStateException("an extended message is not taken back");
        }
    }

    /**
     * A consumer that has settled it knows already; the caller wakes others.
     *
     * @return the message that leaves the consumer's prefetch buffer in its place, if any
     */
    private @Nullable QueuedMessage takeBack(QueuedMessage message) {
        out.remove(message);
        Consumer consumer = message.consumer;
        message.consumer = null;
        queues.changed(message.queue);
        if (consumer == null) {
            received--;
            return null;
        }
        QueuedMessage started = consumer.remove(message);
        consumer.queue.updateCapacity(consumer);
        return started;
    }

    private void released(QueuedMessage message, long delayMillis, long nowMillis) {
        if (budget.isBounded() && delayMillis > 0) {
            delay(message, delayMillis, nowMillis);
        } else if (!budget.isBounded()
                && message.deliveries >= QueueBounds.DELIVERIES_MAX
                && !message.queue.settings.holdsDeadLetters()) {
            dead(message, "was delivered " + message.deliveries + " times", nowMillis);
        } else {
            becomes(MessageState.READY, message, message.endMillis, nowMillis);
        }
    }

    private void failed(QueuedMessage message, Settlement settlement, long nowMillis) {
        message.failures++;
        rows.setReason(message, settlement.reason());
        QueueSettings settings = message.queue.settings;
        if (message.failures >= settings.failuresMax() && !settings.holdsDeadLetters()) {
            dead(message, settlement.reason(), nowMillis);
            return;
        }
        delay(message, Math.max(settlement.millis(), settings.backoffMillis(message.failures)), nowMillis);
    }

    private void delay(QueuedMessage message, long millis, long nowMillis) {
        becomes(MessageState.DELAYED, message, Math.min(message.endMillis, later(nowMillis, millis)), nowMillis);
    }

    private void becomes(MessageState state, QueuedMessage message, long wakeMillis, long nowMillis) {
        message.queue.change(message, state);
        message.sinceMillis = nowMillis;
        tiers.wakeAt(message, wakeMillis);
        queues.changed(message.queue);
        changed(message);
    }

    /** Moves it to the dead letters; one that is there already is deleted. */
    private void dead(QueuedMessage message, String reason, long nowMillis) {
        MessageQueue from = message.queue;
        from.counters.dead++;
        if (from.settings.holdsDeadLetters()) {
            drop(message, DroppedMessages.Reason.NO_DEAD_LETTER_QUEUE);
            return;
        }
        rows.setReason(message, reason);
        MessageQueue letters = queues.deadLettersOf(from);
        if (budget.isBounded() && letters.settings.overflow() == Overflow.OLDEST_DELETED) {
            makeRoom(letters, message, nowMillis);
        }
        if (!letters.settings.holdsDeadLetters()) {
            // An ordinary queue that has consumers: the message gets as many attempts as any other there.
            message.failures = 0;
            message.deliveries = 0;
        }
        if (budget.isBounded() && message.sentTo.equals(letters.id)) {
            // Back in its own queue through a cycle: holding its group there would block the message itself.
            releaseGroup(message);
        }
        move(message, letters, nowMillis);
        if (from.settings.deadHoldsGroup() && message.hasGroup() && message.sentTo.equals(from.id)) {
            holdGroup(message, from);
        }
    }

    /**
     * Deletes the oldest messages of a full dead-letter queue, but no more than the new letter replaces: a queue that
     * was above its limit before, as log format 4 allowed, does not lose the surplus.
     */
    private void makeRoom(MessageQueue letters, QueuedMessage letter, long nowMillis) {
        QueueSettings source = letter.queue.settings;
        MessageQueue.Size size = letters.evictsTo != null
                ? letters.evictsTo
                : new MessageQueue.Size(letters.messages(), letters.bytes(), 0);
        int messagesMax = Math.max(size.messages(), DeadLetterBound.messagesMax(letters.settings, source));
        long bytesMax = Math.max(size.bytes(), DeadLetterBound.bytesMax(letters.settings, source));
        BooleanSupplier isFull = () -> letters.messages() >= messagesMax || letters.bytes() + letter.bytes > bytesMax;
        if (!evictWhile(isFull, letters, 1, 0, nowMillis)) {
            // The new letter stays, even if it exceeds the limit together with those that consumers hold.
            queues.evictLater(
                    letters,
                    new MessageQueue.Size(
                            Math.max(messagesMax, letters.out() + 1),
                            Math.max(bytesMax, letters.bytesOut() + letter.bytes),
                            letter.id));
        }
    }

    private void holdGroup(QueuedMessage letter, MessageQueue home) {
        if (!letter.holdsGroup) {
            letter.holdsGroup = true;
            home.holdForDead(letter.group);
        } else if (!budget.isBounded()) {
            leakedHolds.add(home, letter.group);
        }
    }

    /** Sends a dead letter back to where it came from, with new counts. */
    void redrive(QueuedMessage message, MessageQueue home, long nowMillis) {
        releaseGroup(message);
        message.failures = 0;
        message.deliveries = 0;
        // Another one of the same name if that was deleted meanwhile.
        message.sentTo = home.id;
        move(message, home, nowMillis);
    }

    /** The time to live that the message was sent with ends here: it is kept for as long as its new queue says. */
    private void move(QueuedMessage message, MessageQueue to, long nowMillis) {
        message.endMillis = defaultEnd(to, nowMillis);
        message.crashes = 0;
        queues.changed(message.queue);
        message.queue.remove(message);
        message.state = MessageState.READY;
        message.sinceMillis = nowMillis;
        to.add(message);
        tiers.wakeAt(message, message.endMillis);
        queues.changed(to);
        changed(message);
    }

    /** Deletes a message that no consumer has acknowledged. */
    void drop(QueuedMessage message, DroppedMessages.Reason reason) {
        dropped.count(reason);
        delete(message);
    }

    /** Of any state. */
    @SuppressWarnings("NonAtomicVolatileUpdate") // only the writer changes deletedBytes
    private void delete(QueuedMessage message) {
        if (message.consumer != null) {
            woken.add(message.consumer.id);
            takeBack(message);
        } else if (message.state == MessageState.OUT && out.get(message.token) == message) {
            takeBack(message);
        }
        budget.work.charge(DELETION_WORK);
        size--;
        senders.deleted(message);
        queues.changed(message.queue);
        message.queue.remove(message);
        releaseGroup(message);
        tiers.cancelTimer(message);
        rows.gone(message);
        boolean isLastCopy = tiers.releaseBody(message);
        deletedBytes += ROW_BYTES + (isLastCopy ? message.bytes : 0);
        if (isLastCopy) {
            bodies.remove(message.bodyId());
            rows.bodyGone(message.bodyId());
        }
    }

    private void releaseGroup(QueuedMessage message) {
        MessageQueue home = message.holdsGroup ? queues.find(message.sentTo) : null;
        message.holdsGroup = false;
        if (home != null) {
            home.releaseFromDead(message.group);
            queues.changed(home);
        }
    }

    /**
     * Evicts the oldest messages that no consumer holds, while the queue is full.
     *
     * @param paid the number that are evicted even if the share of work is used up
     * @param keptId a message that is not evicted; 0 if there is none
     * @return false if later entries must continue
     */
    boolean evictWhile(BooleanSupplier isFull, MessageQueue queue, long paid, long keptId, long nowMillis) {
        int evictedMax = budget.work.isLimited() ? Integer.MAX_VALUE : QueueBounds.MOVED_PER_COMMAND_MAX;
        for (int i = 0; i < evictedMax && queue.messages() > queue.out() && isFull.getAsBoolean(); i++) {
            if (i >= paid && !budget.work.hasShare()) {
                return false;
            }
            Iterator<QueuedMessage> waiting = queue.waiting(0);
            QueuedMessage oldest = waiting.next();
            if (oldest.id == keptId && !waiting.hasNext()) {
                break;
            }
            evict(oldest.id == keptId ? waiting.next() : oldest, nowMillis);
        }
        return true;
    }

    /** Continues the evictions that earlier entries have left. */
    void evictOutstanding(long nowMillis) {
        for (MessageQueue next = queues.firstEvicting(); next != null; next = queues.firstEvicting()) {
            MessageQueue queue = next;
            MessageQueue.Size size = Objects.requireNonNull(queue.evictsTo);
            BooleanSupplier isFull = () -> queue.messages() > size.messages() || queue.bytes() > size.bytes();
            if (!budget.work.hasShare() || !evictWhile(isFull, queue, 0, size.keptId(), nowMillis)) {
                return;
            }
            queues.endEviction(queue);
        }
    }

    private void evict(QueuedMessage message, long nowMillis) {
        tiers.warm(message);
        if (message.queue.settings.overflow() == Overflow.OLDEST_DEAD) {
            dead(message, "the queue was full", nowMillis);
        } else {
            message.queue.counters.evicted++;
            drop(message, DroppedMessages.Reason.EVICTED);
        }
    }

    /** See {@link QueueTable#expire}. */
    void expire(long nowMillis) {
        for (int i = 0; i < QueueBounds.DUE_PER_ENTRY_MAX; i++) {
            if (!known.removeExpired(nowMillis)) {
                break;
            }
        }
        for (int i = 0;
                i < QueueBounds.DUE_PER_ENTRY_MAX && nextWakeMillis() <= nowMillis && budget.work.hasShare();
                i++) {
            QueuedMessage message = tiers.nextToWake();
            Consumer slow = message.consumer;
            if (slow != null && slow.hasEnded()) {
                i += takeBackAll(slow, nowMillis);
            } else if (slow != null) {
                i += overdue(slow, nowMillis);
            } else if (message.state == MessageState.OUT) {
                settle(message, Settlement.retry(0, "its receiver took too long"), nowMillis);
            } else if (message.hasEnded(nowMillis)) {
                expired(message, nowMillis);
            } else {
                becomes(MessageState.READY, message, message.endMillis, nowMillis);
            }
        }
    }

    /**
     * Takes back what a consumer has had for too long. Only what it worked on has failed: the rest waited for that, and
     * would become dead letters that no handler has seen.
     *
     * @return how many messages it has
     */
    private int overdue(Consumer consumer, long nowMillis) {
        int held = consumer.held.size();
        List<QueuedMessage> running = new ArrayList<>();
        List<QueuedMessage> buffered = new ArrayList<>();
        for (QueuedMessage message : consumer.held.values()) {
            if (message.wakeMillis <= nowMillis) {
                (consumer.isRunning(message) ? running : buffered).add(message);
            }
        }
        woken.add(consumer.id);
        // The buffered ones first, or they would start to run in place of the others.
        buffered.forEach(message -> settle(message, Settlement.RELEASE, nowMillis));
        running.forEach(message -> settle(message, Settlement.retry(0, "its consumer took too long"), nowMillis));
        return held;
    }

    /** Takes back the messages that an ended consumer still holds, and returns their number. */
    int takeBackAll(Consumer consumer, long nowMillis) {
        return takeBackAll(consumer, Objects.requireNonNull(consumer.ending).failed(), nowMillis);
    }

    /** @param failed how many of the consumer's oldest messages it was handling when it died; 0 if it has left */
    int takeBackAll(Consumer consumer, int failed, long nowMillis) {
        List<QueuedMessage> held = List.copyOf(consumer.held.values());
        for (int i = 0; i < held.size(); i++) {
            QueuedMessage message = held.get(i);
            takeBack(message);
            conclude(message, i < failed ? crashed(message, held.size() == 1) : Settlement.RELEASE, nowMillis);
        }
        return held.size();
    }

    /**
     * Records that a consumer died while it was handling the message. Any of its messages may have been the cause, so
     * from log format 5 on only one that it held alone fails; then its earlier crashes count as failures too.
     */
    private Settlement crashed(QueuedMessage message, boolean alone) {
        if (budget.isBounded()) {
            message.crashes = (byte) Math.min(Byte.MAX_VALUE, message.crashes + 1);
            if (!alone) {
                return Settlement.RELEASE;
            }
            message.failures = Math.max(message.failures, message.crashes - 1);
        }
        return Settlement.retry(0, "its consumer died");
    }

    private void expired(QueuedMessage message, long nowMillis) {
        message.queue.counters.expired++;
        if (message.queue.settings.expiry() == Expiry.DEAD) {
            dead(message, "its time to live was over", nowMillis);
        } else {
            drop(message, DroppedMessages.Reason.EXPIRED);
        }
    }

    /** Log time at which something happens by itself; {@link QueueTable#NEVER} if nothing does. */
    long nextWakeMillis() {
        return tiers.nextWakeMillis();
    }

    /** See {@link QueueTable#handOut}. */
    void handOut(long nowMillis, LongConsumer effects) {
        List<MessageQueue> changed = queues.takeChanged();
        budget.work.charge((long) EntryWork.ROW_READ * changed.size());
        if (budget.isBounded() && changed.size() > 1) {
            // Equal shares first, so that one busy queue cannot use up the budget of every entry.
            int share = Math.max(1, budget.handOutsLeft() / changed.size());
            changed.forEach(queue -> handOut(queue, share, nowMillis, effects));
        }
        for (MessageQueue queue : changed) {
            handOut(queue, Integer.MAX_VALUE, nowMillis, effects);
            queues.updateBacklog(queue);
            if (queue.receivable() > 0) {
                offering.add(queue.id.name());
            }
            effects.accept(queue.ready());
            effects.accept(queue.delayed());
            effects.accept(queue.bytes());
        }
    }

    private void handOut(MessageQueue queue, int messagesMax, long nowMillis, LongConsumer effects) {
        for (int left = Math.min(messagesMax, budget.handOutsLeft()); left > 0 && !queue.isStopped(); left--) {
            QueuedMessage message = queue.next();
            Consumer consumer = message == null ? null : queue.consumerFor(message);
            // An expired message is not handed out; the next entry removes it.
            if (message == null || consumer == null || message.hasEnded(nowMillis)) {
                return;
            }
            give(tiers.warm(message), consumer, nowMillis);
            budget.countHandOut();
            effects.accept(message.token);
            effects.accept(message.id);
            effects.accept(consumer.id);
            effects.accept(message.wakeMillis);
        }
    }

    private void give(QueuedMessage message, Consumer consumer, long nowMillis) {
        MessageQueue queue = message.queue;
        last.token++;
        message.consumer = consumer;
        if (!message.isSuspect()) {
            // The next suspects will be those of other crashes.
            setSuspectsMax(consumer, 1);
        }
        deliver(message, last.token, queue.settings.handlerMillis(), nowMillis);
        consumer.add(message);
        woken.add(consumer.id);
        queue.updateCapacity(consumer);
        queue.lastServed = consumer.id;
        rows.changed(queue);
    }

    private void deliver(QueuedMessage message, long token, long timeoutMillis, long nowMillis) {
        MessageQueue queue = message.queue;
        queue.counters.delivered++;
        queue.counters.waitedMillis += nowMillis - message.sinceMillis;
        message.token = token;
        if (message.deliveries < Short.MAX_VALUE || !budget.isBounded()) {
            message.deliveries++;
        }
        out.add(message, tiers.sharesBody(message));
        queue.change(message, MessageState.OUT);
        message.sinceMillis = nowMillis;
        tiers.wakeAt(message, later(nowMillis, timeoutMillis));
        changed(message);
    }

    /** See {@link QueueTable#receive}. */
    int receive(MessageQueue queue, List<Long> tokens, long timeoutMillis, long nowMillis, LongConsumer effects) {
        // As with a prefetch, other queues cannot starve this one.
        int allowed = Math.max(receivedMax - received, QueueBounds.PREFETCH_ALWAYS_ALLOWED - queue.out());
        if (allowed <= 0) {
            throw QueueRefusedException.tooMany("messages that were received and not settled", receivedMax);
        }
        int wanted = queue.isStopped() ? 0 : Math.min(Math.min(tokens.size(), allowed), budget.handOutsLeft());
        int count = 0;
        long bytes = 0;
        boolean isolated = false;
        while (count < wanted && !isolated && out.get(tokens.get(count)) == null) {
            QueuedMessage message = queue.firstDeliverable();
            if (message == null || message.hasEnded(nowMillis)) {
                break;
            }
            bytes += message.bytes;
            // One that has failed comes alone, so that it cannot fail the others of its batch again.
            isolated = message.isSuspect() || message.failures > 0;
            if (count > 0 && (isolated || bytes > QueueBounds.RECEIVED_BYTES_MAX)) {
                break;
            }
            deliver(tiers.warm(message), tokens.get(count++), timeoutMillis, nowMillis);
            received++;
            budget.countHandOut();
            queues.changed(queue);
            effects.accept(message.id);
        }
        return count;
    }

    /** Takes back the messages that are held without a consumer, and counts no failure. */
    void releaseReceived(long nowMillis) {
        out.all().stream()
                .filter(message -> message.consumer == null)
                .sorted(QueuedMessage.BY_ID)
                .toList()
                .forEach(message -> settle(message, Settlement.RELEASE, nowMillis));
    }

    private static long later(long nowMillis, long millis) {
        long then = nowMillis + millis;
        return then < nowMillis ? NEVER : then;
    }
}
