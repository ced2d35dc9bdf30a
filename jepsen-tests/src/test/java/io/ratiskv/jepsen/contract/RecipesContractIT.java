package io.ratiskv.jepsen.contract;

import static io.ratiskv.jepsen.contract.RecipeUse.TTL;
import static io.ratiskv.jepsen.contract.SecuredMember.readWrite;
import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ratiskv.client.AccessControl;
import io.ratiskv.client.ClientObserver;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.KvClientBuilder;
import io.ratiskv.client.LimitReachedException;
import io.ratiskv.client.PermissionDeniedException;
import io.ratiskv.client.Quota;
import io.ratiskv.client.Range;
import io.ratiskv.jepsen.contract.Recipe.Hold;
import io.ratiskv.server.testing.EmbeddedMember;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * The contract of each recipe, which {@link RecipeUse} checks, in each setting that a production cluster has. It uses
 * only the API of release 0.6, so that it can run with the libraries of earlier releases.
 */
@ParameterizedClass
@EnumSource(value = Recipe.class, mode = EnumSource.Mode.EXCLUDE, names = "ALL_PERMITS")
class RecipesContractIT {
    private static final int LEASES_PER_CLIENT = 10_000;
    private static final String ALL_KEYS = "all-keys";
    private static final AtomicInteger NAMES = new AtomicInteger();
    /** The users, as in the audit log, who had a request in flight when their grants were narrowed. */
    private static final List<String> DENIED_IN_FLIGHT = new ArrayList<>();

    private static EmbeddedMember unsecured;
    private static KvClient unsecuredOperator;
    private static SecuredMember secured;
    private static AccessControl access;

    private final Recipe recipe;
    /** Of the resource, the user and its role. */
    private final String name;

    private final Calls calls = new Calls();

    RecipesContractIT(Recipe recipe) {
        this.recipe = recipe;
        this.name = recipe.name().toLowerCase(Locale.ROOT) + "-" + NAMES.incrementAndGet();
    }

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        unsecured = EmbeddedMember.startAlone(directory.resolve("unsecured"));
        unsecuredOperator = SecuredMember.client(unsecured).build();
        secured = new SecuredMember(directory.resolve("secured"));
        access = secured.access();
        access.grant(ALL_KEYS, readWrite(KeyRange.all()));
    }

    @AfterEach
    void nothing_was_denied_or_left_behind() {
        access.require(true);
        assertThat(calls.denials).isEmpty();
        for (KvClient operator : List.of(unsecuredOperator, secured.operator())) {
            assertThat(operator.range(Range.of(recipe.participants(name))).entries())
                    .isEmpty();
        }
    }

    /** The member writes its audit log once a second, so one check serves all tests. The user's name tells which. */
    @AfterAll
    static void nothing_was_audited_as_refused() throws Exception {
        try (EmbeddedMember plain = unsecured;
                KvClient operator = unsecuredOperator;
                SecuredMember member = secured) {
            assertThat(member.auditedRefusals())
                    .allMatch(line -> DENIED_IN_FLIGHT.stream().anyMatch(line::contains));
        }
    }

    @Test
    void the_contract_holds_without_access_control() throws Exception {
        KvClientBuilder client = SecuredMember.client(unsecured);
        try (RecipeUse use = new RecipeUse(recipe, name, unsecuredOperator, client.build(), client.build())) {
            checkContract(use);
        }
    }

    @Test
    void a_rate_quota_slows_callers_and_fails_none() throws Exception {
        access.addUser(name, List.of(ALL_KEYS));
        try (RecipeUse use = use()) {
            int threads = 16;
            for (int thread = 0; thread < threads; thread++) {
                recipe.create(secured.operator(), name + "-" + thread);
            }
            RecipeUse.Task order = thread -> {
                Hold hold = recipe.acquire(use.db(), name + "-" + thread, TTL);
                use.db().put("orders/" + name, "paid");
                hold.release().run();
            };
            // A client that has been busy grants more leases in advance.
            for (int i = 0; i < 8; i++) {
                use.inParallel(threads, order);
            }
            access.setQuota(new Quota(Quota.Holder.user(name), Quota.Resource.RATE, 100));
            int retriesBefore = calls.retries.get();
            use.inParallel(threads, thread -> {
                for (int i = 0; i < 8 || calls.retries.get() == retriesBefore; i++) {
                    order.run(thread);
                }
            });
            checkContract(use);
        }
    }

    @Test
    void a_client_can_use_every_lease_up_to_its_limit() throws Exception {
        access.addUser(name, List.of(ALL_KEYS));
        try (RecipeUse use = use()) {
            KvClient db = use.db();
            int left = 24;
            grantLeases(db, LEASES_PER_CLIENT - left);
            checkContract(use);
            for (int thread = 0; thread < left; thread++) {
                recipe.create(secured.operator(), name + "-" + thread);
            }

            // Only the first thread can use a spare lease: the others grant their own, or need another time to live.
            CyclicBarrier together = new CyclicBarrier(left);
            CyclicBarrier full = new CyclicBarrier(
                    left,
                    () -> assertThatThrownBy(() -> db.leases().grant(TTL)).isInstanceOf(LimitReachedException.class));
            use.inParallel(left, thread -> {
                together.await();
                Runnable release = thread % 2 == 0
                        ? recipe.acquire(db, name + "-" + thread, TTL.plusMinutes(thread))
                                .release()
                        : db.leases().grant(TTL)::close;
                full.await();
                release.run();
            });
        }
    }

    private static void grantLeases(KvClient db, int count) throws Exception {
        List<CompletableFuture<Long>> batch = new ArrayList<>();
        for (int i = 1; i <= count; i++) {
            batch.add(db.async().leases().grantOnce(Duration.ofHours(1)));
            if (i % 500 == 0 || i == count) {
                CompletableFuture.allOf(batch.toArray(CompletableFuture<?>[]::new))
                        .get(TIMEOUT.toSeconds(), SECONDS);
                batch.clear();
            }
        }
    }

    @Test
    void minimal_grants_suffice_before_and_after_roles_are_enforced() throws Exception {
        addUserWithMinimalGrants();
        access.permit();
        try (RecipeUse use = use()) {
            checkContract(use);
            assertThat(secured.wouldBeDenied()).isEmpty();
            access.require(false);
            checkContract(use);
        }
    }

    @Test
    void minimal_grants_suffice_for_a_client_that_starts_under_enforced_roles() throws Exception {
        addUserWithMinimalGrants();
        try (RecipeUse use = use()) {
            checkContract(use);
        }
    }

    @Test
    void grants_can_be_narrowed_after_a_client_has_relied_on_them() throws Exception {
        addUserWithMinimalGrants();
        access.addRoles(name, List.of(ALL_KEYS));
        try (RecipeUse use = use()) {
            use.contend(() -> {});
            access.removeRoles(name, List.of(ALL_KEYS));
            checkContract(use);
        }
    }

    /** A request that the member admits just before it applies the change is still denied, and is then repeated. */
    @Test
    void narrowing_grants_under_a_busy_client_fails_no_call_and_denies_only_requests_in_flight() throws Exception {
        addUserWithMinimalGrants();
        access.addRoles(name, List.of(ALL_KEYS));
        try (RecipeUse use = use()) {
            use.contend(() -> access.removeRoles(name, List.of(ALL_KEYS)));
            assertThat(calls.denials).hasSizeLessThanOrEqualTo(RecipeUse.THREADS);
            if (!calls.denials.isEmpty()) {
                DENIED_IN_FLIGHT.add("\"user\":\"" + name + "\"");
                calls.denials.clear();
            }
            use.contend(() -> {});
        }
    }

    @Test
    void grants_can_be_narrowed_under_a_busy_client_before_roles_are_enforced() throws Exception {
        addUserWithMinimalGrants();
        access.addRoles(name, List.of(ALL_KEYS));
        access.permit();
        try (RecipeUse use = use()) {
            use.contend(() -> access.removeRoles(name, List.of(ALL_KEYS)));
            assertThat(secured.wouldBeDenied()).isEmpty();
            access.require(false);
        }
    }

    @Test
    void the_contract_holds_with_a_stable_identity() throws Exception {
        access.addUser(name, List.of(ALL_KEYS));
        try (RecipeUse use = new RecipeUse(
                recipe,
                name,
                secured.operator(),
                client().identity(name + "-a").build(),
                client().identity(name + "-b").build())) {
            checkContract(use);
        }
    }

    /** Closing takes at most a second for this. */
    @Test
    @Tag("real-time")
    void the_next_run_of_an_identity_finds_no_lease_and_at_most_the_last_write_unresolved() throws Exception {
        access.addUser(name, List.of(ALL_KEYS));
        try (KvClient db = client().identity(name).build()) {
            recipe.create(db, name);
            for (int i = 0; i < 10; i++) {
                recipe.acquire(db, name, TTL).release().run();
            }
        }
        try (KvClient db = client().identity(name).build()) {
            assertThat(db.unresolved()).hasSizeLessThanOrEqualTo(1);
            assertThat(db.leases().list()).isEmpty();
            recipe.tryAcquire(db, name, TTL, Duration.ZERO)
                    .orElseThrow()
                    .release()
                    .run();
        }
    }

    @Test
    void an_interrupted_caller_gives_up_its_place() throws Exception {
        access.addUser(name, List.of(ALL_KEYS));
        try (RecipeUse use = use()) {
            use.interruptReleases();
            checkContract(use);
            if (recipe != Recipe.REGISTRATION) {
                use.checkInterruptedWaiter();
            }
        }
    }

    /** Closing waits a second for releases. With a random identity, it also waits to close the session. */
    @Test
    @Tag("real-time")
    void an_interrupted_holder_that_releases_and_closes_its_client_frees_the_resource() throws Exception {
        recipe.create(unsecuredOperator, name);
        for (int job = 0; job < 10; job++) {
            try (KvClient db =
                    SecuredMember.client(unsecured).identity(name + "-" + job).build()) {
                Hold hold = recipe.acquire(db, name, TTL);
                Thread.currentThread().interrupt();
                hold.release().run();
            } finally {
                assertThat(Thread.interrupted()).isTrue();
            }
            assertThat(unsecuredOperator
                            .range(Range.of(recipe.participants(name)))
                            .entries())
                    .isEmpty();
        }
    }

    @Test
    void with_broad_grants_a_recipe_in_use_takes_one_round_trip_to_acquire_and_one_to_release() throws Exception {
        access.addUser(name, List.of(ALL_KEYS));
        // A registration is made once, so its lease is not granted in advance.
        List<String> expected = recipe == Recipe.REGISTRATION
                ? List.of("lease_grant", "txn", "lease_revoke")
                : List.of("txn", "lease_revoke");
        // After a timeout of its optional requests, a client would do without them for a while.
        try (KvClient db = client().attemptTimeout(TIMEOUT).build()) {
            await().pollInSameThread()
                    .untilAsserted(() -> assertThat(roundTrips(db, name)).isEqualTo(expected));
            for (int i = 0; i < 20; i++) {
                assertThat(roundTrips(db, name)).isEqualTo(expected);
                assertThat(roundTrips(db, name + "-" + i)).as("with a new name").isEqualTo(expected);
            }
        }
    }

    /** Omits the grants that start after the transaction of the acquisition, which are for later ones. */
    private List<String> roundTrips(KvClient db, String resource) throws InterruptedException {
        recipe.create(secured.operator(), resource);
        await().pollInSameThread().pollDelay(Duration.ZERO).until(() -> calls.inFlight.get() == 0);
        calls.started.clear();
        recipe.acquire(db, resource, TTL).release().run();
        List<String> operations = new ArrayList<>(calls.started);
        operations.subList(operations.indexOf("txn"), operations.size()).removeIf("lease_grant"::equals);
        return operations;
    }

    private void addUserWithMinimalGrants() {
        access.grant(name, readWrite(recipe.minimalGrant(name)));
        access.addUser(name, List.of(name));
    }

    private KvClientBuilder client() throws IOException {
        return secured.clientOf(name).observer(calls);
    }

    private RecipeUse use() throws IOException {
        return new RecipeUse(recipe, name, secured.operator(), client().build(), client().build());
    }

    private static void checkContract(RecipeUse use) throws Exception {
        use.checkContract();
        assertThat(use.db().unresolved()).isEmpty();
    }

    /** Also sees the calls whose failures a client hides from the application. */
    private static final class Calls implements ClientObserver, ClientObserver.Observation {
        final Queue<Throwable> denials = new ConcurrentLinkedQueue<>();
        final Queue<String> started = new ConcurrentLinkedQueue<>();
        final AtomicInteger inFlight = new AtomicInteger();
        final AtomicInteger retries = new AtomicInteger();

        @Override
        public Observation call(String operation) {
            started.add(operation);
            inFlight.incrementAndGet();
            return this;
        }

        @Override
        public void ended(int attempts, @Nullable Throwable failure) {
            if (failure instanceof PermissionDeniedException) {
                denials.add(failure);
            }
            inFlight.decrementAndGet();
        }

        @Override
        public void retried() {
            retries.incrementAndGet();
        }
    }
}
