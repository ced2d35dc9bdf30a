package io.ratiskv.server.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.server.apply.StateLimits;
import io.ratiskv.server.queue.PlainQueues.Settled;
import io.ratiskv.server.queue.QueueRefusedException.Reason;
import io.ratiskv.server.queue.QueueSettings.Expiry;
import io.ratiskv.server.queue.QueueSettings.Overflow;
import io.ratiskv.server.storage.Family;
import io.ratiskv.server.storage.RocksStore;
import io.ratiskv.server.storage.StoreBatch;
import io.ratiskv.server.storage.StoreCursor;
import io.ratiskv.testing.TestSeed;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Anything that can be done to queues, compared with {@link PlainQueues}, with restarts in between. */
class QueuePropertiesTest {
    private static final List<String> QUEUES = List.of("letters", "orders");
    private static final List<Overflow> OVERFLOWS = List.of(Overflow.values());
    private static final String DEAD = "orders.dead";
    private static final String TOPIC = "news";
    private static final List<String> KEYS = List.of("", "order", "order.paid", "order.eu.paid", "user.paid");
    private static final List<String> PATTERNS = List.of("", "#", "order.#", "*.paid", "#.eu.*");
    private static final int SEEDS = Integer.getInteger("queues.seeds", TestSeed.tries(2));
    private static final int STEPS = 300;

    @TempDir
    Path directory;

    private boolean isFormat5;
    private PlainQueues plain = new PlainQueues(4);
    private QueueTable table = QueueTable.empty();
    private long now;

    @ParameterizedTest
    @CsvSource({"4, 1", "5, 1", "6, 1", "6, 10000"})
    void queues_match_a_reference_model_across_restarts(int format, int head) {
        isFormat5 = format >= 5;
        for (long seed = TestSeed.get(); seed < TestSeed.get() + SEEDS; seed++) {
            Random random = new Random(seed);
            plain = new PlainQueues(format);
            now = 0;
            try (RocksStore store = RocksStore.open(
                    directory.resolve("db" + seed), StateLimits.defaults().store())) {
                load(store, head);
                QUEUES.forEach(queue -> define(queue, random));
                for (int i = 0; i < STEPS; i++) {
                    table.useFormat(format);
                    table.beginEntry(isFormat5, now);
                    String step = "seed " + seed + ", step " + i + ", " + step(random);
                    table.handOut(now, effect -> {});
                    plain.handOut(now);
                    compare(step);
                    save(store);
                    if (random.nextInt(20) == 0) {
                        compareBodies(step, store);
                        load(store, head);
                    }
                }
                deleteEverything();
                save(store);
                assertThat(rows(store))
                        .as("seed %d: rows that nobody needs", seed)
                        .isEqualTo("A");
            }
        }
    }

    private void load(RocksStore store, int head) {
        table = QueueTable.load(store);
        SmallHeads.set(table, head);
    }

    private void compare(String step) {
        QueueView view = table.view();
        assertThat(view.queues("", 10, name -> true).stream()
                        .map(q -> q.settings().name()))
                .as(step)
                .containsExactlyElementsOf(plain.queues.keySet());
        for (QueueInfo queue : view.queues("", 10, name -> true)) {
            String name = queue.settings().name();
            List<PlainQueues.Message> expected = plain.inQueue(name).stream()
                    .sorted(Comparator.comparingLong(m -> m.id))
                    .toList();
            List<MessageInfo> found = view.messages(name, 0, 10_000);
            assertThat(found.stream().map(m -> text(name, m)))
                    .as(step)
                    .containsExactlyElementsOf(
                            expected.stream().map(Object::toString).toList());
            assertThat(queue.messages()).as(step).isEqualTo(found.size());
            assertThat(queue.bytes())
                    .as(step)
                    .isEqualTo(expected.stream().mapToLong(m -> m.body.length).sum());
        }
        assertThat(view.messages()).as(step).isEqualTo(plain.messages.size());
    }

    private static String text(String queue, MessageInfo m) {
        return m.id() + " in " + queue + " " + m.state() + " until " + m.wakeMillis() + " failed " + m.failures()
                + (m.state() == MessageState.OUT ? " at " + m.consumer() + " as " + m.token() : "");
    }

    private void compareBodies(String step, RocksStore store) {
        for (PlainQueues.Message message : plain.messages) {
            MessageInfo found =
                    table.view().messages(message.queue, message.id - 1, 1).get(0);
            StoredBody body = StoredBody.read(store, found.bodyId());
            assertThat(body).as(step).isNotNull();
            assertThat(body.body()).as(step).isEqualTo(message.body);
        }
    }

    private void save(RocksStore store) {
        StoreBatch batch = store.newBatch();
        table.save(batch, store);
        store.write(batch);
    }

    private void deleteEverything() {
        plain.takers.keySet().forEach(taker -> table.close(taker, now));
        List.copyOf(plain.queues.keySet()).forEach(queue -> table.delete(queue, true, false));
        now += 1_000_000;
        table.expire(now);
    }

    /** The letters that rows begin with. */
    private static String rows(RocksStore store) {
        StringBuilder letters = new StringBuilder();
        try (StoreCursor cursor = store.cursorOverAll(Family.LEASES)) {
            for (boolean valid = cursor.seek(new byte[1]); valid; valid = cursor.next()) {
                letters.append((char) cursor.key()[0]);
            }
        }
        return letters.toString();
    }

    private void define(String name, Random random) {
        QueueSettings settings = new QueueSettings(
                name,
                name + ".dead",
                5 + random.nextInt(30),
                50 + random.nextInt(200),
                3,
                5_000,
                1_000,
                random.nextBoolean() ? Expiry.DEAD : Expiry.DELETE,
                OVERFLOWS.get(random.nextInt(OVERFLOWS.size())),
                random.nextBoolean());
        define(settings, random);
        if (random.nextInt(3) == 0) {
            Overflow overflow = random.nextBoolean() ? Overflow.REFUSE : Overflow.OLDEST_DELETED;
            define(
                    new QueueSettings(
                            name + ".dead",
                            "",
                            1 + random.nextInt(8),
                            1_000_000,
                            3,
                            5_000,
                            1_000,
                            Expiry.DELETE,
                            overflow,
                            false),
                    random);
        }
    }

    private void define(QueueSettings ofFormat4, Random random) {
        Backoff backoff = random.nextBoolean()
                ? null
                : new Backoff(1L + random.nextInt(900), 2_000, 1_000 * (1 + random.nextInt(3)));
        QueueSettings settings =
                isFormat5 ? ofFormat4.with(backoff, random.nextBoolean() ? 0 : random.nextInt(20_000), 0) : ofFormat4;
        table.define(settings);
        plain.define(settings);
    }

    private String step(Random random) {
        String queue = QUEUES.get(random.nextInt(QUEUES.size()));
        long id = 1L + random.nextInt(4);
        return switch (random.nextInt(12)) {
            case 0, 1, 2, 3, 4, 5, 6 -> commit(random);
            case 7 -> open(id, random.nextInt(5) == 0 ? DEAD : queue, random.nextInt(5), 1 + random.nextInt(3));
            case 8 -> {
                PlainQueues.Taker taker = plain.takers.get(id);
                if (taker != null) {
                    plain.ends(taker, 0, now);
                }
                table.close(id, now);
                yield "close " + id;
            }
            case 9 -> {
                long lease = random.nextInt(2);
                for (PlainQueues.Taker taker : List.copyOf(plain.takers.values())) {
                    if (taker.lease == lease) {
                        plain.ends(taker, taker.workers, now);
                    }
                }
                table.leaseEnded(lease, now);
                yield "lease " + lease + " ends";
            }
            case 10 -> {
                now += random.nextInt(4_000);
                plain.expire(now);
                table.expire(now);
                yield "time is " + now;
            }
            default -> administer(queue, random);
        };
    }

    private String open(long id, String queue, int prefetch, int workers) {
        if (!plain.queues.containsKey(queue)) {
            return "no queue for a consumer";
        }
        PlainQueues.Taker taker = plain.takers.computeIfAbsent(id, any -> new PlainQueues.Taker());
        if (taker.id == 0) {
            taker.id = id;
            taker.queue = queue;
            taker.lease = id % 2;
            taker.workers = workers;
        }
        taker.prefetch = prefetch;
        plain.changeWorkers(taker, workers, now);
        table.open(id, taker.queue, id % 2, prefetch, workers, "test", now);
        return "open " + id;
    }

    private String administer(String queue, Random random) {
        long first = random.nextInt(3) == 0 ? random.nextInt(100) : 0;
        long last = random.nextInt(3) == 0 ? first + random.nextInt(50) : 0;
        boolean exists = plain.queues.containsKey(queue);
        String pattern = isFormat5 ? PATTERNS.get(random.nextInt(PATTERNS.size())) : "";
        return switch (random.nextInt(11)) {
            case 0, 1 -> {
                if (plain.queues.containsKey(DEAD)) {
                    plain.redrive(DEAD, first, last == 0 ? Long.MAX_VALUE : last, now);
                    table.redrive(DEAD, first, last, now);
                }
                yield "redrive " + first + " to " + last;
            }
            case 2 -> {
                if (exists) {
                    plain.purge(queue, first, last == 0 ? Long.MAX_VALUE : last);
                    table.purge(queue, first, last);
                }
                yield "purge " + queue + " " + first + " to " + last;
            }
            case 3 -> {
                if (exists) {
                    plain.paused.add(queue);
                    table.pause(queue, true);
                }
                yield "pause " + queue;
            }
            case 4 -> {
                String gone = random.nextBoolean() ? queue : DEAD;
                if (plain.queues.containsKey(gone)) {
                    plain.delete(gone);
                    table.delete(gone, true, false);
                }
                yield "delete " + gone;
            }
            case 5, 7, 8 -> {
                if (exists) {
                    boolean isNew = plain.bindings.add(
                            new PlainQueues.Binding(TOPIC, queue, pattern.isEmpty() ? "#" : pattern));
                    assertThat(table.bind(TOPIC, queue, pattern, BindingOwner.UNKNOWN))
                            .isEqualTo(isNew);
                }
                yield "bind " + queue;
            }
            case 6 -> {
                if (exists) {
                    plain.bindings.removeIf(binding -> binding.queue().equals(queue)
                            && (pattern.isEmpty() || binding.pattern().equals(pattern)));
                    table.unbind(TOPIC, queue, pattern);
                }
                yield "unbind " + queue;
            }
            default -> {
                plain.paused.clear();
                plain.queues.keySet().forEach(name -> table.pause(name, false));
                define(queue, random);
                yield "resume, define " + queue;
            }
        };
    }

    /** Some messages and some settlements, together. */
    private String commit(Random random) {
        List<NewMessage> sends = new ArrayList<>();
        for (int i = random.nextInt(4); i > 0; i--) {
            sends.add(message(random));
        }
        List<PlainQueues.Message> out =
                plain.messages.stream().filter(m -> m.state == MessageState.OUT).toList();
        List<Settled> settles = new ArrayList<>();
        for (int i = out.isEmpty() ? 0 : random.nextInt(3); i > 0; i--) {
            settles.add(new Settled(out.get(random.nextInt(out.size())).token, how(random)));
        }
        String step = sends + ", " + settles;
        assertThat(commit(sends, settles)).as(step).isEqualTo(plain.commit(sends, settles, now));
        return step;
    }

    private @Nullable Reason commit(List<NewMessage> sends, List<Settled> settles) {
        QueueChanges changes = table.begin(now);
        try {
            sends.forEach(changes::send);
            settles.forEach(settled -> changes.settle(settled.token(), settled.how()));
            changes.requireSpace();
        } catch (QueueRefusedException e) {
            return e.reason();
        }
        changes.commit(1);
        return null;
    }

    private NewMessage message(Random random) {
        boolean toTopic = random.nextInt(4) == 0;
        return new NewMessage(
                toTopic ? "" : QUEUES.get(random.nextInt(QUEUES.size())),
                toTopic ? TOPIC : "",
                isFormat5 ? KEYS.get(random.nextInt(KEYS.size())) : "",
                random.nextBoolean() ? "" : "group-" + random.nextInt(3),
                random.nextInt(3),
                random.nextInt(4) == 0 ? random.nextInt(3_000) : 0,
                random.nextInt(4) == 0 ? 1 + random.nextInt(9_000) : 0,
                random.nextInt(4) == 0 ? "id-" + random.nextInt(5) : "",
                new byte[random.nextInt(9)],
                0);
    }

    private static Settlement how(Random random) {
        return switch (random.nextInt(8)) {
            case 0 -> Settlement.retry(random.nextInt(3_000), "busy");
            case 1 -> Settlement.RELEASE;
            case 2 -> Settlement.dead("poison");
            case 3 -> Settlement.later(random.nextInt(3_000));
            case 4 -> Settlement.extend(1L + random.nextInt(9_000));
            default -> Settlement.DONE;
        };
    }
}
