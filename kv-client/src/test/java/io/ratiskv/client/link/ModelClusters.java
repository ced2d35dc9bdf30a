package io.ratiskv.client.link;

import io.ratiskv.client.DeliveryGoneException;
import io.ratiskv.client.Message;
import io.ratiskv.client.Origin;
import io.ratiskv.client.ReceivedMessage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** A source queue and a target in memory, for one thread. A test can interfere before and after every call. */
final class ModelClusters {
    private static final int BATCH = 3;

    final Map<Long, Queued> queue = new TreeMap<>();
    final List<Message> arrived = new ArrayList<>();
    final Map<String, String> furtherKeys = new TreeMap<>();
    ClusterIdentity sourceIdentity = new ClusterIdentity("shop", List.of("s1", "s2"));
    ClusterIdentity targetIdentity = new ClusterIdentity("depot", List.of("t1"));
    boolean targetIsPaused;
    Optional<Target.Stored> stored = Optional.empty();
    long lastId;
    long sourceRevision = 1;
    private long lastToken;
    private long targetRevision;

    static final class Queued {
        final Message message;
        final MessageRef ref;
        Object holder;
        long token;
        boolean isDead;

        Queued(Message message, MessageRef ref) {
            this.message = message;
            this.ref = ref;
        }
    }

    void send(String group, String body) {
        send(Message.to("orders").group(group).body(body));
    }

    void send(Message message) {
        lastId++;
        queue.put(lastId, new Queued(message, new MessageRef(lastId, sourceRevision)));
    }

    /** Takes all deliveries back without telling their consumers, as the expiry of leases does. */
    void revokeDeliveries() {
        queue.values().forEach(queued -> queued.holder = null);
    }

    List<String> arrivedBodies() {
        return arrived.stream().map(Message::bodyText).toList();
    }

    OptionalLong commit(long revision, String text, List<Message> messages, Map<String, String> further) {
        if (revision != keyRevision()) {
            return OptionalLong.empty();
        }
        furtherKeys.putAll(further);
        arrived.addAll(messages);
        stored = Optional.of(new Target.Stored(text, ++targetRevision));
        return OptionalLong.of(targetRevision);
    }

    long keyRevision() {
        return stored.map(Target.Stored::revision).orElse(0L);
    }

    private static <T> T call(Runnable interference, Supplier<T> call) {
        interference.run();
        T result = call.get();
        interference.run();
        return result;
    }

    class ModelTarget implements Target {
        private final Runnable interference;

        ModelTarget(Runnable interference) {
            this.interference = interference;
        }

        @Override
        public ClusterIdentity identity() {
            return call(interference, () -> targetIdentity);
        }

        @Override
        public boolean isPaused() {
            return targetIsPaused;
        }

        @Override
        public Optional<Stored> read() {
            return call(interference, () -> stored);
        }

        @Override
        public List<String> values(String prefix) {
            return call(
                    interference,
                    () -> furtherKeys.entrySet().stream()
                            .filter(entry -> entry.getKey().startsWith(prefix))
                            .map(Map.Entry::getValue)
                            .toList());
        }

        @Override
        public OptionalLong commit(long revision, String text, List<Message> messages, Map<String, String> further) {
            return call(interference, () -> ModelClusters.this.commit(revision, text, messages, further));
        }
    }

    class ModelSource implements Source {
        private final Runnable interference;

        ModelSource(Runnable interference) {
            this.interference = interference;
        }

        @Override
        public ClusterIdentity identity() {
            return call(interference, () -> sourceIdentity);
        }

        @Override
        public Backlog backlog() {
            return call(interference, () -> new Backlog(queue.size(), 0, Duration.ZERO));
        }

        @Override
        public Set<MessageRef> queued(Set<MessageRef> messages) {
            return found(messages, false);
        }

        @Override
        public Set<MessageRef> deliverable(Set<MessageRef> messages) {
            return found(messages, true);
        }

        private Set<MessageRef> found(Set<MessageRef> messages, boolean withDead) {
            return call(
                    interference,
                    () -> queue.values().stream()
                            .filter(queued -> withDead || !queued.isDead)
                            .map(queued -> queued.ref)
                            .filter(messages::contains)
                            .collect(Collectors.toSet()));
        }

        @Override
        public Intake open() {
            return call(interference, () -> new ModelIntake(interference));
        }
    }

    /** Prefetches whenever it has room, and keeps revoked deliveries in its buffer, as a paused process does. */
    private final class ModelIntake implements Source.Intake {
        private final Runnable interference;
        private final List<ReceivedMessage> buffer = new ArrayList<>();

        ModelIntake(Runnable interference) {
            this.interference = interference;
            prefetch();
        }

        @Override
        public void stopTaking() {
            for (Queued queued : queue.values()) {
                if (buffer.removeIf(message -> message.token() == queued.token)) {
                    queued.holder = null;
                }
            }
        }

        private void prefetch() {
            Set<String> groups = new HashSet<>();
            for (Queued queued : queue.values()) {
                if (!queued.isDead
                        && groups.add(queued.message.group())
                        && queued.holder == null
                        && buffer.size() < 2 * BATCH) {
                    queued.holder = this;
                    queued.token = ++lastToken;
                    buffer.add(new ReceivedMessage(
                            queued.message,
                            queued.ref.id(),
                            queued.ref.revision(),
                            1,
                            0,
                            "",
                            queued.token,
                            Origin.of(queued.message),
                            Optional.empty()));
                }
            }
        }

        @Override
        public List<ReceivedMessage> take() {
            return call(interference, () -> {
                prefetch();
                List<ReceivedMessage> first = buffer.subList(0, Math.min(BATCH, buffer.size()));
                List<ReceivedMessage> batch = List.copyOf(first);
                first.clear();
                return batch;
            });
        }

        @Override
        public void acknowledge(List<ReceivedMessage> messages) {
            for (ReceivedMessage message : messages) {
                call(interference, () -> {
                    Queued queued = queue.get(message.id());
                    if (queued == null || queued.holder != this || queued.token != message.token()) {
                        throw new DeliveryGoneException("the delivery was revoked", null);
                    }
                    return queue.remove(message.id());
                });
            }
        }

        @Override
        public void postpone(ReceivedMessage message) {
            throw new AssertionError("this target accepts every message");
        }

        @Override
        public void close() {
            queue.values().stream().filter(queued -> queued.holder == this).forEach(queued -> queued.holder = null);
        }
    }
}
