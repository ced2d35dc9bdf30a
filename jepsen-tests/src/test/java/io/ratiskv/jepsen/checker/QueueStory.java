package io.ratiskv.jepsen.checker;

import io.ratiskv.jepsen.history.Call;
import io.ratiskv.jepsen.history.Completion;
import io.ratiskv.jepsen.history.QueueAnswer;
import io.ratiskv.jepsen.history.QueueAnswer.Data;
import io.ratiskv.jepsen.history.QueueMessage;
import io.ratiskv.jepsen.history.QueueRequest;
import io.ratiskv.jepsen.history.QueueRequest.Commit;
import io.ratiskv.jepsen.history.QueueSettlement;
import io.ratiskv.jepsen.history.QueueSettlement.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Builds a queue history call by call. Calls take no time. The builder tracks the keys that acknowledged commits put;
 * the test supplies everything else.
 */
final class QueueStory {
    static final String QUEUE = "q";
    private static final int CONSUMER = 0;
    private static final int WATCHER = 1;

    private final List<Call<QueueRequest, QueueAnswer>> calls = new ArrayList<>();
    private final TreeMap<String, QueueAnswer.Key> keys = new TreeMap<>();
    private int event;
    private long nowMillis;
    private long revision;

    QueueStory() {
        call("define", new QueueRequest.Define(QUEUE, 3, 2), new QueueAnswer.Done());
    }

    static QueueMessage message(String name) {
        return QueueMessage.of(name, QUEUE);
    }

    QueueStory after(long millis) {
        nowMillis += millis;
        return this;
    }

    /** In one commit with the key {@code data/NAME} of the first message. */
    QueueStory send(QueueMessage... messages) {
        return commit(Completion.OK, "data/" + messages[0].name(), List.of(messages), null, "");
    }

    /** Ends unknown; whether it took effect is for the caller to know. */
    QueueStory sendUnknown(boolean happens, QueueMessage message) {
        String key = "data/" + message.name();
        if (happens) {
            put(key, 0);
        }
        return call(Completion.INFO, "send", new Commit(key, List.of(message), null), null, "");
    }

    QueueStory refused(String why, QueueMessage message) {
        return commit(Completion.FAIL, "data/" + message.name(), List.of(message), null, why);
    }

    QueueStory receive(String name, long id, long token, int failures) {
        return receive(QUEUE, new QueueAnswer.Received(name, id, token, failures, Data.THERE));
    }

    QueueStory letter(String name, long id, long token, int failures) {
        return receive(QUEUE + ".dead", new QueueAnswer.Received(name, id, token, failures, Data.UNREAD));
    }

    QueueStory receive(String queue, QueueAnswer.Received received) {
        return call("receive", new QueueRequest.Receive(queue), received);
    }

    /** With its effect, and further messages. */
    QueueStory done(String name, long token, QueueMessage... further) {
        return commit(Completion.OK, "effect/" + name, List.of(further), new QueueSettlement(token, Kind.DONE, 0), "");
    }

    QueueStory settle(long token, Kind kind) {
        return commit(Completion.OK, "", List.of(), new QueueSettlement(token, kind, 0), "");
    }

    QueueStory leasesAlive(boolean all) {
        return call(WATCHER, Completion.OK, "leases", new QueueRequest.CheckLeases(), new QueueAnswer.Alive(all), "");
    }

    /** The consumer is a process that is stopped now and then. */
    QueueStory isStopped() {
        return call("leases", new QueueRequest.CheckLeases(), new QueueAnswer.Alive(false));
    }

    QueueStory length(String queue, long messages) {
        return call("length", new QueueRequest.Length(queue), new QueueAnswer.Messages(messages));
    }

    /** The key was put, and no call has reported it. */
    QueueStory put(String key, long token) {
        QueueAnswer.Key before = keys.get(key);
        keys.put(key, new QueueAnswer.Key(key, before == null ? 1 : before.version() + 1, ++revision, token));
        return this;
    }

    QueueStory lose(String key) {
        keys.remove(key);
        return this;
    }

    /** All queues are empty, and everything is read. */
    List<Call<QueueRequest, QueueAnswer>> end() {
        length(QUEUE, 0);
        length(QUEUE + ".dead", 0);
        return endAsIs();
    }

    List<Call<QueueRequest, QueueAnswer>> endAsIs() {
        call("read", new QueueRequest.ReadAll(), new QueueAnswer.State(List.copyOf(keys.values())));
        return calls;
    }

    private QueueStory commit(
            Completion how, String key, List<QueueMessage> sends, @Nullable QueueSettlement settles, String note) {
        if (how == Completion.OK && !key.isEmpty()) {
            put(key, settles == null ? 0 : settles.token());
        }
        return call(
                how,
                settles == null ? "send" : "settle",
                new Commit(key, sends, settles),
                how == Completion.OK ? new QueueAnswer.Done() : null,
                note);
    }

    private QueueStory call(String function, QueueRequest input, QueueAnswer output) {
        return call(Completion.OK, function, input, output, "");
    }

    private QueueStory call(
            Completion how, String function, QueueRequest input, @Nullable QueueAnswer output, String note) {
        return call(CONSUMER, how, function, input, output, note);
    }

    private QueueStory call(
            int process,
            Completion how,
            String function,
            QueueRequest input,
            @Nullable QueueAnswer output,
            String note) {
        long nanos = nowMillis * 1_000_000;
        calls.add(new Call<>(process, function, input, output, how, event++, event++, nanos, nanos, note));
        return this;
    }
}
