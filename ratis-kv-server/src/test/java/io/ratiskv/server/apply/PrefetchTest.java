package io.ratiskv.server.apply;

import static io.ratiskv.server.apply.QueueRequests.commit;
import static io.ratiskv.server.apply.QueueRequests.define;
import static io.ratiskv.server.apply.QueueRequests.send;
import static io.ratiskv.server.apply.QueueRequests.spec;
import static io.ratiskv.server.apply.QueueRequests.to;
import static io.ratiskv.server.apply.Requests.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.ratiskv.protocol.Compare;
import io.ratiskv.protocol.KeyRange;
import io.ratiskv.protocol.PutRequest;
import io.ratiskv.protocol.SettleRequest;
import io.ratiskv.protocol.TxnRequest;
import io.ratiskv.server.command.Command;
import io.ratiskv.server.command.CommandBatch;
import io.ratiskv.server.queue.SmallHeads;
import io.ratiskv.server.storage.Family;
import io.ratiskv.server.storage.Prefetcher;
import io.ratiskv.server.storage.RocksStore;
import io.ratiskv.server.storage.StoreBatch;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.PerfLevel;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/** For each kind of command, RocksDB counts the blocks that the apply thread itself reads from the disk. */
@Tag("extended")
class PrefetchTest {
    private static final int KEYS = 50;
    /** So many small rows lie between two that an entry needs, which puts those into different blocks. */
    private static final int SPREAD = 200;

    @TempDir
    Path directory;

    private ReplicatedState state;
    private int copies;

    @BeforeEach
    void open() {
        state = ReplicatedState.open(directory.resolve("db"), StateLimits.defaults());
    }

    @AfterEach
    void close() {
        state.close();
    }

    @Test
    void the_keys_of_writes_comparisons_and_validated_reads_are_prefetched() throws RocksDBException {
        fill(PutRequest.newBuilder());

        assertPrefetched(each((command, key) -> command.getPutBuilder().setKey(key)));
        assertPrefetched(each((command, key) -> command.getDeleteRangeBuilder().setKey(key)));
        assertPrefetched(each(
                (command, key) -> command.getDeleteRangeBuilder().setKey(key).setRangeEnd(key.concat(bytes("/")))));
        assertPrefetched(each((command, key) ->
                command.getTxnBuilder().addCompare(Compare.newBuilder().setKey(key))));
        assertPrefetched(each((command, key) -> command.getTxnBuilder()
                .addSuccessBuilder()
                .getTxnBuilder()
                .addSuccessBuilder()
                .getRangeBuilder()
                .setKey(key)));
        assertPrefetched(each((command, key) ->
                command.getCommitBuilder().addWritesBuilder().getPutBuilder().setKey(key)));
        assertPrefetched(each((command, key) -> command.getCommitBuilder()
                .setReadRevision(state.revision())
                .addReads(KeyRange.newBuilder().setKey(key))));
    }

    @Test
    void cached_keys_start_no_task() {
        fill(PutRequest.newBuilder());
        AtomicLong tasks = new AtomicLong();
        state.store().prefetchWith(new Prefetcher(task -> tasks.incrementAndGet(), () -> 0, Long.MAX_VALUE));

        state.prefetch(each((command, key) -> command.getPutBuilder().setKey(key)))
                .start();

        assertThat(tasks).hasValue(0);
    }

    @Test
    void the_keys_of_a_lease_are_prefetched_when_it_is_revoked_or_expires() throws RocksDBException {
        apply(state, Requests.entry(QueueRequests.grant(1, 5_000)));
        fill(PutRequest.newBuilder().setLease(1));

        assertPrefetched(Requests.entry(QueueRequests.revoke(1)));
        assertPrefetched(Requests.entry(6_000, List.of()));
    }

    @Test
    void expiring_keys_are_prefetched() throws RocksDBException {
        fill(PutRequest.newBuilder().setTtlMs(5_000));

        assertPrefetched(Requests.entry(6_000, List.of()));
    }

    @Test
    void the_responses_for_idempotency_keys_are_prefetched() throws RocksDBException {
        IntFunction<Command> keyed = i -> Command.newBuilder()
                .setTxn(TxnRequest.newBuilder().setIdempotencyKey("key" + i))
                .build();
        apply(state, entry(KEYS * SPREAD, keyed));

        assertPrefetched(entry(KEYS, keyed));
    }

    @Test
    void the_ids_and_groups_of_cold_messages_are_prefetched() throws RocksDBException {
        SmallHeads.set(state.tables().queues(), 0);
        apply(state, Requests.entry(define(spec("q").setDedupeMs(60_000)), QueueRequests.grant(1, 5_000)));
        apply(
                state,
                entry(
                        KEYS * SPREAD,
                        i -> commit(send(to("q").setMessageId("id" + i).setGroup("g" + i / SPREAD)))));

        assertPrefetched(entry(KEYS, i -> commit(send(to("q").setMessageId("id" + i)))));
        assertPrefetched(entry(KEYS, i -> commit(send(to("q").setGroup("g" + i)))));

        apply(state, Requests.entry(QueueRequests.consumer(1, "q", 1, KEYS, KEYS)));
        long last = state.tables().queues().view().lastToken();
        assertPrefetched(entry(KEYS, i -> commit(QueueRequests.settle(last - i, SettleRequest.Kind.DONE, ""))));
    }

    @Test
    void cold_messages_whose_delay_ends_are_prefetched() throws RocksDBException {
        SmallHeads.set(state.tables().queues(), 0);
        apply(state, Requests.entry(define(spec("q"))));
        apply(state, entry(KEYS * SPREAD, i -> commit(send(to("q").setDelayMs(i % SPREAD == 0 ? 1_000 : 9_000)))));

        assertPrefetched(Requests.entry(2_000, List.of()));
    }

    private void assertPrefetched(CommandBatch entry) throws RocksDBException {
        long without = blocksRead(entry, 0);
        assertThat(without).as("blocks without a prefetch").isGreaterThan(KEYS / 3);
        assertThat(blocksRead(entry, Long.MAX_VALUE))
                .as("blocks with a prefetch")
                .isLessThan(without / 4);
    }

    /** Applies the entry to a copy with empty caches, whose reads all seem slow and finish before applying continues. */
    private long blocksRead(CommandBatch entry, long prefetchedBytes) throws RocksDBException {
        Path copy = directory.resolve("copy" + copies++);
        state.checkpoint(copy);
        AtomicLong nanos = new AtomicLong();
        try (ReplicatedState cold = ReplicatedState.open(copy, StateLimits.defaults());
                RocksDB any = RocksDB.open(directory.resolve("counters").toString())) {
            // Opening has cached the groups of delivered messages.
            rewriteTables(cold.store(), Family.LEASES);
            cold.store()
                    .prefetchWith(new Prefetcher(
                            task -> CompletableFuture.runAsync(task, work -> new Thread(work).start())
                                    .join(),
                            () -> nanos.addAndGet(1_000_000),
                            prefetchedBytes));
            any.setPerfLevel(PerfLevel.ENABLE_COUNT);
            any.getPerfContext().reset();
            apply(cold, entry);
            return any.getPerfContext().getBlockReadCount();
        }
    }

    /**
     * Replaces every table of a family, so that none of its blocks is cached. Deleting two absent keys creates a table
     * that overlaps all others; without it, the compaction would skip what a background compaction has already merged.
     */
    private static void rewriteTables(RocksStore store, Family family) {
        StoreBatch batch = store.newBatch();
        batch.delete(family, new byte[] {0});
        batch.delete(family, new byte[] {-1, -1});
        store.write(batch);
        assertThat(store.space().compact(family)).isTrue();
    }

    /** Each key fills a block. */
    private void fill(PutRequest.Builder put) {
        apply(state, each((command, key) -> command.setPut(put.setKey(key).setValue(bytes("v".repeat(9_000))))));
    }

    private static CommandBatch each(BiConsumer<Command.Builder, ByteString> body) {
        return entry(KEYS, i -> {
            Command.Builder command = Command.newBuilder();
            body.accept(command, bytes("k" + i));
            return command.build();
        });
    }

    private static CommandBatch entry(int commands, IntFunction<Command> command) {
        return Requests.entry(0, IntStream.range(0, commands).mapToObj(command).toList());
    }

    private static void apply(ReplicatedState target, CommandBatch entry) {
        target.prefetch(entry).await();
        Requests.applyAll(target, 1, target.applied().index() + 1, entry);
    }
}
