package io.ratiskv.jepsen.history;

import io.ratiskv.jepsen.history.EdnText.Keyword;
import io.ratiskv.jepsen.history.QueueRequest.Commit;
import io.ratiskv.jepsen.history.QueueResponse.Data;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Converts queue histories to and from EDN. Only this module's checker reads this format. */
public final class QueueForm implements EdnForm<QueueRequest, QueueResponse> {
    @Override
    public String function(QueueRequest input) {
        if (input instanceof Commit commit) {
            return commit.settles() == null ? "send" : "settle";
        }
        return input instanceof QueueRequest.Define
                ? "define"
                : input instanceof QueueRequest.Receive
                        ? "receive"
                        : input instanceof QueueRequest.CheckLeases
                                ? "leases"
                                : input instanceof QueueRequest.Length ? "length" : "read";
    }

    @Override
    public @Nullable Object asked(QueueRequest input) {
        if (input instanceof Commit commit) {
            return commit(commit);
        }
        if (input instanceof QueueRequest.Define define) {
            return List.of(define.queue(), define.messagesMax(), define.failuresMax());
        }
        return input instanceof QueueRequest.Receive receive
                ? receive.queue()
                : input instanceof QueueRequest.Length length ? length.queue() : null;
    }

    private static Map<Keyword, Object> commit(Commit commit) {
        Map<Keyword, Object> value = new LinkedHashMap<>();
        put(value, "key", commit.key(), "");
        if (!commit.sends().isEmpty()) {
            value.put(
                    new Keyword("send"),
                    commit.sends().stream().map(QueueForm::message).toList());
        }
        QueueSettlement settles = commit.settles();
        if (settles != null) {
            value.put(
                    new Keyword(settles.kind().name().toLowerCase(Locale.ROOT)),
                    List.of(settles.token(), settles.delayMillis()));
        }
        return value;
    }

    private static Map<Keyword, Object> message(QueueMessage message) {
        Map<Keyword, Object> value = new LinkedHashMap<>();
        put(value, "name", message.name(), "");
        put(value, "queue", message.queue(), "");
        put(value, "group", message.group(), "");
        put(value, "priority", (long) message.priority(), 0L);
        put(value, "delay-ms", message.delayMillis(), 0L);
        put(value, "time-to-live-ms", message.timeToLiveMillis(), 0L);
        put(value, "id", message.messageId(), "");
        return value;
    }

    private static void put(Map<Keyword, Object> map, String name, Object value, Object usual) {
        if (!value.equals(usual)) {
            map.put(new Keyword(name), value);
        }
    }

    @Override
    public @Nullable Object answered(QueueRequest input, QueueResponse output) {
        if (output instanceof QueueResponse.Received message) {
            return List.of(
                    message.name(),
                    message.id(),
                    message.token(),
                    message.failures(),
                    new Keyword(message.data().name().toLowerCase(Locale.ROOT)),
                    message.reason());
        }
        if (output instanceof QueueResponse.State state) {
            return state.keys().stream()
                    .map(key -> List.of(key.name(), key.version(), key.revision(), key.token()))
                    .toList();
        }
        return output instanceof QueueResponse.Messages messages
                ? (Object) messages.count()
                : output instanceof QueueResponse.Alive alive ? (Object) alive.all() : asked(input);
    }

    @Override
    public boolean readOnly(QueueRequest input) {
        return input instanceof QueueRequest.Length
                || input instanceof QueueRequest.ReadAll
                || input instanceof QueueRequest.CheckLeases;
    }

    @Override
    public QueueRequest input(String function, @Nullable Object value) {
        return switch (function) {
            case "send", "settle" -> commit((Map<?, ?>) there(value));
            case "define" -> {
                List<?> items = (List<?>) there(value);
                yield new QueueRequest.Define((String) items.get(0), number(items.get(1)), number(items.get(2)));
            }
            case "receive" -> new QueueRequest.Receive((String) there(value));
            case "length" -> new QueueRequest.Length((String) there(value));
            case "leases" -> new QueueRequest.CheckLeases();
            case "read" -> new QueueRequest.ReadAll();
            default -> throw new IllegalArgumentException("no such function: " + function);
        };
    }

    private static Commit commit(Map<?, ?> value) {
        List<QueueMessage> sends = new ArrayList<>();
        if (value.get(new Keyword("send")) instanceof List<?> messages) {
            messages.forEach(message -> sends.add(message((Map<?, ?>) message)));
        }
        QueueSettlement settles = Arrays.stream(QueueSettlement.Kind.values())
                .filter(kind -> settled(value, kind) != null)
                .findFirst()
                .map(kind -> {
                    List<?> items = (List<?>) there(settled(value, kind));
                    return new QueueSettlement((Long) items.get(0), kind, (Long) items.get(1));
                })
                .orElse(null);
        return new Commit(text(value, "key"), sends, settles);
    }

    private static @Nullable Object settled(Map<?, ?> value, QueueSettlement.Kind kind) {
        return value.get(new Keyword(kind.name().toLowerCase(Locale.ROOT)));
    }

    private static QueueMessage message(Map<?, ?> value) {
        return new QueueMessage(
                text(value, "name"),
                text(value, "queue"),
                text(value, "group"),
                (int) number(value, "priority"),
                number(value, "delay-ms"),
                number(value, "time-to-live-ms"),
                text(value, "id"));
    }

    private static String text(Map<?, ?> value, String name) {
        return value.get(new Keyword(name)) instanceof String text ? text : "";
    }

    private static long number(Map<?, ?> value, String name) {
        return value.get(new Keyword(name)) instanceof Long number ? number : 0;
    }

    private static int number(Object value) {
        return Math.toIntExact((Long) value);
    }

    @Override
    public QueueResponse output(QueueRequest input, @Nullable Object value) {
        if (input instanceof QueueRequest.Receive) {
            List<?> items = (List<?>) there(value);
            return new QueueResponse.Received(
                    (String) items.get(0),
                    (Long) items.get(1),
                    (Long) items.get(2),
                    number(items.get(3)),
                    Data.valueOf(((Keyword) items.get(4)).name().toUpperCase(Locale.ROOT)),
                    items.size() > 5 ? (String) items.get(5) : "");
        }
        if (input instanceof QueueRequest.ReadAll) {
            return new QueueResponse.State(((List<?>) there(value))
                    .stream()
                            .map(key -> (List<?>) key)
                            .map(key -> new QueueResponse.Key(
                                    (String) key.get(0), (Long) key.get(1), (Long) key.get(2), (Long) key.get(3)))
                            .toList());
        }
        return input instanceof QueueRequest.Length
                ? new QueueResponse.Messages((Long) there(value))
                : input instanceof QueueRequest.CheckLeases
                        ? new QueueResponse.Alive((Boolean) there(value))
                        : new QueueResponse.Done();
    }

    private static Object there(@Nullable Object value) {
        return Objects.requireNonNull(value, "a value is missing");
    }
}
