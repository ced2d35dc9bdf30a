package io.ratiskv.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ratiskv.client.fake.FakeMember.Action;
import io.ratiskv.protocol.Error;
import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.SettleRequest;
import io.ratiskv.protocol.SettleRequest.Kind;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.InvocationTargetException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The outcome of a message whose handler throws or whose commit is rejected. */
class HandlerFailuresTest extends QueueFixture {
    @Test
    void a_non_retryable_exception_dead_letters_the_message_even_when_it_is_wrapped() {
        send("wrapped", "other");
        queues.consume(Consume.from("jobs").noRetryOn(IOException.class), (message, tx) -> {
            if (message.bodyText().equals("wrapped")) {
                throw new CompletionException(new UncheckedIOException("cannot parse", new IOException("line 3")));
            } else if (message.failures() == 0) {
                throw new InvocationTargetException(new AssertionError("broken"));
            }
        });
        awaitEmpty();
        assertThat(settlements(Kind.DEAD))
                .extracting(SettleRequest::getReason)
                .containsExactly("java.io.UncheckedIOException: cannot parse; caused by java.io.IOException: line 3");
        assertThat(settlements(Kind.RETRY))
                .extracting(SettleRequest::getReason)
                .containsExactly("java.lang.AssertionError: broken");
    }

    @Test
    void a_message_that_was_sent_directly_to_a_dead_letter_queue_is_retried_instead_of_deleted() {
        queues.define(QueueSpec.of("parked.dead"));
        queues.send(Message.to("parked.dead").body("parked"));
        queues.consume(Consume.from("parked.dead").noRetryOn(IOException.class), (message, tx) -> {
            if (message.failures() == 0) {
                throw new IOException("cannot parse");
            }
        });
        eventually().until(() -> store.messages("parked.dead"), List::isEmpty);
        assertThat(settlements(Kind.DEAD)).isEmpty();
        assertThat(settlements(Kind.RETRY)).hasSize(1);
    }

    /** The settlements succeed, as they do if the client connects again only after the refusal. */
    @ParameterizedTest
    @CsvSource({"certificate, false", "certificate, true", "credentials, true", "login, true", "jwt-expired, true"})
    void refused_credentials_are_not_blamed_on_the_messages(String field, boolean deadLetters) {
        AtomicInteger commits = new AtomicInteger();
        send("a", "b", "c");
        Error.Builder refusal =
                Error.newBuilder().setCode(ErrorCode.UNAUTHENTICATED).setField(field);
        one.script(request ->
                request.hasCommit() && commits.incrementAndGet() <= 3 ? Action.error(refusal) : Action.SERVE);
        Consume jobs = Consume.from("jobs").prefetch(3);
        queues.consume(
                deadLetters ? jobs.noRetryOn(RuntimeException.class) : jobs,
                (message, tx) -> tx.put("failures/" + message.bodyText(), "" + message.failures()));
        awaitEmpty();
        assertThat(commits).hasValue(6);
        assertThat(List.of("a", "b", "c"))
                .allSatisfy(body -> assertThat(value("failures/" + body)).contains("0"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void refused_credentials_count_as_a_failure_only_if_they_are_those_of_another_client(boolean isOwn) {
        AtomicBoolean refuses = new AtomicBoolean(true);
        Error.Builder refusal = Error.newBuilder()
                .setCode(ErrorCode.UNAUTHENTICATED)
                .setField("credentials")
                .setMessage("wrong password");
        send("a");
        one.script(request -> request.hasRange() && refuses.getAndSet(false) ? Action.error(refusal) : Action.SERVE);
        try (KvClient other = TestClients.untimed(one).build()) {
            queues.consume(Consume.from("jobs"), (_, _) -> (isOwn ? db : other).get("price"));
            awaitEmpty();
        }
        assertThat(refuses).isFalse();
        assertThat(settlements(Kind.RETRY))
                .hasSize(isOwn ? 0 : 1)
                .allMatch(retry -> retry.getReason().contains("wrong password"));
    }

    @Test
    void a_write_that_the_user_may_not_make_counts_as_a_failure() {
        AtomicBoolean denies = new AtomicBoolean(true);
        send("a");
        one.script(request -> request.hasCommit() && denies.getAndSet(false)
                ? Action.error(ErrorCode.PERMISSION_DENIED)
                : Action.SERVE);
        queues.consume(Consume.from("jobs"), (message, tx) -> tx.put("failures", "" + message.failures()));
        awaitEmpty();
        assertThat(value("failures")).contains("1");
    }

    @Test
    void retry_later_counts_no_failure_and_lets_other_messages_pass() {
        send("later", "a", "b");
        queues.consume(Consume.from("jobs").noRetryOn(RuntimeException.class), (message, tx) -> {
            handled.add(message.bodyText());
            tx.put("effect/" + message.bodyText(), "1");
            if (message.bodyText().equals("later")) {
                throw new IllegalStateException(new RetryLaterException(Duration.ofHours(1)));
            }
        });
        eventually().until(() -> store.messages("jobs"), List.of("later")::equals);
        assertThat(handled).containsExactly("later", "a", "b");
        assertThat(value("effect/later")).isEmpty();
        assertThat(settlements(Kind.RELEASE))
                .extracting(SettleRequest::getMillis)
                .containsExactly(3_600_000L);
    }

    @Test
    void a_cluster_that_would_ignore_a_delay_refuses_it_and_the_consumer_ends_without_failing_the_message() {
        send("later");
        one.script(request ->
                request.getTxn().getEtcdCompares() ? Action.error(ErrorCode.UNSUPPORTED_COMMAND) : Action.SERVE);
        ConsumeHandle consumer = queues.consume(Consume.from("jobs"), (message, tx) -> {
            handled.add(message.bodyText());
            throw new RetryLaterException(Duration.ofHours(1));
        });
        eventually().until(() -> consumer.trouble().orElse(null) instanceof ProtocolMismatchException);
        eventually().until(store::consumers, List::isEmpty);
        assertThat(handled).containsExactly("later");
        assertThat(store.messages("jobs")).containsExactly("later");
        assertThat(settlements(Kind.RETRY)).isEmpty();
    }

    @Test
    void a_delivery_that_is_postponed_does_not_return_early() throws InterruptedException {
        send("later", "a");
        try (Deliveries jobs = queues.take(Consume.from("jobs"))) {
            jobs.next().later(Duration.ofHours(1));
            assertThat(jobs.next().message().bodyText()).isEqualTo("a");
        }
    }

    @Test
    void a_message_for_a_full_queue_waits_without_failures_and_is_reported() throws InterruptedException {
        queues.define(QueueSpec.of("audit").messagesMax(1));
        queues.send(Message.to("audit"));
        send("forward", "a");
        List<Long> tokens = new CopyOnWriteArrayList<>();
        ConsumeHandle consumer = queues.consume(Consume.from("jobs"), (message, tx) -> {
            if (message.bodyText().equals("forward")) {
                tokens.add(message.token());
                tx.send(Message.to("audit"));
            }
        });
        eventually().until(() -> store.messages("jobs"), List.of("forward")::equals);
        eventually().until(() -> tokens.size() > 1);
        eventually().until(() -> consumer.trouble().orElse(null) instanceof QueueFullException);

        try (Deliveries audit = queues.take(Consume.from("audit"))) {
            audit.next().done();
        }
        awaitEmpty();
        eventually().until(consumer::trouble, Optional::isEmpty);
        assertThat(settlements(Kind.RETRY)).isEmpty();
    }

    @Test
    void a_message_that_needs_a_newer_log_format_waits_without_failures_and_is_reported() {
        AtomicBoolean upgraded = new AtomicBoolean();
        send("new", "a");
        ConsumeHandle consumer = queues.consume(Consume.from("jobs"), (message, tx) -> {
            if (message.bodyText().equals("new") && !upgraded.get()) {
                throw new ProtocolMismatchException("this command needs a newer log format");
            }
        });
        eventually().until(() -> store.messages("jobs"), List.of("new")::equals);
        eventually().until(() -> consumer.trouble().orElse(null) instanceof ProtocolMismatchException);

        upgraded.set(true);
        awaitEmpty();
        assertThat(settlements(Kind.RETRY)).isEmpty();
    }

    @Test
    void a_burst_of_failing_messages_does_not_hold_up_the_others_and_is_reported() {
        IntStream.range(0, 40).forEach(i -> send("bad"));
        ConsumeHandle consumer = queues.consume(Consume.from("jobs").workers(2), (message, tx) -> {
            if (message.bodyText().equals("bad")) {
                throw new IllegalStateException("cannot parse");
            }
            handled.add(message.bodyText());
        });
        eventually().until(() -> consumer.trouble().orElse(null) instanceof ConsumerStalledException);
        assertThat(consumer.trouble().orElseThrow()).hasMessageContaining("cannot parse");
        send("good");
        eventually().until(() -> handled.contains("good"));
    }

    @Test
    void settings_beyond_their_bounds_or_without_effect_are_refused() {
        Consume jobs = Consume.from("jobs");
        List<Runnable> wrong = List.of(
                () -> jobs.batch(0, Duration.ZERO),
                () -> jobs.batch(1_001, Duration.ZERO),
                () -> jobs.batch(501, Duration.ZERO).workers(2),
                () -> jobs.batch(10, Duration.ofSeconds(61)),
                () -> jobs.batch(10, Duration.ofSeconds(-1)),
                () -> jobs.extendUpTo(Duration.ZERO),
                () -> jobs.extendUpTo(Duration.ofDays(366)),
                () -> {
                    throw new RetryLaterException(Duration.ZERO);
                },
                () -> queues.consume(jobs.batch(10, Duration.ZERO), (message, tx) -> {}),
                () -> queues.take(jobs.noRetryOn(IOException.class)));
        assertThat(wrong)
                .allSatisfy(call -> assertThatThrownBy(call::run).isInstanceOf(InvalidArgumentException.class));
    }
}
