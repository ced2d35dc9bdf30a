package io.ratiskv.server.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.ratiskv.protocol.CancelRequest;
import io.ratiskv.protocol.Error;
import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.HashRequest;
import io.ratiskv.protocol.LeaseListRequest;
import io.ratiskv.protocol.LeaseTimeToLiveRequest;
import io.ratiskv.protocol.ProtectedRangesRequest;
import io.ratiskv.protocol.PutRequest;
import io.ratiskv.protocol.RangeRequest;
import io.ratiskv.protocol.ReadIndexRequest;
import io.ratiskv.protocol.Request;
import io.ratiskv.protocol.ResolveRequest;
import io.ratiskv.protocol.Response;
import io.ratiskv.protocol.SnapshotRequest;
import io.ratiskv.protocol.StatusRequest;
import io.ratiskv.protocol.TermRequest;
import io.ratiskv.protocol.WatchRequest;
import io.ratiskv.server.fakes.FakeLog;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/** Reads and questions, and readers that are slow. */
class FrontEndReadsTest extends FrontEndStories {
    @Test
    void lease_and_protected_range_queries_are_answered_and_invalid_arguments_are_rejected() throws IOException {
        try (RawClient client = member.client()) {
            assertThat(client.ask(request(2)
                                    .setLeaseTimeToLive(
                                            LeaseTimeToLiveRequest.newBuilder().setId(7)))
                            .getLeaseTimeToLive()
                            .getLease()
                            .getId())
                    .isEqualTo(7);
            assertThat(client.ask(request(3).setLeaseTimeToLive(LeaseTimeToLiveRequest.getDefaultInstance()))
                            .getError()
                            .getField())
                    .isEqualTo("lease_time_to_live.id");
            assertThat(client.ask(request(4)
                                    .setLeaseList(LeaseListRequest.newBuilder().setAfter(3)))
                            .getLeaseList()
                            .getLeases(0)
                            .getId())
                    .isEqualTo(4);
            assertThat(client.ask(request(5)
                                    .setLeaseList(LeaseListRequest.newBuilder().setLimit(-1)))
                            .getError()
                            .getField())
                    .isEqualTo("lease_list.limit");
            assertThat(client.ask(request(6).setProtectedRanges(ProtectedRangesRequest.getDefaultInstance()))
                            .hasProtectedRanges())
                    .isTrue();
        }
    }

    @Test
    void a_long_read_reports_progress_until_it_is_cancelled() throws IOException {
        member.state.pause(Integer.MAX_VALUE);
        Request.Builder scan = range(2);
        scan.getRangeBuilder().setRangeEnd(utf8("z")).setProgressMs(10);
        try (RawClient client = new RawClient(member.frontEnd.address())) {
            assertThat(client.ask(request(1).setHello(RawClient.hello()))
                            .getWelcome()
                            .getCancelsReads())
                    .isTrue();
            Response progress = client.ask(scan);
            assertThat(progress.getContinues()).isTrue();
            assertThat(progress.getRange().getRevision()).isEqualTo(1);

            client.send(request(3).setCancel(CancelRequest.newBuilder().setRequestId(2)));

            Map<Long, Response> last = new HashMap<>();
            while (last.size() < 2) {
                Response response = client.receive();
                if (!response.getContinues()) {
                    last.put(response.getRequestId(), response);
                }
            }
            assertThat(last)
                    .hasEntrySatisfying(
                            2L, read -> assertThat(read.getError().getCode()).isEqualTo(ErrorCode.CANCELLED));
            assertThat(last)
                    .hasEntrySatisfying(
                            3L, cancel -> assertThat(cancel.hasCancel()).isTrue());
            assertThat(member.state.openViews()).isZero();
            assertThat(client.ask(request(4)
                                    .setCancel(CancelRequest.newBuilder().setRequestId(2)))
                            .hasCancel())
                    .as("a read that has ended")
                    .isTrue();
        }
    }

    @Test
    void range_resolve_status_hash_term_and_read_index_requests_are_answered() throws IOException {
        try (RawClient client = member.client()) {
            assertThat(client.ask(range(2)).getRange().getKvsCount()).isEqualTo(1);
            assertThat(client.ask(request(3)
                                    .setResolve(ResolveRequest.newBuilder().setSequence(4)))
                            .getResolve()
                            .getAnswer()
                            .toStringUtf8())
                    .isEqualTo("0/4");
            assertThat(client.ask(request(4).setStatus(StatusRequest.getDefaultInstance()))
                            .getStatus()
                            .getMemberId())
                    .isEqualTo("n1");
            assertThat(client.ask(request(5).setHash(HashRequest.getDefaultInstance()))
                            .getHash()
                            .getHash())
                    .isEqualTo(77);
            assertThat(client.ask(request(6).setTerm(TermRequest.getDefaultInstance()))
                            .getTerm()
                            .getTerm())
                    .isEqualTo(1);
            assertThat(client.ask(request(7).setReadIndex(ReadIndexRequest.getDefaultInstance()))
                            .getReadIndex()
                            .getIndex())
                    .isEqualTo(10);
        }
    }

    @Test
    void a_member_without_a_leader_answers_a_plain_status_request_but_refuses_a_fresh_one() throws IOException {
        try (RawClient client = member.client()) {
            assertThat(client.ask(request(2)
                                    .setStatus(StatusRequest.newBuilder().setFresh(true)))
                            .getStatus()
                            .getMemberId())
                    .isEqualTo("n1");
            member.group.become(FakeLog.leaderless(1));

            assertThat(client.ask(request(3).setStatus(StatusRequest.getDefaultInstance()))
                            .getStatus()
                            .getMemberId())
                    .isEqualTo("n1");
            client.send(request(4).setStatus(StatusRequest.newBuilder().setFresh(true)));
            assertThat(client.refused().getCode()).isEqualTo(ErrorCode.NO_LEADER);
        }
    }

    @Test
    void a_member_without_a_leader_asks_for_no_retry_delay_so_that_clients_try_another() throws IOException {
        ByteString key = ByteString.copyFromUtf8("a");
        try (RawClient client = member.client()) {
            member.group.become(FakeLog.leaderless(1));
            member.log.become(FakeLog.leaderless(1));
            for (Request.Builder request : List.of(
                    request(2).setPut(PutRequest.newBuilder().setKey(key)),
                    request(3).setRange(RangeRequest.newBuilder().setKey(key)),
                    request(4).setWatch(WatchRequest.newBuilder().setKey(key)))) {
                client.send(request);
                var error = client.refused();
                assertThat(error.getCode()).isEqualTo(ErrorCode.NO_LEADER);
                assertThat(error.getRetryAfterMs()).isZero();
            }
        }
    }

    @Test
    void a_term_request_is_refused_as_unavailable_while_the_division_is_not_running() throws IOException {
        member.term = OptionalLong.empty();
        try (RawClient client = member.client()) {
            client.send(request(2).setTerm(TermRequest.getDefaultInstance()));

            assertThat(client.refused().getCode()).isEqualTo(ErrorCode.UNAVAILABLE);
        }
    }

    @Test
    void a_fault_behind_the_endpoint_is_an_internal_error_and_the_connection_stays_open() throws IOException {
        try (RawClient client = member.client()) {
            client.send(request(2).setSnapshot(SnapshotRequest.getDefaultInstance()));

            assertThat(client.refused().getCode()).isEqualTo(ErrorCode.INTERNAL);
            assertThat(client.ask(range(3)).hasRange()).isTrue();
        }
    }

    @Test
    void a_read_of_the_future_is_refused_with_the_newest_revision() throws IOException {
        try (RawClient client = member.client()) {
            Request.Builder future = range(2);
            future.getRangeBuilder().setRevision(99);
            client.send(future);
            Error error = client.refused();

            assertThat(error.getCode()).isEqualTo(ErrorCode.FUTURE_REVISION);
            assertThat(error.getRevision()).isEqualTo(1);
        }
    }

    @Test
    void a_large_range_comes_as_several_frames_with_the_last_one_marked() throws IOException {
        member.state.become(1, 50, 100_000);
        try (RawClient client = member.client()) {
            client.send(range(2));
            for (int i = 0; i < 49; i++) {
                assertThat(client.receive().getContinues()).isTrue();
            }
            assertThat(client.receive().getContinues()).isFalse();
        }
    }

    @Test
    void a_range_read_pauses_while_the_client_does_not_consume_its_pages() throws IOException {
        member.state.become(1, 1_000, 500_000);
        try (RawClient client = new RawClient(member.frontEnd.address(), 32 * 1024).greeted()) {
            client.send(range(2));
            await().until(() -> member.state.pagesRead() > 2);
            await().during(Duration.ofMillis(300)).until(() -> member.state.pagesRead() < 30);

            for (int i = 0; i < 1_000; i++) {
                assertThat(client.receive().getContinues()).isEqualTo(i < 999);
            }
        }
        await().until(() -> member.state.openViews() == 0);
    }

    @Test
    void a_reader_that_goes_away_in_the_middle_frees_its_view() throws IOException {
        member.state.become(1, 1_000, 500_000);
        try (RawClient client = new RawClient(member.frontEnd.address(), 32 * 1024).greeted()) {
            client.send(range(2));
            await().until(() -> member.state.pagesRead() > 2);
        }

        await().until(() -> member.state.openViews() == 0);
    }

    @Test
    void pipelined_reads_pause_while_the_client_does_not_consume_responses() throws IOException {
        member.state.become(1, 1, 900_000);
        try (RawClient client = new RawClient(member.frontEnd.address(), 32 * 1024).greeted()) {
            for (int i = 0; i < 1_000; i++) {
                client.send(range(i + 2));
            }
            await().during(Duration.ofMillis(300)).until(() -> member.state.pagesRead() < 30);

            for (int i = 0; i < 1_000; i++) {
                assertThat(client.receive().hasRange()).isTrue();
            }
        }
    }
}
