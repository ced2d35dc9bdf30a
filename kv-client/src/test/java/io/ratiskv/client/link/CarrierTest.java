package io.ratiskv.client.link;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ratiskv.client.Message;
import io.ratiskv.client.Origin;
import io.ratiskv.client.QueueNotFoundException;
import io.ratiskv.client.RateLimitedException;
import io.ratiskv.client.UnavailableException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests how a route reacts to restores and to changes of its key. */
final class CarrierTest {
    private static final LinkRoute ROUTE = LinkRoute.from("orders").to("incoming");

    private final ModelClusters clusters = new ModelClusters();

    private Carrier carrier(LinkRoute route) {
        return new Carrier(route, clusters.new ModelSource(() -> {}), clusters.new ModelTarget(() -> {}));
    }

    private Carrier carry(LinkRoute route, String body) {
        clusters.revokeDeliveries();
        clusters.send("", body);
        Carrier carrier = carrier(route);
        carrier.carry();
        return carrier;
    }

    @Test
    void a_restored_source_stops_the_link_and_a_reused_id_is_not_taken_for_a_carried_message() {
        carry(ROUTE, "before");
        clusters.sourceIdentity = new ClusterIdentity("shop-2", List.of("s3"));
        clusters.lastId = 0;
        clusters.sourceRevision += 1_000;

        assertThatThrownBy(carrier(ROUTE.acceptingLosses("shop-2@s3"))::carry)
                .hasMessageContaining("--accept-repeats shop-2@s3.");
        carry(ROUTE.acceptingRepeats("shop-2@s3"), "after");
        carry(ROUTE, "without the option");

        assertThat(clusters.arrivedBodies()).containsExactly("before", "after", "without the option");
    }

    @Test
    void a_rate_quota_that_refuses_to_measure_the_backlog_does_not_stop_carrying() {
        Source limited = clusters.new ModelSource(() -> {}) {
            @Override
            public Backlog backlog() {
                throw new RateLimitedException("too many requests", 1, Duration.ofSeconds(1), List.of(), null);
            }
        };
        Carrier carrier = new Carrier(ROUTE, limited, clusters.new ModelTarget(() -> {}));
        clusters.send("", "order");

        carrier.check();
        carrier.carry();

        assertThat(clusters.arrivedBodies()).containsExactly("order");
    }

    @Test
    void messages_wait_at_the_source_while_the_target_is_paused() {
        clusters.targetIsPaused = true;
        clusters.send("", "order");
        Carrier carrier = carrier(ROUTE);

        assertThatThrownBy(carrier::carry)
                .hasMessageContaining("kvctl restore accept")
                .extracting(failure -> ((RouteException) failure).kind())
                .isEqualTo(RouteException.Kind.BLOCKED);
        assertThat(clusters.arrivedBodies()).isEmpty();

        clusters.targetIsPaused = false;
        carrier.carry();
        assertThat(clusters.arrivedBodies()).containsExactly("order");
    }

    @Test
    void a_second_restore_that_repeats_both_id_and_revision_loses_no_message() {
        carry(ROUTE, "first restore");
        clusters.sourceIdentity = new ClusterIdentity("shop-3", List.of("s3"));
        clusters.lastId = 0;

        carry(ROUTE.acceptingRepeats("shop-3@s3"), "second restore");

        assertThat(clusters.arrivedBodies()).containsExactly("first restore", "second restore");
    }

    @Test
    void rows_that_a_restored_source_delivers_again_are_dropped_and_the_others_keep_their_origins() {
        carryRows(ROUTE, 0, 130);
        carryRows(ROUTE, 130, 250);
        clusters.sourceIdentity = new ClusterIdentity("shop-2", List.of("s3"));
        carryRows(ROUTE.acceptingRepeats("shop-2@s3"), 50, 260);
        assertThat(clusters.arrivedBodies())
                .isEqualTo(IntStream.range(0, 260).mapToObj(row -> "row " + row).toList());

        // An inbox at the target recognizes a row that the link has forgotten.
        clusters.furtherKeys.clear();
        carryRows(ROUTE, 0, 1);
        assertThat(Origin.of(clusters.arrived.get(260)))
                .isPresent()
                .isEqualTo(Origin.of(clusters.arrived.get(0)))
                .isNotEqualTo(Origin.of(clusters.arrived.get(1)));
    }

    @Test
    void a_route_without_origins_writes_only_its_key() {
        carry(ROUTE, "plain");

        assertThat(clusters.furtherKeys).isEmpty();
    }

    private void carryRows(LinkRoute route, int from, int to) {
        Carrier carrier = carrier(route);
        for (int row = from; row < to; row++) {
            clusters.send(Origin.named("row " + row, Instant.EPOCH)
                    .attachTo(Message.to("orders").body("row " + row)));
            carrier.carry();
        }
        carrier.release();
        assertThat(clusters.queue).isEmpty();
    }

    @Test
    void an_accepted_restore_does_not_accept_the_next_one() {
        carry(ROUTE, "first");
        Optional<Target.Stored> backedUp = clusters.stored;
        clusters.targetIdentity = new ClusterIdentity("depot-2", List.of("t2"));
        carry(ROUTE.acceptingLosses("depot-2@t2"), "second");
        clusters.targetIdentity = new ClusterIdentity("depot-2", List.of("t3"));
        clusters.stored = backedUp;

        assertThatThrownBy(carrier(ROUTE.acceptingLosses("depot-2@t2"))::carry)
                .hasMessageContaining("--accept-losses depot-2@t3.");
    }

    @Test
    void a_running_link_carries_nothing_from_a_source_that_was_restored_under_its_name() {
        Carrier running = carry(ROUTE, "before");
        clusters.sourceIdentity = new ClusterIdentity("shop", List.of("s3"));
        clusters.send("", "after");

        running.carry();

        assertThatThrownBy(running::carry).hasMessageContaining("--accept-repeats shop@s3.");
        assertThat(clusters.arrivedBodies()).containsExactly("before");
    }

    @Test
    void the_history_id_tells_new_members_from_a_new_cluster_although_no_link_was_running() {
        clusters.sourceIdentity = new ClusterIdentity("shop", List.of("s1"), "aaaa");
        carry(ROUTE, "before");
        clusters.sourceIdentity = new ClusterIdentity("shop", List.of("s2"), "aaaa");
        carry(ROUTE, "after");
        clusters.sourceIdentity = new ClusterIdentity("shop", List.of("s3"), "bbbb");

        assertThatThrownBy(carrier(ROUTE)::carry).hasMessageContaining("--accept-repeats shop@s3.");
        assertThat(clusters.arrivedBodies()).containsExactly("before", "after");
    }

    @Test
    void replacing_the_members_one_by_one_is_not_a_restore() {
        Carrier running = carry(ROUTE, "before");
        for (List<String> members : List.of(List.of("s2", "s3"), List.of("s3", "s4"))) {
            clusters.sourceIdentity = new ClusterIdentity("shop", members);
            running.check();
            running.carry();
        }
        carry(ROUTE, "after");

        assertThat(clusters.arrivedBodies()).containsExactly("before", "after");
    }

    @Test
    void a_carried_message_that_became_a_dead_letter_is_not_repeated_by_a_redrive() {
        clusters.send("", "once");
        Runnable cutAfterCommit = () -> {
            if (!clusters.arrived.isEmpty()) {
                throw new UnavailableException("no member responds", List.of(), null);
            }
        };
        Carrier cut = new Carrier(ROUTE, clusters.new ModelSource(cutAfterCommit), clusters.new ModelTarget(() -> {}));
        assertThatThrownBy(cut::carry).hasMessageStartingWith("source: no member responds");
        clusters.queue.get(1L).isDead = true;
        Carrier next = carry(ROUTE, "other");

        clusters.queue.get(1L).isDead = false;
        next.carry();

        assertThat(clusters.queue).isEmpty();
        assertThat(clusters.arrivedBodies()).containsExactly("once", "other");
    }

    @Test
    void messages_that_wait_for_the_target_are_not_delivered_again() {
        AtomicInteger callsUntilRefusal = new AtomicInteger(-1);
        Carrier carrier = new Carrier(ROUTE, clusters.new ModelSource(() -> {}), clusters.new ModelTarget(() -> {
            if (callsUntilRefusal.getAndDecrement() == 0) {
                throw new QueueNotFoundException("no such queue", "incoming", null);
            }
        }));
        carrier.carry();
        clusters.send("", "waits");
        callsUntilRefusal.set(0);

        assertThatThrownBy(carrier::carry)
                .isInstanceOfSatisfying(
                        RouteException.class,
                        blocked -> assertThat(blocked.keepsMessages()).isTrue());
        carrier.carry();

        assertThat(clusters.arrivedBodies()).containsExactly("waits");
    }

    @Test
    void a_deleted_or_foreign_key_stops_the_link() {
        Carrier running = carry(ROUTE, "before");
        clusters.stored = Optional.empty();
        running.check();
        assertThatThrownBy(running::carry).hasMessageContaining("links/default/orders=incoming has disappeared");

        clusters.stored = Optional.of(new Target.Stored("link 2", 7));
        assertThatThrownBy(carrier(ROUTE)::carry).hasMessageContaining("newer version");
    }
}
