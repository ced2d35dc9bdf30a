package io.ratiskv.server.apply;

import static io.ratiskv.server.apply.QueueRequests.commit;
import static io.ratiskv.server.apply.QueueRequests.define;
import static io.ratiskv.server.apply.QueueRequests.revoke;
import static io.ratiskv.server.apply.QueueRequests.send;
import static io.ratiskv.server.apply.QueueRequests.settle;
import static io.ratiskv.server.apply.QueueRequests.spec;
import static io.ratiskv.server.apply.QueueRequests.to;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.ratiskv.protocol.Error;
import io.ratiskv.protocol.Response;
import io.ratiskv.protocol.SettleRequest;
import io.ratiskv.server.command.LogFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

class ErrorReasonsTest extends QueueScenario {
    private List<Error> errors() {
        return answers(
                        revoke(7),
                        commit(settle(8, SettleRequest.Kind.RETRY, "")),
                        commit(send(to("q").setMessageId("m"))),
                        commit(send(to("q").setBody(ByteString.copyFrom(new byte[2_000])))))
                .stream()
                .map(Response::getError)
                .toList();
    }

    @Test
    void errors_have_reasons_only_in_a_format_that_older_members_do_not_apply() {
        format = LogFormat.ERROR_REASONS - 1;
        run(define(spec("q").setBytesMax(1_024)), commit(send(to("q").setMessageId("m"))));
        List<Error> older = errors();
        format = LogFormat.ERROR_REASONS;
        List<Error> newer = errors();

        assertThat(newer)
                .map(error -> error.getReason() + " " + error.getSubject())
                .containsExactly("MISSING_LEASE 7", "GONE_DELIVERY 8", "KNOWN_MESSAGE_ID m", "QUEUE_BYTES ");
        assertThat(newer)
                .map(error -> error.toBuilder().clearReason().clearSubject().build())
                .isEqualTo(older);
    }
}
