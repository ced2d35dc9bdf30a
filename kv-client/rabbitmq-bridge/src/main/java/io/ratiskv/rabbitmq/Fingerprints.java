package io.ratiskv.rabbitmq;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ratiskv.client.Message;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.Base64;
import java.util.Set;
import java.util.TreeMap;

/**
 * Computes digests that are equal for two copies of a message. Bridges of different versions must compute the same
 * digests.
 */
final class Fingerprints {
    /** Quorum queues change these headers when they redeliver a message. */
    private static final Set<String> DELIVERY_HEADERS = Set.of(MessageConverter.DELIVERY_COUNT, "x-acquired-count");

    private static final int BYTES = 18;

    private Fingerprints() {}

    /** Covers the queue in RabbitMQ, the id, the headers (and so the routing key and the properties), and the body. */
    static String of(String rabbitQueue, Message message) {
        MessageDigest digest = sha256();
        add(digest, rabbitQueue.getBytes(UTF_8));
        add(digest, message.messageId().getBytes(UTF_8));
        add(digest, message.body().toArray());
        new TreeMap<>(message.headers()).forEach((name, value) -> {
            if (!DELIVERY_HEADERS.contains(name)) {
                add(digest, name.getBytes(UTF_8));
                add(digest, value.getBytes(UTF_8));
            }
        });
        return Base64.getUrlEncoder().encodeToString(Arrays.copyOf(digest.digest(), BYTES));
    }

    private static void add(MessageDigest digest, byte[] part) {
        digest.update(ByteBuffer.allocate(Integer.BYTES).putInt(part.length).array());
        digest.update(part);
    }

    static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java platform has SHA-256", e);
        }
    }
}
