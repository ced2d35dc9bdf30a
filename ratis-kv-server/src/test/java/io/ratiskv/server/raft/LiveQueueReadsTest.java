package io.ratiskv.server.raft;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.TextFormat;
import io.ratiskv.protocol.PeekRequest;
import io.ratiskv.server.apply.ReplicatedState;
import io.ratiskv.server.apply.StateLimits;
import io.ratiskv.server.command.Command;
import io.ratiskv.server.command.CommandBatch;
import io.ratiskv.server.command.LogFormat;
import io.ratiskv.server.consensus.LogTimeBound;
import io.ratiskv.server.live.LiveQueueFacts;
import io.ratiskv.server.live.LiveStateReader;
import io.ratiskv.server.read.ReadRefusedException;
import io.ratiskv.server.storage.Family;
import io.ratiskv.server.storage.RocksStore;
import io.ratiskv.server.storage.StoreBatch;
import io.ratiskv.server.storage.StoreConfig;
import io.ratiskv.server.storage.StoreCursor;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What readers of the live state learn about a message that a topic has copied to two queues. */
class LiveQueueReadsTest {
    private static final StateLimits SMALL = new StateLimits(
            new StoreConfig(1 << 20, 1 << 20, 64, 1, Duration.ofSeconds(10)), 1 << 20, 4 << 10, 32 << 20);
    private static final String BODY = "the body of the message";

    @TempDir
    Path path;

    private final LiveState live = new LiveState();
    private long index;

    @BeforeEach
    void publish() throws TextFormat.ParseException {
        live.set(ReplicatedState.open(path, SMALL));
        for (String queue : List.of("a", "b")) {
            apply("queue { define { name: '" + queue + "' } }");
            apply("queue { bind { topic: 'news' queue: '" + queue + "' } }");
        }
        apply("txn { success { send { topic: 'news' body: '" + BODY + "' } } }");
    }

    @AfterEach
    void close() {
        live.closeCurrent();
    }

    @Test
    void only_settling_the_last_copy_of_a_message_frees_the_bytes_of_its_body() throws TextFormat.ParseException {
        LiveQueueFacts facts = new LiveQueueFacts(live);
        apply("lease_grant { id: 1 ttl_ms: 60000 }");
        apply("consumer { id: 1 queue: 'a' lease: 1 prefetch: 1 }");
        assertThat(facts.bytesFreedBy(1)).hasValue(0);

        apply("txn { success { settle { token: 1 } } }");
        apply("consumer { id: 2 queue: 'b' lease: 1 prefetch: 1 }");
        assertThat(facts.bytesFreedBy(2).orElseThrow()).isGreaterThan(BODY.length());
    }

    @Test
    void an_unreadable_row_with_a_valid_checksum_is_recorded_as_damage() {
        live.closeCurrent();
        garbleBody();
        live.set(ReplicatedState.open(path, SMALL));
        List<String> faults = new ArrayList<>();
        LiveStateReader reader = new LiveStateReader(
                live,
                (sentence, cause) -> faults.add(sentence),
                new LogTimeBound(OptionalLong::empty, System::nanoTime));

        assertThatThrownBy(() -> reader.queues()
                        .peek(PeekRequest.newBuilder().setQueue("a").build()))
                .isInstanceOf(ReadRefusedException.class);
        assertThat(live.get().damage().found()).contains("the body of a message cannot be read");
        assertThat(faults).isEmpty();
    }

    /** Makes the length of the body exceed its row. */
    private void garbleBody() {
        try (RocksStore store = RocksStore.open(path, SMALL.store(), LogFormat.VERSION);
                StoreCursor rows = store.cursorOverAll(Family.LEASES)) {
            StoreBatch batch = store.newBatch();
            for (boolean valid = rows.seekToFirst(); valid; valid = rows.next()) {
                byte[] row = rows.row();
                int at = new String(row, ISO_8859_1).indexOf(BODY);
                if (at > 0) {
                    row[at - 1] = Byte.MAX_VALUE;
                    batch.put(Family.LEASES, rows.key(), row);
                }
            }
            store.write(batch);
        }
    }

    private void apply(String command) throws TextFormat.ParseException {
        CommandBatch.Builder entry = CommandBatch.newBuilder().setFormat(LogFormat.VERSION);
        live.get()
                .apply(
                        1,
                        index++,
                        entry.addCommands(TextFormat.parse(command, Command.class))
                                .build());
    }
}
