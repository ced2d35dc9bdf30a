package io.ratiskv.server.queue;

import io.ratiskv.server.queue.QueueRefusedException.Reason;
import io.ratiskv.server.storage.Prefetcher;
import io.ratiskv.server.storage.RocksStore;
import io.ratiskv.server.storage.StoreBatch;
import io.ratiskv.server.work.EntryWork;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongConsumer;
import java.util.function.LongUnaryOperator;
import java.util.function.Predicate;

/**
 * Holds all queues with their messages, consumers and topics. It is replicated: outcomes depend only on the calls and
 * their times.
 *
 * <p>A command's sends and settlements go through {@link #begin}, so that they commit atomically. After each command,
 * {@link #handOut} assigns messages to the consumers that have capacity.
 *
 * <p>Thread: the writer, or a holder of its lock.
 */
public final class QueueTable {
    /** The time when no timer will fire. */
    public static final long NEVER = QueuedMessage.NEVER;

    final LastNumbers last = new LastNumbers();
    final EntryBudget budget = new EntryBudget();
    final QueueRows rows = new QueueRows(budget.work);
    private final QueueRoutes routes = new QueueRoutes();
    final TopicTable topics = new TopicTable(rows, routes);
    final ConsumerTable consumers = new ConsumerTable(rows);
    final QueueDirectory queues;
    final MessageTiers tiers;
    final LeakedHolds leakedHolds;
    final MessageTable messages;
    final WithheldQueues withheld;
    private final QueueView view;

    /** The log format of the store. Set before each command, and therefore not stored. */
    private int format;

    /** Tests put something weaker in its place. */
    HandOut handOut;

    /**
     * The number of messages that were moved or deleted.
     *
     * @param nextId the id at which to continue; 0 if nothing is left
     */
    public record Moved(int messages, long nextId) {}

    /** See {@link QueueTable#handOut(long, LongConsumer)}. */
    interface HandOut {
        void handOut(long nowMillis, LongConsumer effects);
    }

    private QueueTable(ColdRows cold) {
        queues = new QueueDirectory(rows, last, routes, cold);
        tiers = queues.tiers();
        leakedHolds = new LeakedHolds(queues, rows);
        messages = new MessageTable(queues, rows, last, budget, leakedHolds);
        withheld = new WithheldQueues(queues, topics, rows);
        view = new QueueView(queues, topics, consumers, messages, routes, withheld);
        handOut = messages::handOut;
    }

    /** Reads all but the cold messages and message ids. The table reads those from the store when it needs them. */
    public static QueueTable load(RocksStore store) {
        return load(store, false);
    }

    /** Like the other overload, for a state in which a restore may have paused all queues. */
    public static QueueTable load(RocksStore store, boolean allPaused) {
        QueueTable table = new QueueTable(new ColdRows(store));
        QueueLoader.load(store, table);
        table.queues.pauseAll(allPaused);
        table.queues.after("").forEach(table.queues::updateBacklog);
        table.queues.after("").forEach(table.routes::update);
        return table;
    }

    /** An empty table that keeps everything in memory. */
    static QueueTable empty() {
        return new QueueTable(new ColdRows(null));
    }

    /**
     * A new queue, or other settings for one that is there. Its dead-letter queue is made if it is not there.
     *
     * @return whether it is new
     * @throws QueueRefusedException {@code TOO_MANY} or {@code OTHER_LEASE}
     */
    public boolean define(QueueSettings settings) {
        MessageQueue known = queues.find(settings.name());
        MessageQueue letters = queues.find(settings.deadLetterQueue());
        if (letters != null && letters.settings.lease() != 0 && letters.settings.lease() != settings.lease()) {
            throw new QueueRefusedException(
                    Reason.OTHER_LEASE,
                    "queue.define.dead_letter_queue",
                    0,
                    "queue " + letters.id.name() + " is temporary, and only serves queues with the same lease");
        }
        boolean addsLetters = !settings.holdsDeadLetters() && needsPlace(settings.deadLetterQueue());
        int more = (needsPlace(settings.name()) ? 1 : 0) + (addsLetters ? 1 : 0);
        int taken = queues.size() + (budget.isFormat6 ? queues.reservedCount() : 0);
        // Below log format 6, the new dead-letter queue of an existing queue is not limited.
        if (more > 0 && (known == null || budget.isFormat6) && taken + more > QueueBounds.queuesMax(format)) {
            throw QueueRefusedException.tooMany("queues", QueueBounds.queuesMax(format));
        }
        MessageQueue queue = known != null ? known : queues.create(settings);
        queues.redefine(queue, settings);
        routes.update(queue);
        rows.changed(queue);
        if (budget.isFormat6) {
            // The limit of failures decides whether a waiting suspect must run alone.
            queues.updateBacklog(queue);
        }
        if (!settings.holdsDeadLetters()) {
            queues.deadLettersOf(queue);
        }
        withheld.redefined(settings);
        return known == null;
    }

    /** From log format 6 on, a deleted dead-letter queue keeps its place within the limit while a queue uses it. */
    private boolean needsPlace(String name) {
        return queues.find(name) == null && !(budget.isFormat6 && queues.isReserved(name));
    }

    /** A paused queue takes messages and hands none out. */
    public void pause(String name, boolean paused) {
        MessageQueue queue = queues.require(name);
        queue.paused = paused;
        rows.changed(queue);
        queues.changed(queue);
    }

    /** Ends the pause of all queues, if there is one. Queues that were paused individually stay so. */
    public void resumeAll() {
        if (queues.areAllPaused()) {
            queues.pauseAll(false);
            queues.after("").forEach(queues::changed);
        }
    }

    /**
     * Deletes the messages in this id range that no consumer holds, at most {@link QueueBounds#MOVED_PER_COMMAND_MAX}.
     */
    public Moved purge(String name, long firstId, long lastId) {
        return eachOf(queues.require(name), firstId, lastId, message -> {
            messages.drop(message, DroppedMessages.Reason.PURGED);
            return true;
        });
    }

    /** Sends dead letters back to where they came from, with new counts; as {@link #purge}. */
    public Moved redrive(String name, long firstId, long lastId, long nowMillis) {
        return eachOf(queues.require(name), firstId, lastId, message -> {
            MessageQueue home = queues.find(message.sentTo.name());
            // Log format 4 lets a dead letter return to its queue and still hold its group.
            boolean blocksItself = budget.isBounded() && message.holdsGroup && message.sentTo.equals(message.queue.id);
            if (home == null || (home == message.queue && !blocksItself)) {
                return false;
            }
            messages.redrive(message, home, nowMillis);
            return true;
        });
    }

    /** Applies {@code step} to messages that no consumer has; it returns whether it has changed the message. */
    private Moved eachOf(MessageQueue queue, long firstId, long lastId, Predicate<QueuedMessage> step) {
        Some some = Some.of(queue.waiting(firstId), lastId == 0 ? Long.MAX_VALUE : lastId);
        budget.work.charge((long) EntryWork.ROW_READ * some.messages().size());
        some.messages().forEach(tiers::warm);
        int moved = 0;
        for (QueuedMessage message : some.messages()) {
            moved += step.test(message) ? 1 : 0;
        }
        return new Moved(moved, some.nextId());
    }

    /**
     * As many messages as one command may change, and the id of the one after them. All must be warmed before the first
     * changes, because a change can warm the next message of a group.
     */
    private record Some(List<QueuedMessage> messages, long nextId) {
        static Some of(Iterator<QueuedMessage> ascending, long lastId) {
            List<QueuedMessage> messages = new ArrayList<>();
            while (ascending.hasNext()) {
                QueuedMessage next = ascending.next();
                if (next.id > lastId) {
                    break;
                }
                if (messages.size() == QueueBounds.MOVED_PER_COMMAND_MAX) {
                    return new Some(messages, next.id);
                }
                messages.add(next);
            }
            return new Some(messages, 0);
        }
    }

    /**
     * Ends a queue, its consumers and its bindings.
     *
     * @param force with its messages, those that are out included. If there are more than one command may delete, the
     *     queue is paused and stays until the next call
     * @param withLetters also the queue that {@link #ownDeadLetterQueue} returns
     * @throws QueueRefusedException {@code QUEUE_NOT_EMPTY}
     */
    public Moved delete(String name, boolean force, boolean withLetters) {
        List<MessageQueue> all = new ArrayList<>(List.of(queues.require(name)));
        if (withLetters) {
            ownDeadLetterQueue(name).map(queues::require).ifPresent(all::add);
        }
        int dropped = 0;
        for (MessageQueue queue : all) {
            if (queue.messages() > 0 && !force) {
                throw new QueueRefusedException(
                        Reason.QUEUE_NOT_EMPTY,
                        queue.id.name(),
                        0,
                        "queue " + queue.id.name() + " has " + queue.messages()
                                + " messages: purge it first, or force it");
            }
            Moved some = dropSome(queue, DroppedMessages.Reason.QUEUE_DELETED);
            dropped += some.messages();
            if (queue.messages() > 0) {
                pause(name, true);
                return new Moved(dropped, some.nextId());
            }
        }
        for (MessageQueue queue : all) {
            List.copyOf(queue.allConsumers()).forEach(this::end);
            unbindAll(queue);
            remove(queue);
            withheld.messagesChanged(queue);
        }
        return new Moved(dropped, 0);
    }

    /** The dead-letter queue of a queue, unless another queue uses it or it is an ordinary queue. */
    public Optional<String> ownDeadLetterQueue(String name) {
        return Optional.ofNullable(queues.find(name))
                .map(queue -> queues.find(queue.settings.deadLetterQueue()))
                .filter(letters -> letters.settings.holdsDeadLetters())
                .map(letters -> letters.id.name())
                .filter(queues::hasOneSource);
    }

    private Moved dropSome(MessageQueue queue, DroppedMessages.Reason reason) {
        Some some = Some.of(queue.all(0), Long.MAX_VALUE);
        some.messages().forEach(tiers::warm);
        some.messages().forEach(message -> messages.drop(message, reason));
        return new Moved(some.messages().size(), some.nextId());
    }

    private void unbindAll(MessageQueue queue) {
        topics.topicsOf(queue).forEach(topic -> unbind(topic, queue.id.name(), ""));
    }

    private void remove(MessageQueue queue) {
        budget.work.charge((long) EntryWork.ROW_READ * consumers.endedCount());
        consumers.forgetEnded(queue);
        leakedHolds.forget(queue);
        queues.remove(queue);
    }

    /**
     * The queue gets a copy of what is sent to the topic from now on.
     *
     * @param pattern that routing keys must match; empty: all do
     * @param owner see {@link BindingOwner}
     * @return whether that is new
     * @throws QueueRefusedException {@code TOO_MANY}
     */
    public boolean bind(String topic, String queue, String pattern, long owner) {
        WithheldQueues.Key key = new WithheldQueues.Key(topic, queue, pattern.isEmpty() ? TopicBindings.ALL : pattern);
        MessageQueue bound = queues.require(queue);
        withheld.requireRoom(key);
        boolean isNew = topics.bind(topic, bound, key.pattern(), owner, format);
        if (owner == BindingOwner.UNKNOWN) {
            withheld.bindingsChanged(topic, queue);
        } else {
            // The new owner has the permission, or is checked when permissions become required.
            withheld.remove(key);
        }
        return isNew;
    }

    /**
     * Sets what a topic does with the messages that match no binding.
     *
     * @return whether the topic had no definition before
     * @throws QueueRefusedException {@code TOO_MANY}
     */
    public boolean defineTopic(String topic, Unrouted unrouted) {
        return topics.define(topic, unrouted);
    }

    /** Sets whether readers of the bound queue need the permission for the topic; see {@link WithheldQueues}. */
    public void withhold(OwnedBinding binding, boolean isWithheld) {
        WithheldQueues.Key key = new WithheldQueues.Key(binding.topic(), binding.queue(), binding.pattern());
        if (isWithheld) {
            withheld.add(key, binding.queue());
        } else {
            withheld.remove(key);
        }
    }

    /** Removes one pattern of the queue, or all of them if {@code pattern} is empty. */
    public void unbind(String topic, String queue, String pattern) {
        topics.unbind(topic, queues.require(queue), pattern, format);
        withheld.bindingsChanged(topic, queue);
    }

    /**
     * Registers a consumer, or changes its prefetch and, from log format 5 on, its workers.
     *
     * @param lease the lease with which it ends
     * @param workers how many messages it processes at a time; only that many can fail by a timeout or a crash
     * @param name for display
     */
    public void open(long id, String queue, long lease, int prefetch, int workers, String name, long nowMillis) {
        int allowed = budget.isBounded() ? consumers.allowedPrefetch(id, prefetch) : prefetch;
        Consumer consumer = new Consumer(id, queues.require(queue), lease, workers, allowed, name);
        consumers.open(consumer, QueueBounds.consumersMax(format));
        queues.changed(consumer.queue);
        // A registered consumer keeps its queue, whichever queue the request names.
        Consumer registered = Objects.requireNonNull(consumers.find(id));
        queues.updateBacklog(registered.queue);
        if (budget.isBounded() && registered.workers != workers) {
            registered.changeWorkers(workers).forEach(started -> messages.startHandlerTime(started, nowMillis));
        }
    }

    /**
     * Delivers the next messages without a consumer, and returns their number. Each delivery lasts until it is settled
     * or times out. Delivery stops at a token that is in use.
     *
     * @param tokens one for each wanted message; greater than any that a consumer gets
     * @param timeoutMillis 0 for the queue's handler time
     * @param effects receives the ids of the messages, for the hash
     * @throws QueueRefusedException {@code QUEUE_NOT_FOUND} or {@code TOO_MANY}
     */
    public int receive(String name, List<Long> tokens, long timeoutMillis, long nowMillis, LongConsumer effects) {
        MessageQueue queue = queues.require(name);
        long millis = timeoutMillis == 0 ? queue.settings.handlerMillis() : timeoutMillis;
        return messages.receive(queue, tokens, millis, nowMillis, effects);
    }

    /** Takes back what a consumer has; nothing of it counts as failed. Nothing to do if there is none. */
    public void close(long id, long nowMillis) {
        Consumer consumer = consumers.find(id);
        if (consumer != null) {
            end(consumer, 0, nowMillis);
        }
    }

    /** Ends the queues and the consumers of a lease. Later entries drop the messages of the queues. */
    public void leaseEnded(long lease, long nowMillis) {
        for (MessageQueue queue : queues.ofLease(lease)) {
            List.copyOf(queue.allConsumers()).forEach(consumer -> end(consumer, 0, nowMillis));
            unbindAll(queue);
            queues.end(queue);
            withheld.messagesChanged(queue);
        }
        consumers.ofLease(lease).forEach(consumer -> end(consumer, consumer.workers, nowMillis));
    }

    /** The consumer's tokens are invalid from now on, even if a later entry takes back its messages. */
    private void end(Consumer consumer, int failed, long nowMillis) {
        if (budget.mayTakeBack() || consumer.held.isEmpty()) {
            budget.countTakenBack(messages.takeBackAll(consumer, failed, nowMillis));
        } else {
            consumers.deferTakeBack(consumer, failed);
        }
        end(consumer);
    }

    private void end(Consumer consumer) {
        consumers.remove(consumer);
        queues.updateBacklog(consumer.queue);
        messages.wake(consumer);
    }

    /**
     * Begins a log entry, and continues the work that earlier entries had no budget for.
     *
     * @param bounded whether the store has log format 5 or later, this entry included
     */
    public void beginEntry(boolean bounded, long nowMillis) {
        budget.beginEntry(bounded);
        if (!bounded) {
            return;
        }
        leakedHolds.releaseAll();
        while (consumers.hasEnded() && budget.mayTakeBack()) {
            budget.countTakenBack(messages.takeBackAll(consumers.takeEnded(), nowMillis));
        }
        budget.work.beginShare();
        dropEnded();
        budget.work.beginShare();
        messages.evictOutstanding(nowMillis);
        queues.resumeBacklog();
    }

    private void dropEnded() {
        int work = 0;
        for (MessageQueue queue = queues.firstEnded();
                queue != null && work < QueueBounds.DUE_PER_ENTRY_MAX && budget.work.hasShare();
                queue = queues.firstEnded()) {
            work += 1 + dropSome(queue, DroppedMessages.Reason.LEASE_ENDED).messages();
            if (queue.messages() == 0) {
                remove(queue);
            }
        }
    }

    /**
     * Selects the rules for {@linkplain Consumer#accepts suspects} and for the limits. Called before each
     * entry and each command.
     */
    public void useFormat(int storeFormat) {
        format = storeFormat;
        budget.isFormat6 = storeFormat >= 6;
    }

    /** Sets the wall-clock time that is stored with the messages of this entry; 0 for none. It decides nothing. */
    public void useSendTime(long wallMillis) {
        messages.sendTimeMillis = wallMillis;
    }

    /** Whether sends and settlements may have to read the store. */
    public boolean hasColdRows() {
        return tiers.coldMessages() > 0 || messages.known().hasCold();
    }

    /** Adds the reads of sending a message. Its group and its id may be empty. */
    public void prefetchSend(String name, String group, String messageId, Prefetcher.Batch reads) {
        MessageQueue queue = queues.find(name);
        if (queue != null) {
            queue.cold.prefetchGroup(group, reads);
            messages.known().prefetch(queue.id.number(), messageId, reads);
        }
    }

    /** Adds the reads of settling a delivery. */
    public void prefetchSettlement(long token, Prefetcher.Batch reads) {
        QueuedMessage message = messages.delivered(token);
        if (message != null) {
            message.queue.cold.prefetchGroup(message.group, reads);
        }
    }

    /** Starts the queue operations of one command. They are checked while it runs, and performed when it commits. */
    public QueueChanges begin(long nowMillis) {
        return new QueueChanges(queues, topics, messages, last, budget, nowMillis);
    }

    /**
     * Does what is due by now, in the order of time; at most {@link QueueBounds#DUE_PER_ENTRY_MAX}. Called before the
     * commands of each entry.
     */
    public void expire(long nowMillis) {
        budget.work.beginShare();
        messages.expire(nowMillis);
    }

    /**
     * Log time at which a message is due; 0 if an entry has left work for the next; {@link #NEVER} if nothing is due.
     */
    public long nextWakeMillis() {
        boolean unfinished =
                budget.isBounded() && (consumers.hasEnded() || queues.hasBacklog() || queues.firstEnded() != null);
        return unfinished || queues.firstEvicting() != null ? 0 : messages.nextWakeMillis();
    }

    /** Log time at which the next remembered message id expires; {@link #NEVER} if there is none. */
    public long nextIdExpiryMillis() {
        return messages.known().nextExpiryMillis();
    }

    /**
     * Assigns the messages of changed queues to the consumers that have capacity.
     *
     * @param effects receives, for the hash, what no response contains: which consumer holds which message, and the
     *     state of the queues
     */
    public void handOut(long nowMillis, LongConsumer effects) {
        queues.peekChanged().forEach(withheld::messagesChanged);
        handOut.handOut(nowMillis, effects);
        withheld.endCommand(effects);
    }

    /** Consumers that have got or lost messages since the last call. */
    public Set<Long> takeWoken() {
        return messages.takeWoken();
    }

    /** The queues that have changed since the last call, and had messages to {@link #receive} afterwards. */
    public Set<String> takeOffering() {
        return messages.takeOffering();
    }

    /** Continues message ids and delivery tokens after the numbers that the function gives for the last ones. */
    public void moveIds(LongUnaryOperator move) {
        last.message = move.applyAsLong(last.message);
        last.token = move.applyAsLong(last.token);
        rows.countersChanged();
    }

    /** Ends all consumers and takes back all deliveries, because they belong to an earlier cluster. */
    public void takeBackAll(long nowMillis) {
        if (queues.size() == 0) {
            return;
        }
        while (consumers.hasEnded()) {
            messages.takeBackAll(consumers.takeEnded(), nowMillis);
        }
        for (Consumer consumer : consumers.all()) {
            messages.takeBackAll(consumer, 0, nowMillis);
            end(consumer);
        }
        messages.releaseReceived(nowMillis);
        queues.after("").forEach(rows::changed);
    }

    /**
     * Puts everything that changed since the last call into the batch, which must be written before the table is used
     * again.
     *
     * @param store has received every earlier batch
     */
    public void save(StoreBatch batch, RocksStore store) {
        if (budget.isBounded()) {
            tiers.coolSurplus(messages.waitingInMemory(), store);
        }
        tiers.cold.save(batch);
        rows.save(batch, store, last, budget);
    }

    /** An estimate of the heap and batch bytes of the changes that are not saved yet. */
    public long unsavedBytes() {
        return (rows.unsavedRows() + tiers.cold.unsavedRows()) * QueueRows.UNSAVED_ROW_BYTES;
    }

    /** The work of the current entry, to which the other tables add theirs. */
    public EntryWork work() {
        return budget.work;
    }

    /** What it is like now. */
    public QueueView view() {
        return view;
    }
}
