package io.ratiskv.server.apply;

import io.ratiskv.server.access.Permissions;
import io.ratiskv.server.access.TokenTable;
import io.ratiskv.server.access.UserShares;
import io.ratiskv.server.lease.LeaseTable;
import io.ratiskv.server.queue.QueueBounds;
import io.ratiskv.server.queue.QueueCensus;
import io.ratiskv.server.queue.QueueView;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.locks.Lock;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Measures how much of each shared limit of the replicated state is used. The results must not be modified. */
public final class LimitUsage {
    /** The fraction above which the alerts fire. Only then is the largest user determined. */
    public static final double NEARLY_FULL = 0.8;

    private static final Pattern AFTER_FIRST_WORD = Pattern.compile("(?s)(?<=\\p{L})\\P{L}.*");

    /** The used fraction of each limit. */
    public final Map<String, Double> used = new TreeMap<>();

    /** The largest user of each limit that is nearly reached, if it is known. */
    public final Map<String, String> largest = new TreeMap<>();

    public final List<QueueCensus.FullQueue> fullQueues;
    public final List<String> orphanedQueues;

    private final Permissions permissions;

    LimitUsage(Tables tables, Lock writer, int format, int messagesMax) {
        permissions = tables.access().permissions();
        QueueView queues = tables.queues().view();
        QueueCensus census = queues.routes().census();
        fullQueues = census.fullerThan(NEARLY_FULL);
        orphanedQueues = census.orphans();
        // The searches among queues and topics run after the lock is released.
        Map<String, Supplier<String>> searches = new TreeMap<>();
        writer.lock();
        try {
            measureUsers(tables);
            used.putAll(queues.usedFractions());
            put("queues", queues.queuePlaces(), QueueBounds.queuesMax(format));
            put("topics", queues.topicCount(), QueueBounds.TOPICS_MAX);
            put("patterns", queues.patternCount(), QueueBounds.patternsMax(format));
            put("bindings", queues.bindingCount(), QueueBounds.bindingsMax(format));
            put("messages", queues.messages(), messagesMax);
            put("message_ids", queues.knownIds(), Math.min(messagesMax, QueueBounds.KNOWN_IDS_ON_DISK_MAX));
            List<String> defined = queues.definedTopicsAfter("", QueueBounds.TOPICS_MAX);
            put("topic_definitions", defined.size(), QueueBounds.TOPICS_MAX);
            searches.put("topic_definitions", () -> commonest("topics ", defined));
            if (put("consumers", queues.consumerCount(), QueueBounds.consumersMax(format))) {
                List<String> consumed = queues.consumedQueues();
                searches.put("consumers", () -> commonest("queues ", consumed));
            }
        } finally {
            writer.unlock();
        }
        used.putAll(permissions.usedFractions());
        Map<String, Long> bound = census.queuesByTopic();
        Map<String, Long> patterns = census.patternsByTopic();
        put("queues_of_topic", greatest(bound), QueueBounds.queuesOfTopicMax(format));
        put("patterns_of_topic", greatest(patterns), QueueBounds.patternsOfTopicMax(format));
        searches.put(
                "queues", () -> commonest("queues ", census.messagesByQueue().keySet()));
        searches.put("topics", () -> commonest("topics ", bound.keySet()));
        searches.put("messages", () -> top(census.messagesByQueue(), "queue "::concat));
        searches.put("queues_of_topic", () -> top(bound, "topic "::concat));
        searches.put("patterns_of_topic", () -> top(patterns, "topic "::concat));
        searches.forEach(
                (limit, search) -> largest.put(limit, used.getOrDefault(limit, 0.0) > NEARLY_FULL ? search.get() : ""));
        largest.values().removeIf(String::isEmpty);
    }

    private void measureUsers(Tables tables) {
        SessionTable sessions = tables.sessions();
        LeaseTable leases = tables.leases();
        putShares("sessions", sessions.size(), SessionTable.SESSIONS_MAX, sessions.sessionShares);
        putShares("response_bytes", sessions.retainedBytes(), SessionTable.RETAINED_BYTES_MAX, sessions.answerShares);
        putShares("leases", leases.size(), LeaseTable.LEASES_MAX, leases.shares());
        putByUser("leased_keys", leases.keys(), LeaseTable.KEYS_MAX, leases::keysByOwner);
        put("leased_key_bytes", leases.keyBytes(), LeaseTable.KEY_BYTES_MAX);
        put("expiring_keys", tables.expiringKeys().count(), ExpiringKeys.KEYS_MAX);
        used.put("protected_ranges", tables.fences().usedFraction());
        Map<Long, Long> tokens = tables.access().tokens().countsByUser();
        putByUser("tokens", tokens.values().stream().reduce(0L, Long::sum), TokenTable.TOKENS_MAX, () -> tokens);
        IdempotencyKeys keys = tables.idempotencyKeys();
        Map<Long, Long> bytes = new TreeMap<>();
        if (keys.nextExpiryMillis() != Long.MAX_VALUE) {
            Stream.concat(Stream.of(Permissions.NOBODY, Permissions.MEMBER), permissions.userIds().stream())
                    .forEach(user -> bytes.put(user, keys.bytesOf(user)));
        }
        putByUser("idempotency_keys_of_user", greatest(bytes), keys.userBytesMax, () -> bytes);
    }

    /** Returns whether the limit is nearly reached. */
    private boolean put(String limit, long amount, long max) {
        double fraction = (double) amount / Math.max(1, max);
        used.put(limit, fraction);
        return fraction > NEARLY_FULL;
    }

    private void putShares(String limit, long amount, long max, UserShares shares) {
        putByUser(limit, amount, max, shares::byUser);
        putByUser(limit + "_of_user", greatest(shares.byUser()), shares.most(), shares::byUser);
    }

    private void putByUser(String limit, long amount, long max, Supplier<Map<Long, Long>> byUser) {
        String user = put(limit, amount, max) ? top(byUser.get(), permissions::nameOf) : "";
        largest.put(limit, user.isEmpty() ? "" : "user " + user);
    }

    /** Queues and topics have no owner, but the names of one service usually begin with the same word. */
    private static String commonest(String kind, Collection<String> names) {
        Map<String, Long> counts = new TreeMap<>();
        names.forEach(name -> counts.merge(AFTER_FIRST_WORD.matcher(name).replaceFirst(""), 1L, Long::sum));
        return top(counts, word -> kind + word + "*");
    }

    private static long greatest(Map<?, Long> amounts) {
        return amounts.values().stream().reduce(0L, Math::max);
    }

    private static <K> String top(Map<K, Long> amounts, Function<K, String> name) {
        return amounts.entrySet().stream()
                .max(Map.Entry.comparingByValue())
                .map(entry -> name.apply(entry.getKey()))
                .orElse("");
    }
}
