package io.ratiskv.sync.internal.state;

import io.ratiskv.client.Bytes;
import io.ratiskv.client.Kv;
import io.ratiskv.client.Put;
import io.ratiskv.sync.internal.sql.Json;
import java.lang.System.Logger.Level;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The period, by the database's clock, in which an outbox has relayed messages that the store may lack.
 *
 * @param afterMicros 0 if the period has no known start
 */
public record MessageLoss(long afterMicros, long untilMicros) {

    private static final System.Logger LOG = System.getLogger("io.ratiskv.sync");

    /** Returns the loss of an outbox that keeps no rows, unless an operator has accepted it. */
    public static Optional<MessageLoss> read(Kv db, String job) {
        return db.get(JobKeys.lossKey(job)).flatMap(entry -> {
            try {
                Map<String, Object> fields = Json.parseObject(entry.value());
                return Optional.of(
                        new MessageLoss(Json.integer(fields.get("after_us")), Json.integer(fields.get("until_us"))));
            } catch (IllegalArgumentException e) {
                // Applications of earlier releases may use this prefix for their own keys.
                LOG.log(Level.DEBUG, "{0} is not the record of a loss: {1}", entry.keyText(), e.getMessage());
                return Optional.empty();
            }
        });
    }

    /** Returns the notes, and that about the loss which the store records. */
    public static List<String> addTo(List<String> notes, Kv db, String job) {
        Optional<String> recorded = read(db, job)
                .map(loss -> loss.describe(job, "the store was restored or replaced, and the outbox kept no rows"));
        return Stream.concat(notes.stream(), recorded.stream()).distinct().toList();
    }

    public Put put(String job) {
        return Put.of(
                Bytes.of(JobKeys.lossKey(job)), Json.write(Map.of("after_us", afterMicros, "until_us", untilMicros)));
    }

    public String describe(String job, String cause) {
        Instant after = Instant.ofEpochMilli(afterMicros / 1000).truncatedTo(ChronoUnit.SECONDS);
        Instant until = Instant.ofEpochSecond(untilMicros / 1_000_000 + 1);
        return "messages may be lost: " + cause + ", so those relayed "
                + (afterMicros == 0 ? "before " : "between " + after + " and ") + until
                + " cannot be sent again. Recreate them from the service's data; 'kvctl sync resume FILE " + job
                + " --discard' then removes this note";
    }
}
