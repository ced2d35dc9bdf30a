package io.ratiskv.server.queue;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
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
    private int stuck;

    /** Why a group waits. */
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
        return !holds.isEmpty() && holds.containsKey(group);
    }

    /** The message of the group that may go next; null if none may. */
    @Nullable
    QueuedMessage first(String group) {
        if (isHeld(group)) {
            return null;
        }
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
        stuck += hold.isStuck() && hold.deadLetters == 0 ? 1 : 0;
    }

    /** The message holds its group no more, if it did. */
    void release(QueuedMessage message) {
        Hold hold = holds.get(message.group);
        if (hold == null || hold.message != message) {
            return;
        }
        stuck -= hold.isStuck() && hold.deadLetters == 0 ? 1 : 0;
        hold.message = null;
        forgetIfFree(message.group, hold);
    }

    /** The group waits for one more dead letter, or one less. */
    void holdForDead(String group, int letters) {
        Hold hold = holds.computeIfAbsent(group, any -> new Hold());
        boolean before = hold.isStuck();
        hold.deadLetters += letters;
        stuck += (hold.isStuck() ? 1 : 0) - (before ? 1 : 0);
        forgetIfFree(group, hold);
    }

    private void forgetIfFree(String group, Hold hold) {
        if (hold.message == null && hold.deadLetters == 0) {
            holds.remove(group);
        }
    }

    /** Groups that wait because a message of them failed or is a dead letter. */
    int stuck() {
        return stuck;
    }

    /** The first of those that are {@link #stuck}. */
    List<StuckGroup> stuck(int limit) {
        List<StuckGroup> found = new ArrayList<>();
        int scanned = 0;
        for (Map.Entry<String, Hold> held : holds.entrySet()) {
            if (found.size() >= limit || scanned++ >= SCANNED_MAX) {
                break;
            }
            if (held.getValue().isStuck()) {
                QueuedMessage failed = held.getValue().message;
                found.add(new StuckGroup(held.getKey(), failed == null ? 0 : failed.id, waiting(held.getKey())));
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
        return count;
    }
}
