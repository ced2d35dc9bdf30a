package io.ratiskv.client.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.client.recipes.QueuePlaces.Outcome;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Threads of several clients try a lock in a loop, in simulated time. The lock serves one call in each tick. */
class QueuePlacesTest {
    private static final int TIMEOUT = 100;

    private final List<Caller> callers = new ArrayList<>();
    private final Deque<Caller> queue = new ArrayDeque<>();
    private final Random random = new Random(1);
    private long now;

    private static final class Client {
        final QueuePlaces places = new QueuePlaces();
        int acquired;
        int timedOut;
        int joined;
    }

    private final class Caller {
        final Client client;
        CountDownLatch place;
        long deadline = now + TIMEOUT;
        boolean joined;

        Caller(Client client) {
            this.client = client;
            this.place = client.places.request();
        }

        void end(Outcome outcome) {
            client.acquired += outcome == Outcome.ACQUIRED ? 1 : 0;
            client.timedOut += outcome == Outcome.TIMED_OUT ? 1 : 0;
            queue.remove(this);
            client.places.leave(place, outcome);
            place = client.places.request();
            deadline = now + TIMEOUT;
            joined = false;
        }
    }

    private Client client(int threads) {
        Client client = new Client();
        for (int i = 0; i < threads; i++) {
            callers.add(new Caller(client));
        }
        return client;
    }

    /** Resets the counts, and lets time pass. */
    private void run(int ticks, boolean serving) {
        callers.forEach(caller -> caller.client.acquired = caller.client.timedOut = caller.client.joined = 0);
        for (long end = now + ticks; now < end; now++) {
            Collections.shuffle(callers, random);
            for (Caller caller : callers) {
                if (caller.deadline <= now) {
                    caller.end(Outcome.TIMED_OUT);
                }
                if (!caller.joined && caller.place.getCount() == 0) {
                    caller.joined = true;
                    caller.client.joined++;
                    queue.add(caller);
                }
            }
            if (serving && !queue.isEmpty()) {
                queue.getFirst().end(Outcome.ACQUIRED);
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"64,8,120", "64,8,1000", "40,20,120", "80,8,150", "94,2,120", "32,32,333"})
    void after_a_stall_no_call_times_out_and_each_client_has_its_earlier_share(int many, int few, int stall) {
        List<Client> clients = List.of(client(many), client(few), client(few));
        int window = 10 * (many + 2 * few);
        run(window, true);
        List<Integer> before = clients.stream().map(client -> client.acquired).toList();

        run(stall, false);
        assertThat(clients).allMatch(client -> client.timedOut > 0);
        run(4 * TIMEOUT, true);
        run(window, true);

        assertThat(clients).extracting(client -> client.timedOut).containsOnly(0);
        assertThat(clients).extracting(client -> client.acquired).isEqualTo(before);
    }

    @ParameterizedTest
    @ValueSource(ints = {200, 2_000})
    void in_a_rush_the_calls_that_join_do_not_grow_with_the_demand(int threads) {
        List<Client> clients = List.of(client(threads), client(threads));
        callers.forEach(caller -> caller.deadline = random.nextInt(TIMEOUT));
        run(3 * TIMEOUT, true);

        run(10 * TIMEOUT, true);

        assertThat(clients).allSatisfy(client -> assertThat(client.acquired).isPositive());
        assertThat(clients.stream().mapToInt(client -> client.joined).sum()).isLessThan(25 * TIMEOUT);
    }

    @Test
    void few_calls_always_join() {
        Client client = client(QueuePlaces.MIN);

        run(5 * TIMEOUT, false);

        assertThat(client.timedOut).isPositive();
        assertThat(queue).hasSize(QueuePlaces.MIN);
    }

    @Test
    void of_the_overdue_calls_that_find_the_queue_free_together_only_the_oldest_joins() {
        QueuePlaces places = new QueuePlaces();
        places.leave(places.request(), Outcome.TIMED_OUT);
        List<CountDownLatch> calls =
                Stream.generate(places::request).limit(QueuePlaces.MIN + 3).toList();

        long before = places.exceptions();
        calls.forEach(call -> places.makeException(before));

        assertThat(calls).filteredOn(call -> call.getCount() == 0).isEqualTo(calls.subList(0, QueuePlaces.MIN + 1));
    }
}
