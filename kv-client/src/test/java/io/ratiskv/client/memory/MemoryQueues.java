package io.ratiskv.client.memory;

import io.ratiskv.client.AsyncDelivery;
import io.ratiskv.client.Binding;
import io.ratiskv.client.Consume;
import io.ratiskv.client.ConsumeHandle;
import io.ratiskv.client.Deliveries;
import io.ratiskv.client.Delivery;
import io.ratiskv.client.DuplicateMessageException;
import io.ratiskv.client.Message;
import io.ratiskv.client.MessageHandler;
import io.ratiskv.client.QueueDetails;
import io.ratiskv.client.QueueInfo;
import io.ratiskv.client.QueueNotFoundException;
import io.ratiskv.client.QueueSpec;
import io.ratiskv.client.QueuedMessage;
import io.ratiskv.client.Queues;
import io.ratiskv.client.ReceivedMessage;
import io.ratiskv.client.Transaction;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Flow;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** The queues of a {@link MemoryStore}, with one consumer. They have no clock, so failed messages never return. */
final class MemoryQueues implements Queues {
    private final Map<String, Content> queues = new TreeMap<>();
    private final Set<Binding> bindings = new LinkedHashSet<>();
    private final Set<String> known = new HashSet<>();
    private long last;

    private static final class Content {
        private QueueSpec spec;
        private boolean paused;
        private final Deque<ReceivedMessage> ready = new ArrayDeque<>();
        private int failed;
        private long sent;

        Content(QueueSpec spec) {
            this.spec = spec;
        }
    }

    private Content require(String queue) {
        Content found = queues.get(queue);
        if (found == null) {
            throw new QueueNotFoundException("queue " + queue + " does not exist", queue, null);
        }
        return found;
    }

    @Override
    public boolean define(QueueSpec queue) {
        QueueSpec named = queue.deadLetterQueue().isEmpty() ? queue.deadLetterQueue(queue.name() + ".dead") : queue;
        QueueSpec whole = named.handlerTime().isZero() ? named.handlerTime(Duration.ofMinutes(10)) : named;
        queues.computeIfAbsent(whole.deadLetterQueue(), name -> new Content(QueueSpec.of(name)));
        Content known = queues.putIfAbsent(queue.name(), new Content(whole));
        if (known != null) {
            known.spec = whole;
        }
        return known == null;
    }

    @Override
    public Optional<QueueInfo> find(String queue) {
        return list().stream().filter(info -> info.name().equals(queue)).findFirst();
    }

    @Override
    public List<QueueInfo> list() {
        return queues.values().stream()
                .map(content -> new QueueInfo(
                        content.spec,
                        content.paused,
                        content.ready.size(),
                        content.failed,
                        0,
                        content.ready.stream()
                                .mapToLong(message -> message.body().length())
                                .sum(),
                        Duration.ZERO,
                        0,
                        0,
                        new QueueInfo.Counters(content.sent, 0, 0, content.failed, 0, 0, 0, 0),
                        0))
                .toList();
    }

    @Override
    public QueueDetails details(String queue) {
        require(queue);
        List<Binding> own = bindings.stream()
                .filter(binding -> binding.queue().equals(queue))
                .toList();
        return new QueueDetails(
                find(queue).orElseThrow(),
                List.of(new QueueDetails.Consumer(1, "shop", 1, 10, 1, 1, 17, Duration.ofSeconds(3))),
                List.of(new QueueDetails.HeldGroup("customer/3", 4, 17)),
                own.stream().map(Binding::topic).distinct().toList(),
                own);
    }

    @Override
    public List<QueuedMessage> peek(String queue, long afterId, int limit) {
        return require(queue).ready.stream()
                .filter(message -> message.id() > afterId)
                .limit(limit)
                .map(message -> new QueuedMessage(
                        message.sent(),
                        message.id(),
                        message.revision(),
                        QueuedMessage.State.READY,
                        Duration.ofSeconds(3),
                        Optional.empty(),
                        message.failures(),
                        "mail server is down",
                        0,
                        message.body().length()))
                .toList();
    }

    @Override
    public boolean bind(String topic, String queue) {
        return bind(topic, queue, Binding.ALL);
    }

    @Override
    public boolean bind(String topic, String queue, String pattern) {
        require(queue);
        return bindings.add(new Binding(topic, queue, pattern));
    }

    @Override
    public void unbind(String topic, String queue) {
        bindings.removeIf(
                binding -> binding.topic().equals(topic) && binding.queue().equals(queue));
    }

    @Override
    public void unbind(String topic, String queue, String pattern) {
        bindings.remove(new Binding(topic, queue, pattern));
    }

    @Override
    public List<Binding> bindings() {
        return List.copyOf(bindings);
    }

    @Override
    public Map<String, List<String>> topics() {
        return bindings.stream()
                .map(binding -> Map.entry(binding.topic(), binding.queue()))
                .distinct()
                .collect(Collectors.groupingBy(
                        Map.Entry::getKey, TreeMap::new, Collectors.mapping(Map.Entry::getValue, Collectors.toList())));
    }

    @Override
    public void pause(String queue) {
        require(queue).paused = true;
    }

    @Override
    public void resume(String queue) {
        require(queue).paused = false;
    }

    @Override
    public long purge(String queue) {
        Content content = require(queue);
        int messages = content.ready.size();
        content.ready.clear();
        return messages;
    }

    @Override
    public boolean purge(String queue, long id) {
        return require(queue).ready.removeIf(message -> message.id() == id);
    }

    @Override
    public boolean redrive(String deadLetterQueue, long id) {
        return purge(deadLetterQueue, id);
    }

    @Override
    public long deleteWithMessages(String queue) {
        delete(queue);
        return 1;
    }

    @Override
    public long redrive(String deadLetterQueue) {
        Content dead = require(deadLetterQueue);
        int messages = dead.ready.size();
        dead.ready.forEach(message -> require(message.sent().queue()).ready.add(message));
        dead.ready.clear();
        return messages;
    }

    @Override
    public void delete(String queue) {
        require(queue);
        queues.remove(queue);
    }

    @Override
    public long send(Message message) {
        if (!message.messageId().isEmpty() && !known.add(message.messageId())) {
            throw new DuplicateMessageException(
                    "queue " + message.queue() + " has got message " + message.messageId() + " before",
                    message.queue(),
                    null);
        }
        List<String> targets = message.topic().isEmpty() ? List.of(message.queue()) : subscribers(message);
        for (String queue : targets) {
            Content content = require(queue);
            content.ready.add(new ReceivedMessage(message, ++last, 1, 1, 0, "", last));
            content.sent++;
        }
        return targets.isEmpty() ? 0 : last;
    }

    /** Approximates patterns: the dots around a {@code #} are required. */
    private List<String> subscribers(Message message) {
        return bindings().stream()
                .filter(binding -> binding.topic().equals(message.topic()))
                .filter(binding -> message.routingKey()
                        .matches(binding.pattern()
                                .replace(".", "\\.")
                                .replace("*", "[^.]+")
                                .replace("#", ".*")))
                .map(Binding::queue)
                .distinct()
                .toList();
    }

    @Override
    public ConsumeHandle consume(Consume consume, MessageHandler handler) {
        throw new UnsupportedOperationException("only take() is supported");
    }

    @Override
    public Flow.Publisher<Delivery> publisher(Consume consume) {
        throw new UnsupportedOperationException("only take() is supported");
    }

    @Override
    public Deliveries take(Consume consume) {
        Content content = require(consume.queue());
        return new Deliveries() {
            @Override
            public Delivery next() {
                return poll(Duration.ZERO).orElseThrow();
            }

            @Override
            public Optional<Delivery> poll(Duration timeout) {
                return Optional.ofNullable(content.ready.poll()).map(message -> new Taken(content, message));
            }

            @Override
            public void close() {}
        };
    }

    private final class Taken implements Delivery {
        private final Content content;
        private final ReceivedMessage message;

        Taken(Content content, ReceivedMessage message) {
            this.content = content;
            this.message = message;
        }

        @Override
        public ReceivedMessage message() {
            return message;
        }

        @Override
        public void done() {}

        @Override
        public void retry(Duration delay, String reason) {
            content.failed++;
        }

        @Override
        public void release() {
            content.ready.addFirst(message);
        }

        @Override
        public void dead(String reason) {
            require(content.spec.deadLetterQueue()).ready.add(message);
        }

        @Override
        public void extend(Duration time) {}

        @Override
        public void commit(Consumer<Transaction> work) {
            throw new UnsupportedOperationException("commit");
        }

        @Override
        public AsyncDelivery async() {
            throw new UnsupportedOperationException("async");
        }
    }
}
