package io.ratiskv.sync.internal.relay;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class ReadAheadTest {
    private final Semaphore response = new Semaphore(0);

    @Test
    void an_interrupted_job_waits_for_its_read_and_learns_of_its_failure() {
        ReadAhead<Boolean> ahead = ReadAhead.start(() -> {
            try {
                return response.tryAcquire(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            } catch (InterruptedException e) {
                throw new SQLException("the read has ended", e);
            }
        });

        Thread.currentThread().interrupt();
        try {
            assertThatThrownBy(ahead::close).hasMessage("the read has ended");
        } finally {
            assertThat(Thread.interrupted()).isTrue();
        }
    }

    @Test
    void the_wait_for_a_read_that_ignores_the_interrupt_is_limited() {
        ReadAhead<Boolean> ahead = ReadAhead.start(() -> {
            response.acquireUninterruptibly();
            return true;
        });

        try {
            assertThatThrownBy(ahead::close).isInstanceOf(SQLTimeoutException.class);
        } finally {
            response.release();
        }
    }
}
