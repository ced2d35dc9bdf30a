package io.ratiskv.server.queue;

import io.ratiskv.server.queue.QueueRefusedException.Reason;
import io.ratiskv.server.queue.QueueSettings.Expiry;
import io.ratiskv.server.queue.QueueSettings.Overflow;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** A reference model of queues: one list of messages that every operation scans. It is slow, but obviously correct. */
final class PlainQueues {
    static final long NEVER = Long.MAX_VALUE;

    static final class Message {
        long id;
        String queue = "";
        /** Where it was sent to: the name, and which queue of that name. */
        String home = "";

        int homeNumber;
        boolean holdsGroup;
        String group = "";
        int priority;
        byte[] body = {};
        long end;
        MessageState state = MessageState.READY;
        long wake = NEVER;
        long token;
        long consumer;
        int failures;
        int crashes;

        @Override
        public String toString() {
            return id + " in " + queue + " " + state + " until " + wake + " failed " + failures
                    + (state == MessageState.OUT ? " at " + consumer + " as " + token : "");
        }
    }

    static final class Taker {
        long id;
        String queue = "";
        long lease;
        int workers;
        int prefetch;
        int suspectsMax = 1;
    }

    /** What is settled, and how. */
    record Settled(long token, Settlement how) {}

    record Binding(String topic, String queue, String pattern) {}

    private record Known(String queue, int number, String messageId, long until) {}

    final Map<String, QueueSettings> queues = new TreeMap<>();
    final Set<String> paused = new HashSet<>();
    final Map<Long, Taker> takers = new TreeMap<>();
    final Set<Binding> bindings = new HashSet<>();
    final List<Message> messages = new ArrayList<>();
    private final Map<String, Integer> numbers = new TreeMap<>();
    private final Map<String, Long> lastServed = new TreeMap<>();
    private final List<Known> known = new ArrayList<>();
    private int lastNumber;
    private long lastId;
    private long lastToken;
    private final boolean isFormat5;
    private final boolean isFormat6;

    PlainQueues(int format) {
        this.isFormat5 = format >= 5;
        this.isFormat6 = format >= 6;
    }

    void define(QueueSettings settings) {
        if (queues.put(settings.name(), settings) == null) {
            numbers.put(settings.name(), ++lastNumber);
        }
        if (!settings.deadLetterQueue().isEmpty() && !queues.containsKey(settings.deadLetterQueue())) {
            define(settings.forDeadLetters());
        }
    }

    void delete(String queue) {
        messages.removeIf(m -> m.queue.equals(queue));
        takers.values().removeIf(t -> t.queue.equals(queue));
        bindings.removeIf(binding -> binding.queue().equals(queue));
        queues.remove(queue);
        paused.remove(queue);
        lastServed.remove(queue);
    }

    /** Applies all of it or nothing, and returns the reason for a refusal. */
    @Nullable
    Reason commit(List<NewMessage> sends, List<Settled> settles, long now) {
        Map<String, int[]> growths = new TreeMap<>();
        Set<List<String>> ids = new HashSet<>();
        for (NewMessage sent : sends) {
            for (String queue : targets(sent)) {
                if (!queues.containsKey(queue)) {
                    return Reason.QUEUE_NOT_FOUND;
                }
                if (!sent.messageId().isEmpty()
                        && (!ids.add(List.of(queue, sent.messageId())) || isKnown(queue, sent.messageId(), now))) {
                    return Reason.DUPLICATE_MESSAGE;
                }
                grow(growths, queue, 1, sent.body().length);
            }
        }
        Map<String, Integer> added = new TreeMap<>();
        growths.forEach((queue, growth) -> added.put(queue, growth[0]));
        Set<Long> tokens = new HashSet<>();
        for (Settled settled : settles) {
            Optional<Message> message = delivered(settled.token());
            if (message.isEmpty() || tokens.contains(settled.token())) {
                return Reason.DELIVERY_GONE;
            }
            if (settled.how().kind() != Settlement.Kind.EXTEND) {
                tokens.add(settled.token());
            }
            if (settled.how().kind() == Settlement.Kind.DONE || settled.how().kind() == Settlement.Kind.DEAD) {
                grow(growths, message.get().queue, -1, -message.get().body.length);
            }
            if (settled.how().kind() == Settlement.Kind.DONE) {
                added.merge(message.get().queue, -1, Integer::sum);
            }
        }
        for (Map.Entry<String, int[]> growth : growths.entrySet()) {
            String queue = growth.getKey();
            boolean refuses = queues.get(queue).overflow() == Overflow.REFUSE;
            if (isOver(queue, growth.getValue(), refuses ? inQueue(queue) : outOf(queue))) {
                return Reason.QUEUE_FULL;
            }
            QueueSettings letters = queues.get(queues.get(queue).deadLetterQueue());
            if (isFormat5
                    && added.getOrDefault(queue, 0) > 0
                    && letters != null
                    && letters.overflow() != Overflow.OLDEST_DELETED
                    && inQueue(letters.name()).size() >= letters.messagesMax()
                    && growths.getOrDefault(letters.name(), new int[2])[0] >= 0) {
                return Reason.QUEUE_FULL;
            }
        }
        growths.forEach((queue, growth) -> {
            while (isOver(queue, growth, inQueue(queue))) {
                Message oldest = oldestWaiting(queue).orElseThrow();
                if (queues.get(queue).overflow() == Overflow.OLDEST_DEAD) {
                    dies(oldest, now);
                } else {
                    messages.remove(oldest);
                }
            }
        });
        sends.forEach(sent -> targets(sent).forEach(queue -> send(sent, queue, now)));
        settles.forEach(settled -> settle(delivered(settled.token()).orElseThrow(), settled.how(), now));
        return null;
    }

    private Set<String> targets(NewMessage sent) {
        return sent.topic().isEmpty()
                ? Set.of(sent.queue())
                : bindings.stream()
                        .filter(binding ->
                                binding.topic().equals(sent.topic()) && matches(binding.pattern(), sent.routingKey()))
                        .map(Binding::queue)
                        .collect(Collectors.toCollection(TreeSet::new));
    }

    /** By a regular expression in which every word ends with a dot. */
    static boolean matches(String pattern, String key) {
        String expression =
                (pattern + ".").replace(".", "\\.").replace("*\\.", "[^.]*\\.").replace("#\\.", "([^.]*\\.)*");
        return (key.isEmpty() ? "" : key + ".").matches(expression);
    }

    private Optional<Message> oldestWaiting(String queue) {
        return inQueue(queue).stream()
                .filter(m -> m.state != MessageState.OUT)
                .min(Comparator.comparingLong(m -> m.id));
    }

    private long defaultEnd(String queue, long from) {
        long timeToLive = queues.get(queue).timeToLiveMillis();
        return timeToLive == 0 ? NEVER : from + timeToLive;
    }

    private boolean isKnown(String queue, String messageId, long now) {
        return known.stream()
                .anyMatch(k -> k.queue().equals(queue)
                        && k.number() == numbers.get(queue)
                        && k.messageId().equals(messageId)
                        && k.until() > now);
    }

    private static void grow(Map<String, int[]> growths, String queue, int count, int bytes) {
        int[] growth = growths.computeIfAbsent(queue, any -> new int[2]);
        growth[0] += count;
        growth[1] += bytes;
    }

    private boolean isOver(String queue, int[] growth, List<Message> counted) {
        int bytes = counted.stream().mapToInt(m -> m.body.length).sum();
        return (growth[0] > 0 && counted.size() + growth[0] > queues.get(queue).messagesMax())
                || (growth[1] > 0 && bytes + growth[1] > queues.get(queue).bytesMax());
    }

    List<Message> inQueue(String queue) {
        return messages.stream().filter(m -> m.queue.equals(queue)).toList();
    }

    private List<Message> outOf(String queue) {
        return inQueue(queue).stream().filter(m -> m.state == MessageState.OUT).toList();
    }

    private void send(NewMessage sent, String queue, long now) {
        Message message = new Message();
        message.id = ++lastId;
        message.queue = queue;
        message.home = queue;
        message.homeNumber = numbers.get(queue);
        message.group = sent.group();
        message.priority = sent.priority();
        message.body = sent.body();
        message.end = sent.timeToLiveMillis() == 0
                ? defaultEnd(queue, now + sent.delayMillis())
                : now + sent.timeToLiveMillis();
        message.wake = message.end;
        if (sent.delayMillis() > 0) {
            message.state = MessageState.DELAYED;
            message.wake = Math.min(message.end, now + sent.delayMillis());
        }
        messages.add(message);
        if (!sent.messageId().isEmpty()) {
            known.add(new Known(
                    queue,
                    numbers.get(queue),
                    sent.messageId(),
                    now + queues.get(queue).dedupeMillis()));
        }
    }

    private Optional<Message> delivered(long token) {
        return messages.stream()
                .filter(m -> m.state == MessageState.OUT && m.token == token)
                .findFirst();
    }

    private void settle(Message message, Settlement how, long now) {
        Taker taker = takers.get(message.consumer);
        List<Message> before = running(taker);
        if (how.kind() != Settlement.Kind.EXTEND && !how.equals(Settlement.RELEASE)) {
            if (isFormat6 && message.crashes >= 2) {
                taker.suspectsMax = Math.min(taker.suspectsMax + 1, taker.workers);
            }
            message.crashes = 0;
        }
        conclude(message, how, now);
        startHandlerTimes(taker, before, now);
    }

    private List<Message> running(Taker taker) {
        return heldBy(taker).stream().limit(taker.workers).toList();
    }

    private void startHandlerTimes(Taker taker, List<Message> runningBefore, long now) {
        for (Message message : running(taker)) {
            if (isFormat5 && !runningBefore.contains(message)) {
                message.wake =
                        Math.max(message.wake, now + queues.get(message.queue).handlerMillis());
            }
        }
    }

    void changeWorkers(Taker taker, int workers, long now) {
        List<Message> before = running(taker);
        taker.workers = isFormat5 ? workers : taker.workers;
        startHandlerTimes(taker, before, now);
    }

    private long backoff(Message message) {
        Backoff backoff =
                Objects.requireNonNullElse(queues.get(message.queue).backoff(), new Backoff(1_000, 300_000, 2_000));
        long wait = backoff.firstMillis();
        for (int i = 1; i < message.failures && wait < backoff.maxMillis(); i++) {
            wait = wait * backoff.multiplierThousandths() / 1_000;
        }
        return Math.min(wait, backoff.maxMillis());
    }

    private void conclude(Message message, Settlement how, long now) {
        boolean isDeadLetter = queues.get(message.queue).deadLetterQueue().isEmpty();
        switch (how.kind()) {
            case EXTEND -> message.wake = now + how.millis();
            case DONE -> messages.remove(message);
            case DEAD -> dies(message, now);
            case RELEASE -> {
                boolean waits = isFormat5 && how.millis() > 0;
                message.state = waits ? MessageState.DELAYED : MessageState.READY;
                message.wake = waits ? Math.min(message.end, now + how.millis()) : message.end;
            }
            case RETRY -> {
                message.failures++;
                if (!isDeadLetter
                        && message.failures >= queues.get(message.queue).failuresMax()) {
                    dies(message, now);
                } else {
                    long wait = Math.max(how.millis(), backoff(message));
                    message.state = MessageState.DELAYED;
                    message.wake = Math.min(message.end, now + wait);
                }
            }
        }
    }

    private void dies(Message message, long now) {
        QueueSettings from = queues.get(message.queue);
        if (from.deadLetterQueue().isEmpty()) {
            messages.remove(message);
            return;
        }
        if (!queues.containsKey(from.deadLetterQueue())) {
            define(from.forDeadLetters());
        }
        QueueSettings letters = queues.get(from.deadLetterQueue());
        if (isFormat5
                && letters.overflow() == Overflow.OLDEST_DELETED
                && inQueue(letters.name()).size() >= letters.messagesMax()) {
            oldestWaiting(letters.name()).ifPresent(messages::remove);
        }
        message.holdsGroup |= from.deadHoldsGroup() && message.home.equals(from.name()) && isHomeThere(message);
        message.queue = from.deadLetterQueue();
        if (!queues.get(message.queue).deadLetterQueue().isEmpty()) {
            message.failures = 0;
        }
        arrives(message, now);
    }

    private void arrives(Message message, long now) {
        message.crashes = 0;
        message.end = defaultEnd(message.queue, now);
        message.state = MessageState.READY;
        message.wake = message.end;
    }

    private boolean isHomeThere(Message message) {
        return queues.containsKey(message.home) && numbers.get(message.home) == message.homeNumber;
    }

    void expire(long now) {
        while (true) {
            Optional<Message> due = messages.stream()
                    .filter(m -> m.wake <= now)
                    .min(Comparator.<Message>comparingLong(m -> m.wake).thenComparingLong(m -> m.id));
            if (due.isEmpty()) {
                return;
            }
            Message message = due.get();
            if (message.state == MessageState.OUT) {
                takeBack(takers.get(message.consumer), now);
            } else if (message.end <= now) {
                if (queues.get(message.queue).expiry() == Expiry.DEAD) {
                    dies(message, now);
                } else {
                    messages.remove(message);
                }
            } else {
                message.state = MessageState.READY;
                message.wake = message.end;
            }
        }
    }

    /** What it has had for too long: of that, only what it worked on has failed. */
    private void takeBack(Taker taker, long now) {
        List<Message> held = heldBy(taker);
        for (int i = taker.workers; i < held.size(); i++) {
            if (held.get(i).wake <= now) {
                settle(held.get(i), Settlement.RELEASE, now);
            }
        }
        for (int i = 0; i < Math.min(held.size(), taker.workers); i++) {
            if (held.get(i).wake <= now) {
                settle(held.get(i), Settlement.retry(0, ""), now);
            }
        }
    }

    private List<Message> heldBy(Taker taker) {
        return messages.stream()
                .filter(m -> m.state == MessageState.OUT && m.consumer == taker.id)
                .sorted(Comparator.comparingLong(m -> m.token))
                .toList();
    }

    void ends(Taker taker, int failed, long now) {
        takers.remove(taker.id);
        List<Message> held = heldBy(taker);
        for (int i = 0; i < held.size(); i++) {
            Message message = held.get(i);
            boolean fails = i < failed && (!isFormat5 || held.size() == 1);
            if (fails) {
                message.failures = Math.max(message.failures, message.crashes);
            }
            message.crashes += isFormat5 && i < failed ? 1 : 0;
            conclude(message, fails ? Settlement.retry(0, "") : Settlement.RELEASE, now);
        }
    }

    void purge(String queue, long first, long last) {
        messages.removeIf(m -> m.queue.equals(queue) && m.state != MessageState.OUT && m.id >= first && m.id <= last);
    }

    void redrive(String queue, long first, long last, long now) {
        for (Message message : messages) {
            if (message.queue.equals(queue)
                    && message.state != MessageState.OUT
                    && message.id >= first
                    && message.id <= last
                    && !message.home.equals(queue)
                    && queues.containsKey(message.home)) {
                message.queue = message.home;
                message.homeNumber = numbers.get(message.home);
                arrives(message, now);
                message.failures = 0;
                message.holdsGroup = false;
            }
        }
    }

    void handOut(long now) {
        for (String queue : queues.keySet()) {
            while (!paused.contains(queue)) {
                Optional<Message> next = messages.stream()
                        .filter(m -> m.queue.equals(queue) && m.state == MessageState.READY && isFirstOfGroup(m))
                        .min(Comparator.<Message>comparingInt(m -> -m.priority).thenComparingLong(m -> m.id));
                Optional<Taker> taker = next.flatMap(this::nextTaker);
                if (next.isEmpty() || taker.isEmpty() || next.get().end <= now) {
                    break;
                }
                Message message = next.get();
                message.state = MessageState.OUT;
                message.token = ++lastToken;
                message.consumer = taker.get().id;
                if (message.crashes < 2) {
                    taker.get().suspectsMax = 1;
                }
                message.wake = now + queues.get(queue).handlerMillis();
                lastServed.put(queue, taker.get().id);
            }
        }
    }

    private boolean isFirstOfGroup(Message message) {
        return message.group.isEmpty()
                || messages.stream()
                        .filter(m -> m != message && m.group.equals(message.group))
                        .noneMatch(m -> holdsUp(m, message));
    }

    private boolean holdsUp(Message other, Message message) {
        if (!other.queue.equals(message.queue)) {
            return other.holdsGroup && other.home.equals(message.queue) && isHomeThere(other);
        }
        return other.state == MessageState.OUT
                || (other.state == MessageState.DELAYED && other.token > 0)
                || (other.state == MessageState.READY && other.id < message.id);
    }

    /** Whether it is a suspect that may run beside other suspects. */
    private boolean mayShare(Message message) {
        return message.crashes >= 2
                && message.failures < message.crashes
                && message.crashes + 1 < queues.get(message.queue).failuresMax();
    }

    private Optional<Taker> nextTaker(Message message) {
        String queue = message.queue;
        List<Taker> free = takers.values().stream()
                .filter(t -> t.queue.equals(queue))
                .filter(t -> heldBy(t).size() < t.prefetch)
                .filter(t -> heldBy(t).stream()
                        .allMatch(held -> (held.crashes < 2 && message.crashes < 2)
                                || (mayShare(held)
                                        && mayShare(message)
                                        && heldBy(t).size() < t.suspectsMax)))
                .toList();
        long last = lastServed.getOrDefault(queue, 0L);
        return free.stream()
                .filter(t -> t.id > last)
                .findFirst()
                .or(() -> free.stream().findFirst());
    }
}
