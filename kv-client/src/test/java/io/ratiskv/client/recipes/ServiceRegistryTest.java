package io.ratiskv.client.recipes;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ratiskv.client.Bytes;
import io.ratiskv.client.PermissionDeniedException;
import io.ratiskv.client.UnavailableException;
import io.ratiskv.client.WatchHandle;
import io.ratiskv.client.memory.MemoryKv;
import io.ratiskv.client.memory.MemoryStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class ServiceRegistryTest {
    private static final Duration TTL = Duration.ofSeconds(10);

    private final MemoryStore db = new MemoryStore();
    private final MemoryKv alice = db.client("alice");
    private final MemoryKv bob = db.client("bob");
    private final ServiceRegistry alices = ServiceRegistry.of(alice, "services", TTL);
    private final ServiceRegistry bobs = ServiceRegistry.of(bob, "services", TTL);

    private List<String> listed() {
        return bobs.lookup("shop").stream()
                .map(instance -> instance.id() + "=" + instance.payloadText())
                .toList();
    }

    @Test
    void an_instance_is_listed_until_it_closes_or_its_lease_expires() {
        Registration one = alices.register("shop", "s1", "10.0.0.1:80");
        Registration two = bobs.register("shop", "s2", "10.0.0.2:80");
        bobs.register("shops", "other", "x");
        assertThat(listed()).containsExactly("s1=10.0.0.1:80", "s2=10.0.0.2:80");
        bob.put("services/stray", "x");
        assertThat(bobs.services()).containsExactly("shop", "shops");
        one.update(Bytes.of("10.0.0.1:81"));
        two.close();
        assertThat(listed()).containsExactly("s1=10.0.0.1:81");
        assertThatThrownBy(() -> two.update(Bytes.of("x"))).isInstanceOf(IllegalStateException.class);
        db.pass(TTL.multipliedBy(10));
        assertThat(listed()).hasSize(1);
        alice.pause();
        db.pass(TTL);
        assertThat(listed()).isEmpty();
    }

    @Test
    void checking_a_registration_does_not_block_while_it_is_being_restored() {
        Registration one = alices.register("shop", "s1", "a");
        List<Boolean> seen = new ArrayList<>();
        alice.onGrant(() -> seen.add(Elsewhere.run(one::isRegistered)
                .completeOnTimeout(true, TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                .join()));
        alice.pause();
        db.pass(TTL.multipliedBy(2));
        alice.resume();
        assertThat(listed()).containsExactly("s1=a");
        assertThat(seen).as("looked while the store was asked").containsExactly(false);
    }

    @Test
    void a_registration_is_restored_after_a_pause() {
        Registration one = alices.register("shop", "s1", "a");
        alice.pause();
        db.pass(TTL.multipliedBy(2));
        assertThat(one.isRegistered()).isFalse();
        alice.resume();
        await().until(() -> listed().equals(List.of("s1=a")));
        assertThat(one.isRegistered()).isTrue();
        one.close();
        assertThat(listed()).isEmpty();
    }

    @Test
    void a_registration_is_restored_when_the_store_is_reachable_again() {
        Registration one = alices.register("shop", "s1", "a");
        alice.cut(true);
        db.pass(TTL.multipliedBy(2));
        await().until(() -> one.failure().isPresent());
        assertThat(one.failure().orElseThrow()).isInstanceOf(UnavailableException.class);
        alice.cut(false);
        await().until(() -> listed().equals(List.of("s1=a")));
        await().until(() -> one.failure().isEmpty());
    }

    @Tag("extended")
    @Test
    void a_denied_registration_is_repeated_only_after_a_longer_pause() {
        Registration one = alices.register("shop", "s1", "a");
        List<Long> attemptNanos = new CopyOnWriteArrayList<>();
        alice.onGrant(() -> {
            attemptNanos.add(System.nanoTime());
            if (attemptNanos.size() == 1) {
                throw new PermissionDeniedException("no grant", null);
            }
        });
        alice.pause();
        db.pass(TTL.multipliedBy(2));
        alice.resume();
        await().until(one::isRegistered);
        assertThat(Duration.ofNanos(attemptNanos.get(1) - attemptNanos.get(0))).isGreaterThan(Duration.ofSeconds(4));
    }

    @Test
    void a_restarted_instance_replaces_its_stale_registration() {
        Registration ghost = alices.register("shop", "s1", "old");
        Registration next = bobs.register("shop", "s1", "new");
        alice.pause();
        db.pass(TTL);
        assertThat(listed()).containsExactly("s1=new");
        next.close();
        assertThat(listed()).isEmpty();
        assertThat(ghost.isRegistered()).isFalse();
    }

    @Test
    void an_instance_that_returns_leaves_its_replacement_listed() {
        Registration old = alices.register("shop", "s1", "old");
        alice.pause();
        db.pass(TTL);
        Registration next = bobs.register("shop", "s1", "new");
        alice.resume();
        db.pass(TTL.dividedBy(2));
        assertThat(listed()).containsExactly("s1=new");
        old.update(Bytes.of("older"));
        assertThat(listed()).containsExactly("s1=new");
        old.close();
        assertThat(listed()).containsExactly("s1=new");
        assertThat(next.isRegistered()).isTrue();
    }

    @Test
    void subscribers_are_notified_when_instances_register_and_deregister() {
        List<Integer> sizes = new CopyOnWriteArrayList<>();
        Registration one = alices.register("shop", "s1", "a");
        try (WatchHandle subscription = bobs.subscribe("shop", members -> sizes.add(members.size()))) {
            await().until(() -> sizes.size() == 1);
            Registration two = alices.register("shop", "s2", "b");
            await().until(() -> sizes.size() == 2);
            alices.register("shops", "other", "x");
            one.close();
            await().until(() -> sizes.size() == 3);
            two.close();
            await().until(() -> sizes.size() == 4);
            assertThat(subscription.revision()).isPositive();
        }
        assertThat(sizes).containsExactly(1, 2, 1, 0);
    }

    @Test
    void a_service_name_with_a_slash_and_an_empty_instance_name_are_rejected() {
        assertThatThrownBy(() -> alices.register("a/b", "s1", "x")).hasMessageContaining("'a/b'");
        assertThatThrownBy(() -> alices.register("a", "", "x")).hasMessageContaining("name");
    }
}
