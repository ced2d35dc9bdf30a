package io.ratiskv.client;

import static io.ratiskv.client.TestClients.untimed;
import static io.ratiskv.testing.Timeouts.BEYOND_TIMEOUT;
import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.client.fake.FakeMember;
import io.ratiskv.client.fake.FakeMember.Action;
import io.ratiskv.client.fake.FakeStore;
import io.ratiskv.protocol.Error;
import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.Request.BodyCase;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The application's code throws checked exceptions that it does not declare, as Kotlin code does. */
class FailingApplicationCodeTest {

    private final FakeMember member = FakeMember.start(new FakeStore());
    private final KvClientBuilder client = untimed(member);
    private final IOException failure = new IOException("not JSON");

    @AfterEach
    void close() {
        member.close();
    }

    @SuppressWarnings("unchecked") // hides a checked exception from the compiler
    private <E extends Throwable> RuntimeException undeclared() throws E {
        throw (E) failure;
    }

    @Test
    void an_exception_of_a_listener_ends_its_watch() {
        try (KvClient db = client.build()) {
            CompletableFuture<Optional<Throwable>> end = new CompletableFuture<>();
            db.watch(Watch.key("a"), new WatchListener() {
                @Override
                public void told(WatchItem item) {
                    throw undeclared();
                }

                @Override
                public void ended(Optional<Throwable> reason) {
                    end.complete(reason);
                }
            });
            assertThat(end).succeedsWithin(TIMEOUT).isEqualTo(Optional.of(failure));
        }
    }

    @Test
    void a_lease_listener_is_called_after_another_one_and_the_uncaught_exception_handler_have_failed() {
        try (KvClient db = client.build()) {
            Lease lease = db.leases().grant(BEYOND_TIMEOUT);
            CompletableFuture<Throwable> reported = new CompletableFuture<>();
            CompletableFuture<Lease.State> heard = new CompletableFuture<>();
            lease.onState(state -> {
                Thread.currentThread().setUncaughtExceptionHandler((thread, thrown) -> {
                    reported.complete(thrown);
                    throw undeclared();
                });
                throw undeclared();
            });
            lease.onState(heard::complete);
            assertThat(heard).succeedsWithin(TIMEOUT);
            assertThat(reported).isCompletedWithValue(failure);
        }
    }

    @Test
    void a_call_succeeds_although_the_observer_the_trace_supplier_and_the_executor_fail() {
        try (KvClient db = client.observer(operation -> {
                    throw undeclared();
                })
                .traceParent(() -> {
                    throw undeclared();
                })
                .executor(task -> {
                    throw undeclared();
                })
                .build()) {
            assertThat(db.async().put("a", "1")).succeedsWithin(TIMEOUT);
        }
    }

    @Test
    void a_call_is_retried_although_its_observation_and_the_discovery_fail() {
        ClientObserver.Observation observation = new ClientObserver.Observation() {
            @Override
            public void ended(int attempts, @Nullable Throwable thrown) {
                throw undeclared();
            }

            @Override
            public void retried() {
                throw undeclared();
            }
        };
        try (KvClient db = client.observer(operation -> observation)
                .discovery(() -> {
                    throw undeclared();
                })
                .build()) {
            member.next(BodyCase.RANGE, Action.error(Error.newBuilder().setCode(ErrorCode.NOT_LEADER)));
            assertThat(db.async().get("a")).succeedsWithin(TIMEOUT);
            assertThat(member.seen(BodyCase.RANGE)).hasSizeGreaterThan(1);
        }
    }
}
