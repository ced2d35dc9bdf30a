package io.ratiskv.client;

import static io.ratiskv.client.TestClients.retrying;
import static io.ratiskv.client.TestClients.stepped;
import static io.ratiskv.client.TestClients.untimed;
import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ratiskv.client.fake.FakeMember;
import io.ratiskv.client.fake.FakeMember.Action;
import io.ratiskv.client.fake.FakeStore;
import io.ratiskv.protocol.RangeResponse;
import io.ratiskv.protocol.Request;
import io.ratiskv.protocol.Request.BodyCase;
import io.ratiskv.protocol.Response;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A read that reports progress runs once, and redundant attempts are cancelled. */
class LongReadTest {

    private static final Range COUNT = Range.prefix("k").withCountOnly();

    /** Every attempt of a read that a member has received; the test responds to them. */
    private final List<Copy> copies = new CopyOnWriteArrayList<>();

    private final FakeMember one = member();
    private final FakeMember two = member();

    private record Copy(FakeMember member, Request request, DataOutputStream out) {
        void progress() throws IOException {
            member.answer(
                    out,
                    request,
                    Response.newBuilder()
                            .setContinues(true)
                            .setRange(RangeResponse.newBuilder().setRevision(1))
                            .build());
        }

        void finish(long count) throws IOException {
            member.answer(
                    out,
                    request,
                    Response.newBuilder()
                            .setRange(RangeResponse.newBuilder().setRevision(1).setCount(count))
                            .build());
        }

        boolean isCancelled() {
            return member.seen(BodyCase.CANCEL).stream()
                    .anyMatch(cancel -> cancel.getCancel().getRequestId() == request.getRequestId());
        }
    }

    @AfterEach
    void close() {
        one.close();
        two.close();
    }

    @Test
    void progress_reports_do_not_count_towards_the_response_size_limit() throws Exception {
        try (KvClient db = untimed(one).rangeBytesMax(1_024).build()) {
            CompletableFuture<RangeResult> count = db.async().range(COUNT);
            Copy copy = copy(0);
            for (int i = 0; i < 1_000; i++) {
                copy.progress();
            }
            copy.finish(7);

            assertThat(count.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS).count()).hasValue(7);
            assertThat(copy.request().getRange().getProgressMs()).isEqualTo(200);
        }
    }

    @Test
    void the_attempt_that_reports_progress_is_kept_and_the_other_attempt_is_cancelled() throws Exception {
        try (KvClient db = stepped(retrying(one, two))) {
            CompletableFuture<RangeResult> count = db.async().range(COUNT);
            Copy first = copy(0);
            Copy second = copy(1);

            first.progress();

            await().until(second::isCancelled);
            first.finish(7);
            assertThat(count.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS).count()).hasValue(7);
        }
    }

    @Tag("extended")
    @Test
    void a_read_that_stalls_after_some_progress_is_retried_only_on_another_member() throws Exception {
        try (KvClient db = stepped(retrying(one, two))) {
            CompletableFuture<RangeResult> count = db.async().range(COUNT);
            Copy stalled = copy(0);
            stalled.progress();
            FakeMember other = stalled.member() == one ? two : one;
            // Copies that were sent before the progress arrived are cancelled.
            await().until(() ->
                    running(other).size() >= 2 && running(stalled.member()).equals(List.of(stalled)));
            Copy overtaking = running(other).get(1);

            overtaking.progress();
            overtaking.progress();

            await().until(stalled::isCancelled);
            overtaking.finish(7);
            assertThat(count.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS).count()).hasValue(7);
        }
    }

    @Test
    void a_read_that_the_caller_abandons_is_cancelled() {
        try (KvClient db = untimed(one).build()) {
            CompletableFuture<RangeResult> count = db.async().range(COUNT);
            Copy copy = copy(0);

            count.cancel(false);

            await().until(copy::isCancelled);
        }
    }

    private List<Copy> running(FakeMember member) {
        return copies.stream()
                .filter(copy -> copy.member() == member && !copy.isCancelled())
                .toList();
    }

    private Copy copy(int number) {
        await().until(() -> copies.size() > number);
        return copies.get(number);
    }

    private FakeMember member() {
        Action hold = (member, request, out) -> copies.add(new Copy(member, request, out));
        return FakeMember.start(new FakeStore()).script(request -> {
            if (request.hasCancel()) {
                return Action.LOSE_REQUEST;
            }
            return request.getRange().getCountOnly() ? hold : Action.SERVE;
        });
    }
}
