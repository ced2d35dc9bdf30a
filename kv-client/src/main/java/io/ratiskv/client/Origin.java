package io.ratiskv.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.ratiskv.protocol.platform.Sha256;
import java.time.Instant;
import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;

/**
 * Identifies what a message was made from, such as the row of an outbox that keeps its relayed rows. If the row is sent
 * again after a restore of the store, the new message has another {@linkplain ReceivedMessage#id id} but the same
 * origin. Each queue that receives a copy from a topic sees its own origin, which a dead letter keeps.
 *
 * <p>The origin travels in the header {@link #HEADER}, which the client removes from the messages that it returns. An
 * application that forwards a message or its headers therefore sends one without an origin. In case another client forwards
 * it, the header is valid only with the destination and the body for which it was made.
 *
 * @param id 32 hexadecimal digits; two messages are the same if their origins have the same id
 * @param repeatsUntil the time until which the sender expects to be able to send the message again
 */
public record Origin(String id, Instant repeatsUntil) {
    /** The reserved name of the header. */
    public static final String HEADER = "ratis-kv.origin";

    private static final int ID_BYTES = 16;
    private static final Pattern ID = Pattern.compile("[0-9a-f]{32}");

    /** The id, the time in seconds since 1970, and the checksum. */
    private static final Pattern VALUE = Pattern.compile("([0-9a-f]{32}) ([0-9]{1,12}) ([0-9a-f]{8})");

    /** Checks the id. */
    public Origin {
        requireNonNull(repeatsUntil, "repeatsUntil");
        if (!ID.matcher(id).matches()) {
            throw new InvalidArgumentException("origin.id", "must be 32 hexadecimal digits in lower case");
        }
    }

    /** Returns the origin with a digest of this name as its id. No other message may ever be given the same name. */
    public static Origin named(String name, Instant repeatsUntil) {
        return new Origin(HexFormat.of().formatHex(Sha256.of(name), 0, ID_BYTES), repeatsUntil);
    }

    /**
     * Returns the message with this origin. Set its destination and body first. The id that a receiver sees is derived
     * from this id and the receiver's queue.
     *
     * @throws TooLargeException if the headers have no room for another 71 bytes
     */
    public Message attachTo(Message message) {
        return message.header(HEADER, id + " " + repeatsUntil.getEpochSecond() + " " + checksum(id, message));
    }

    /** Returns the origin of a message as a queue stores it; empty if it has no valid header. */
    public static Optional<Origin> of(Message stored) {
        String header = stored.headers().get(HEADER);
        if (header == null) {
            return Optional.empty();
        }
        Matcher value = VALUE.matcher(header);
        return value.matches() && value.group(3).equals(checksum(value.group(1), stored))
                ? Optional.of(
                        named(value.group(1) + stored.queue(), Instant.ofEpochSecond(Long.parseLong(value.group(2)))))
                : Optional.empty();
    }

    private static String checksum(String id, Message message) {
        String destination = message.topic().isEmpty() ? "queue " + message.queue() : "topic " + message.topic();
        CRC32C checksum = new CRC32C();
        checksum.update((id + destination + "\n").getBytes(UTF_8));
        checksum.update(message.body().asBuffer());
        return HexFormat.of().toHexDigits((int) checksum.getValue());
    }
}
