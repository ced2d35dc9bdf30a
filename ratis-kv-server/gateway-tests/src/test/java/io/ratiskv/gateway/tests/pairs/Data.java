package io.ratiskv.gateway.tests.pairs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.ratiskv.protocol.Operation;
import io.ratiskv.protocol.PutRequest;
import io.ratiskv.protocol.Request;
import io.ratiskv.protocol.SendRequest;
import io.ratiskv.protocol.StatusResponse;
import io.ratiskv.protocol.TxnRequest;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The keys, leases and queues that the callers read. No caller changes what another one reads. */
final class Data {
    static final int SMALL_KEYS = 2_000;

    /** 2,000 keys of 100 bytes, which are attached to {@link #LEASE}. */
    static final String SMALL = "key: 'small/' range_end: 'small0'";

    /** 8 keys of {@link #LARGE_BYTES}. */
    static final String LARGE = "key: 'large/' range_end: 'large0'";

    /** 3 small keys. */
    static final String FEW = "key: 'few/' range_end: 'few0'";

    static final int LARGE_BYTES = 500_000;

    /** There are as many leases as small keys, with ids from 1. Each has a waiter of the lock {@code crowded}. */
    static final int LEASE = 1;

    /** With these, {@link #LEASE} has almost as many keys as a lease can have. */
    private static final int FURTHER_LEASED_KEYS = 7_900;

    /** The small keys are written in 20 revisions, and then once more. */
    static final int FIRST_SMALL_REVISION = 2;

    static final int OLD_SMALL_REVISION = FIRST_SMALL_REVISION + 19;
    static final int LAST_SMALL_REVISION = OLD_SMALL_REVISION + 20;
    static final int LAST_LARGE_REVISION = LAST_SMALL_REVISION + 8;
    static final int FEW_REVISION = LAST_LARGE_REVISION + (SMALL_KEYS + FURTHER_LEASED_KEYS) / 100 + 1;

    /** Selects the deliveries of the queue {@code held}, which have {@link #LARGE_BYTES} together. */
    static final String HELD = "queue: 'held' " + repeat(10, i -> "tokens: " + ((1L << 62) + i));

    private static final int DAY_MS = 86_400_000;

    private Data() {}

    static void load(Caller caller) throws Exception {
        await("the newest log format").until(() -> {
            caller.member("delete_range { key: 'absent' }"); // Only an entry raises it.
            StatusResponse status = caller.member("status {}").getStatus();
            return status.getLogFormat() == status.getLogFormatMax();
        });
        assertThat(caller.member("status {}").getStatus().getRevision()).isEqualTo(FIRST_SMALL_REVISION - 1);
        sendAll(caller, SMALL_KEYS, i -> "lease_grant { id: " + (i + 1) + " ttl_ms: " + DAY_MS + " detached: true }");
        for (int revision = FIRST_SMALL_REVISION; revision <= LAST_SMALL_REVISION; revision++) {
            int first = (revision - FIRST_SMALL_REVISION) * 100 % SMALL_KEYS;
            txn(caller, 100, i -> put("small/" + (first + i), 100, LEASE));
        }
        for (int key = 0; key < LAST_LARGE_REVISION - LAST_SMALL_REVISION; key++) {
            Operation.Builder put = put("large/" + key, LARGE_BYTES, 0);
            txn(caller, 1, i -> put);
        }
        for (int lease = 1; lease <= SMALL_KEYS; lease += 100) {
            int first = lease;
            txn(caller, 100, i -> put("crowded/" + Integer.toHexString(first + i), 0, first + i));
        }
        for (int key = 0; key < FURTHER_LEASED_KEYS; key += 100) {
            int first = key;
            txn(caller, 100, i -> put("leased/" + (first + i), 0, LEASE));
        }
        txn(caller, 3, i -> put("few/" + i, 10, 0));
        sendAll(caller, 500, i -> "queue { define { name: 'listed-" + i + "' } }");
        sendAll(caller, 500, i -> "queue { bind { topic: 'listed-" + i + "' queue: 'listed-" + i + "' } }");
        caller.member("queue { define { name: 'capped' messages_max: 4 overflow: OLDEST_DELETED } }");
        caller.member("queue { define { name: 'work' } }");
        caller.member("queue { define { name: 'idle' } }");
        caller.member("queue { define { name: 'held' } }");
        txn(
                caller,
                10,
                i -> Operation.newBuilder()
                        .setSend(SendRequest.newBuilder().setQueue("held").setBody(text(LARGE_BYTES / 10))));
        caller.member("queue { receive { " + HELD + " timeout_ms: " + DAY_MS + " } }");
    }

    private static void sendAll(Caller caller, int requests, IntFunction<String> request) throws Exception {
        ExecutorService threads = Executors.newFixedThreadPool(100);
        try {
            var sent = IntStream.range(0, requests)
                    .mapToObj(i -> threads.submit(() -> caller.member(request.apply(i))))
                    .toList();
            for (Future<?> response : sent) {
                response.get();
            }
        } finally {
            threads.shutdownNow();
        }
    }

    private static void txn(Caller caller, int operations, IntFunction<Operation.Builder> operation) throws Exception {
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        IntStream.range(0, operations).mapToObj(operation).forEach(txn::addSuccess);
        caller.member(Request.newBuilder().setTxn(txn).build(), frame -> false);
    }

    private static Operation.Builder put(String key, int bytes, long lease) {
        return Operation.newBuilder()
                .setPut(PutRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8(key))
                        .setValue(text(bytes))
                        .setLease(lease));
    }

    /** Returns letters that compress badly. */
    static ByteString text(int bytes) {
        Random random = new Random(bytes);
        byte[] letters = new byte[bytes];
        for (int i = 0; i < bytes; i++) {
            letters[i] = (byte) ('a' + random.nextInt(26));
        }
        return ByteString.copyFrom(letters);
    }

    static String repeat(int times, IntFunction<String> text) {
        return IntStream.range(0, times).mapToObj(text).collect(Collectors.joining(" "));
    }
}
