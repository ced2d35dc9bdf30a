package io.ratiskv.client;

import static io.ratiskv.client.TestClients.untimed;
import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.client.fake.FakeMember;
import io.ratiskv.client.fake.FakeStore;
import io.ratiskv.protocol.MembershipResponse;
import io.ratiskv.protocol.Request;
import io.ratiskv.protocol.Request.BodyCase;
import io.ratiskv.protocol.Response;
import org.junit.jupiter.api.Test;

class TraceParentTest {
    private static final String TRACE = "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01";

    @Test
    void reads_and_writes_carry_the_trace_parent_of_the_caller() {
        ThreadLocal<String> current = new ThreadLocal<>();
        try (FakeMember member = FakeMember.start(new FakeStore());
                KvClient db = untimed(member).traceParent(current::get).build()) {
            current.set(TRACE);
            db.put("a", "1");
            db.get("a");
            current.remove();
            db.put("b", "2");
            assertThat(member.seen(BodyCase.PUT).stream().map(Request::getTraceParent))
                    .containsExactly(TRACE, "");
            assertThat(member.seen(BodyCase.RANGE).stream().map(Request::getTraceParent))
                    .containsExactly(TRACE);
        }
    }

    @Test
    void requests_sent_from_other_threads_carry_the_trace_parent_of_the_caller() {
        ThreadLocal<String> current = new ThreadLocal<>();
        try (FakeMember member = FakeMember.start(new FakeStore());
                KvClient db = untimed(member).traceParent(current::get).build()) {
            member.script(request -> request.hasMembership()
                    ? (asked, question, out) -> asked.answer(
                            out,
                            question,
                            Response.newBuilder()
                                    .setMembership(
                                            MembershipResponse.newBuilder().setDone(true))
                                    .build())
                    : FakeMember.Action.SERVE);
            current.set(TRACE);

            db.admin().change(MembershipChange.remove("n9"), progress -> {});
            db.async().transact(tx -> tx.get("a")).join();

            assertThat(member.seen(BodyCase.MEMBERSHIP))
                    .singleElement()
                    .extracting(Request::getTraceParent)
                    .isEqualTo(TRACE);
            assertThat(member.seen(BodyCase.RANGE))
                    .singleElement()
                    .extracting(Request::getTraceParent)
                    .isEqualTo(TRACE);
        }
    }

    @Test
    void requests_carry_no_trace_parent_by_default() {
        try (FakeMember member = FakeMember.start(new FakeStore());
                KvClient db = untimed(member).build()) {
            db.put("a", "1");
            assertThat(member.seen())
                    .allSatisfy(request -> assertThat(request.getTraceParent()).isEmpty());
        }
    }
}
