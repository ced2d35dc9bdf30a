package io.ratiskv.jepsen.checker;

import io.ratiskv.jepsen.history.Call;
import io.ratiskv.jepsen.history.Completion;
import io.ratiskv.jepsen.history.QueueMessage;
import io.ratiskv.jepsen.history.QueueRequest;
import io.ratiskv.jepsen.history.QueueRequest.Commit;
import io.ratiskv.jepsen.history.QueueResponse;
import io.ratiskv.jepsen.history.QueueResponse.Data;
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
final class QueueHistoryBuilder {
    static final String QUEUE = "q";
    private static final int CONSUMER = 0;
    private static final int WATCHER = 1;

    private final List<Call<QueueRequest, QueueResponse>> calls = new ArrayList<>();
    private final TreeMap<String, QueueResponse.Key> keys = new TreeMap<>();
    private int event;
    private long nowMillis;
    private long revision;

    QueueHistoryBuilder() {
        call("define", new QueueRequest.Define(QUEUE, 3, 2), new QueueResponse.Done());
    }

    static QueueMessage message(String name) {
        return QueueMessage.of(name, QUEUE);
    }

    QueueHistoryBuilder after(long millis) {
        nowMillis += millis;
        return this;
    }

    /** In one commit with the key {@code data/NAME} of the first message. */
    QueueHistoryBuilder send(QueueMessage... messages) {
        return commit(Completion.OK, "data/" + messages[0].name(), List.of(messages), null, "");
    }

    /** Ends unknown; whether it took effect is for the caller to know. */
    QueueHistoryBuilder sendUnknown(boolean happens, QueueMessage message) {
        String key = "data/" + message.name();
        if (happens) {
            put(key, 0);
        }
        return call(Completion.INFO, "send", new Commit(key, List.of(message), null), null, "");
    }

    QueueHistoryBuilder refused(String why, QueueMessage message) {
        return commit(Completion.FAIL, "data/" + message.name(), List.of(message), null, why);
    }

    QueueHistoryBuilder receive(String name, long id, long token, int failures) {
        return receive(QUEUE, new QueueResponse.Received(name, id, token, failures, Data.THERE));
    }

    QueueHistoryBuilder letter(String name, long id, long token, int failures) {
        return receive(QUEUE + ".dead", new QueueResponse.Received(name, id, token, failures, Data.UNREAD));
    }

    QueueHistoryBuilder receive(String queue, QueueResponse.Received received) {
        return call("receive", new QueueRequest.Receive(queue), received);
    }

    /** With its effect, and further messages. */
    QueueHistoryBuilder done(String name, long token, QueueMessage... further) {
        return commit(Completion.OK, "effect/" + name, List.of(further), new QueueSettlement(token, Kind.DONE, 0), "");
    }

    QueueHistoryBuilder settle(long token, Kind kind) {
        return commit(Completion.OK, "", List.of(), new QueueSettlement(token, kind, 0), "");
    }

    QueueHistoryBuilder leasesAlive(boolean all) {
        return call(WATCHER, Completion.OK, "leases", new QueueRequest.CheckLeases(), new QueueResponse.Alive(all), "");
    }

    /** The consumer is a process that is stopped now and then. */
    QueueHistoryBuilder isStopped() {
        return call("leases", new QueueRequest.CheckLeases(), new QueueResponse.Alive(false));
    }

    QueueHistoryBuilder length(String queue, long messages) {
        return call("length", new QueueRequest.Length(queue), new QueueResponse.Messages(messages));
    }

    /** The key was put, and no call has reported it. */
    QueueHistoryBuilder put(String key, long token) {
        QueueResponse.Key before = keys.get(key);
        keys.put(key, new QueueResponse.Key(key, before == null ? 1 : before.version() + 1, ++revision, token));
        return this;
    }

    QueueHistoryBuilder lose(String key) {
        keys.remove(key);
        return this;
    }

    /** All queues are empty, and everything is read. */
    List<Call<QueueRequest, QueueResponse>> end() {
        length(QUEUE, 0);
        length(QUEUE + ".dead", 0);
        return endAsIs();
    }

    List<Call<QueueRequest, QueueResponse>> endAsIs() {
        call("read", new QueueRequest.ReadAll(), new QueueResponse.State(List.copyOf(keys.values())));
        return calls;
    }

    private QueueHistoryBuilder commit(
            Completion how, String key, List<QueueMessage> sends, @Nullable QueueSettlement settles, String note) {
        if (how == Completion.OK && !key.isEmpty()) {
            put(key, settles == null ? 0 : settles.token());
        }
        return call(
                how,
                settles == null ? "send" : "settle",
                new Commit(key, sends, settles),
                how == Completion.OK ? new QueueResponse.Done() : null,
                note);
    }

    private QueueHistoryBuilder call(String function, QueueRequest input, QueueResponse output) {
        return call(Completion.OK, function, input, output, "");
    }

    private QueueHistoryBuilder call(
            Completion how, String function, QueueRequest input, @Nullable QueueResponse output, String note) {
        return call(CONSUMER, how, function, input, output, note);
    }

    private QueueHistoryBuilder call(
            int process,
            Completion how,
            String function,
            QueueRequest input,
            @Nullable QueueResponse output,
            String note) {
        long nanos = nowMillis * 1_000_000;
        calls.add(new Call<>(process, function, input, output, how, event++, event++, nanos, nanos, note));
        return this;
    }
}
