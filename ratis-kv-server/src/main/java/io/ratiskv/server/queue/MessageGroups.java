package io.ratiskv.server.queue;

import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the message groups of one queue. Only a group's first message may be delivered, and only while the group is
 * not held. A group is held while one of its messages is with a consumer, is waiting after a failure, or is a dead
 * letter for which the group must wait.
 */
final class MessageGroups {
    /** The groups scanned to find the stuck ones. Other groups are held only because a consumer holds their message. */
    private static final int SCANNED_MAX = 10_000;

    private final NavigableSet<QueuedMessage> ready = new TreeSet<>(QueuedMessage.BY_GROUP);
    private final NavigableMap<String, Hold> holds = new TreeMap<>();
    private final ColdQueue cold;

    /** The stuck groups that no cold message holds. Those that one holds are all stuck. */
    private int stuck;

    MessageGroups(ColdQueue cold) {
        this.cold = cold;
    }

    /** The messages in memory for which a group waits. */
    private static final class Hold {
        @Nullable
        QueuedMessage message;

        int deadLetters;

        boolean isStuck() {
            return deadLetters > 0 || (message != null && message.state == MessageState.DELAYED);
        }
    }

    /** Whether none of the group's messages may go. */
    boolean isHeld(String group) {
        return (!holds.isEmpty() && holds.containsKey(group)) || cold.isHeld(group);
    }

    /** Whether a message that becomes ready may go next in its group. */
    boolean wouldBeFirst(QueuedMessage message) {
        if (isHeld(message.group)) {
            return false;
        }
        QueuedMessage inMemory = firstInMemory(message.group);
        if (inMemory != null && inMemory.id < message.id) {
            return false;
        }
        ColdQueue.FirstOfGroup onDisk = cold.firstOf(message.group);
        return onDisk == null || message.id < onDisk.id();
    }

    /** The group's first ready message in memory. */
    @Nullable
    QueuedMessage firstInMemory(String group) {
        QueuedMessage first = ready.ceiling(MessageQueue.mark(0, group, 0));
        return first != null && first.group.equals(group) ? first : null;
    }

    void add(QueuedMessage message) {
        ready.add(message);
    }

    void remove(QueuedMessage message) {
        ready.remove(message);
    }

    /** No other message of its group is delivered until this one is removed or ready again. */
    void hold(QueuedMessage message) {
        Hold hold = holds.computeIfAbsent(message.group, any -> new Hold());
        hold.message = message;
        countStuck(message.group, hold.isStuck() && hold.deadLetters == 0 ? 1 : 0);
    }

    /** The message holds its group no more, if it did. */
    void release(QueuedMessage message) {
        Hold hold = holds.get(message.group);
        if (hold == null || hold.message != message) {
            return;
        }
        countStuck(message.group, hold.isStuck() && hold.deadLetters == 0 ? -1 : 0);
        hold.message = null;
        forgetIfFree(message.group, hold);
    }

    /** The group waits for one more dead letter, or one less. */
    void holdForDead(String group, int letters) {
        Hold hold = holds.computeIfAbsent(group, any -> new Hold());
        boolean before = hold.isStuck();
        hold.deadLetters += letters;
        countStuck(group, (hold.isStuck() ? 1 : 0) - (before ? 1 : 0));
        forgetIfFree(group, hold);
    }

    private void countStuck(String group, int change) {
        if (change != 0 && !cold.isHeld(group)) {
            stuck += change;
        }
    }

    /** A waiting message of this queue has become cold. */
    void cooled(QueuedMessage message) {
        if (holdsWhileWaiting(message)) {
            release(message);
            changeColdHold(message.group, message.id, 0);
        } else if (message.hasGroup()) {
            remove(message);
        }
    }

    /** The inverse of {@link #cooled}. */
    void warmed(QueuedMessage message) {
        if (holdsWhileWaiting(message)) {
            changeColdHold(message.group, -message.id, 0);
            hold(message);
        } else if (message.hasGroup() && message.state == MessageState.READY) {
            add(message);
        }
    }

    private static boolean holdsWhileWaiting(QueuedMessage message) {
        return message.hasGroup() && message.state == MessageState.DELAYED && message.wasDelivered();
    }

    /** A dead letter that holds the group has become cold (1), or has returned to memory (-1). */
    void moveDeadLetterHold(String group, int sign) {
        holdForDead(group, -sign);
        changeColdHold(group, 0, sign);
    }

    private void changeColdHold(String group, long failedId, int deadLetters) {
        int change = cold.changeHold(group, failedId, deadLetters);
        Hold inMemory = holds.get(group);
        if (inMemory != null && inMemory.isStuck()) {
            stuck -= change;
        }
    }

    private void forgetIfFree(String group, Hold hold) {
        if (hold.message == null && hold.deadLetters == 0) {
            holds.remove(group);
        }
    }

    /** Groups that wait because a message of them failed or is a dead letter. */
    int stuck() {
        return stuck + cold.heldGroups();
    }

    /** The first of those that are {@link #stuck}. */
    List<StuckGroup> stuck(int limit) {
        List<StuckGroup> found = new ArrayList<>();
        NavigableMap<String, Long> coldHolds = cold.firstHolds(limit);
        // No group has an empty name.
        String group = "";
        for (int scanned = 0; scanned < SCANNED_MAX && found.size() < limit; scanned++) {
            String inMemory = holds.higherKey(group);
            String onDisk = coldHolds.higherKey(group);
            String next = inMemory == null || (onDisk != null && onDisk.compareTo(inMemory) < 0) ? onDisk : inMemory;
            if (next == null) {
                break;
            }
            group = next;
            Hold hold = holds.get(group);
            if (coldHolds.containsKey(group) || (hold != null && hold.isStuck())) {
                QueuedMessage failed = hold == null ? null : hold.message;
                long failedId = failed == null ? coldHolds.getOrDefault(group, 0L) : failed.id;
                found.add(new StuckGroup(group, failedId, waiting(group)));
            }
        }
        return found;
    }

    private int waiting(String group) {
        int count = 0;
        for (QueuedMessage message : ready.tailSet(MessageQueue.mark(0, group, 0))) {
            if (count >= StuckGroup.COUNTED_MAX || !message.group.equals(group)) {
                break;
            }
            count++;
        }
        return count + cold.readyIn(group, StuckGroup.COUNTED_MAX - count);
    }
}
