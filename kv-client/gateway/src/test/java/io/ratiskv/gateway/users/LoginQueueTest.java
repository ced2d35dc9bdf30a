package io.ratiskv.gateway.users;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.client.OverloadedException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class LoginQueueTest {
    private final List<Runnable> tasks = new ArrayList<>();
    private final List<String> hashed = new ArrayList<>();
    private long nanos;
    private final LoginQueue queue = new LoginQueue(tasks::add, () -> nanos);

    @Test
    void a_flood_of_wrong_passwords_is_refused_and_delays_others_by_one_turn() {
        for (int i = 0; i < LoginQueue.WAITING_PER_USER_MAX; i++) {
            submit("a", "ann");
        }
        assertThat(submit("a", "ann"))
                .failsWithin(Duration.ZERO)
                .withThrowableThat()
                .withCauseInstanceOf(OverloadedException.class);
        submit("a", "bob");
        submit("b", "ann");

        tasks.forEach(Runnable::run);

        assertThat(hashed).startsWith("ann at a", "ann at b", "bob at a", "ann at a");
    }

    @Test
    void a_login_whose_client_has_given_up_is_not_hashed() {
        CompletableFuture<String> late = submit("a", "ann");
        nanos += LoginQueue.WAIT_MAX.toNanos() + 1;

        tasks.forEach(Runnable::run);

        assertThat(late).isCompletedExceptionally();
        assertThat(hashed).isEmpty();
    }

    private CompletableFuture<String> submit(String address, String user) {
        return queue.submit(address, user, () -> {
            hashed.add(user + " at " + address);
            return "token";
        });
    }
}
