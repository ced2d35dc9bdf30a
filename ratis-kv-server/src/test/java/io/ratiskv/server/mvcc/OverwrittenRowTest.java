package io.ratiskv.server.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class OverwrittenRowTest {
    private static final int ROUNDS = 300_000;
    private static final int LONG = OverwrittenRow.COPIED_BYTES_MAX;

    private final OverwrittenRow row = new OverwrittenRow();

    @Test
    void a_later_write_does_not_change_the_bytes_returned_by_a_read() {
        for (int length :
                new int[] {10, 10, 11, OverwrittenRow.COPIED_BYTES_MAX, OverwrittenRow.COPIED_BYTES_MAX + 1}) {
            row.write(filled(length, 1));
            byte[] read = row.read();
            row.write(filled(length, 2));
            assertThat(read).isEqualTo(filled(length, 1));
            assertThat(row.read()).isEqualTo(filled(length, 2));
        }
    }

    @Test
    void a_later_write_does_not_change_the_array_passed_to_an_earlier_write() {
        byte[] held = filled(10, 1);
        row.write(held);
        row.write(filled(10, 2));
        assertThat(held).isEqualTo(filled(10, 1));
    }

    @Test
    @Tag("extended")
    void concurrent_readers_never_see_a_torn_or_older_row() throws InterruptedException, ExecutionException {
        row.write(filled(LONG, 0));
        AtomicBoolean done = new AtomicBoolean();
        ExecutorService threads = Executors.newFixedThreadPool(2);
        try {
            List<Future<Integer>> readers = new ArrayList<>();
            for (int i = 0; i < 2; i++) {
                readers.add(threads.submit(() -> readUntil(done)));
            }
            for (int round = 0; round < ROUNDS; round++) {
                // Lengths change now and then, as rows' do.
                byte[] next = filled(LONG - round / 1_000 % 2, round % 100);
                ByteBuffer.wrap(next).putInt(round);
                row.write(next);
            }
            done.set(true);
            for (Future<Integer> reader : readers) {
                assertThat(reader.get()).isPositive();
            }
        } finally {
            threads.shutdownNow();
        }
    }

    /** Returns how many reads it made. */
    private int readUntil(AtomicBoolean done) {
        int reads = 0;
        int last = 0;
        do {
            byte[] now = row.read();
            int round = ByteBuffer.wrap(now).getInt();
            assertThat(round).isGreaterThanOrEqualTo(last);
            for (int i = Integer.BYTES; i < now.length; i++) {
                if (now[i] != round % 100) {
                    throw new AssertionError("of state " + round + " byte " + i + " is " + now[i]);
                }
            }
            last = round;
            reads++;
        } while (!done.get());
        return reads;
    }

    private static byte[] filled(int length, int with) {
        byte[] bytes = new byte[length];
        Arrays.fill(bytes, (byte) with);
        return bytes;
    }
}
