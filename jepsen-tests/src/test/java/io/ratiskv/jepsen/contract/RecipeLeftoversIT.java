package io.ratiskv.jepsen.contract;

import static io.ratiskv.jepsen.contract.RecipeUse.TTL;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ratiskv.client.ClientClosedException;
import io.ratiskv.client.Grant;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Put;
import io.ratiskv.client.Range;
import io.ratiskv.client.WatchHandle;
import io.ratiskv.client.recipes.FencedLock;
import io.ratiskv.client.recipes.Leader;
import io.ratiskv.client.recipes.LeaderElection;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What observers and waiters leave behind on a real member. */
class RecipeLeftoversIT {
    @Test
    void an_open_observer_with_minimal_grants_does_not_keep_roles_from_being_enforced(@TempDir Path directory)
            throws Exception {
        try (SecuredMember member = new SecuredMember(directory)) {
            member.access().grant("shop", List.of(Grant.of(Grant.Verb.READ, KeyRange.prefix("e/c/"))));
            member.access().addUser("shop", List.of("shop"));
            member.access().permit();
            List<Optional<Leader>> leaders = new CopyOnWriteArrayList<>();
            try (KvClient db = member.clientOf("shop").build();
                    WatchHandle observer = LeaderElection.of(db, "e", TTL).observe(leaders::add)) {
                await().until(() -> !leaders.isEmpty() && observer.revision() > 0);

                assertThat(member.wouldBeDenied()).isEmpty();
            }
        }
    }

    /** An interrupted thread gives the client a second to close. */
    @Test
    @Tag("real-time")
    void closing_on_an_interrupted_thread_removes_waiters_and_leases(@TempDir Path directory) throws Exception {
        try (SecuredMember member = new SecuredMember(directory)) {
            KvClient operator = member.operator();
            member.access().grant("shop", List.of(Grant.of(Grant.Verb.ADMIN)));
            member.access().addUser("shop", List.of("shop"));
            FencedLock held = FencedLock.of(operator, "a", TTL);
            held.lockAndGetFence();
            KvClient db = member.clientOf("shop").identity("job").build();
            db.put(Put.of("a/instance", "").withLease(db.leases().grant(TTL).id()));
            FutureTask<Long> waiter = new FutureTask<>(FencedLock.of(db, "a", TTL)::lockAndGetFence);
            new Thread(waiter).start();
            await().until(() -> operator.range(Range.prefix("a/")).entries().size() == 3);

            Thread.currentThread().interrupt();
            db.close();

            assertThat(Thread.interrupted()).isTrue();
            assertThat(operator.range(Range.prefix("a/")).entries())
                    .singleElement()
                    .satisfies(entry -> assertThat(entry.key()).isEqualTo(held.key()));
            assertThatThrownBy(waiter::get).hasCauseInstanceOf(ClientClosedException.class);
            held.unlock();
        }
    }
}
