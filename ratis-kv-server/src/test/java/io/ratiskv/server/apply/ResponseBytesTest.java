package io.ratiskv.server.apply;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.ratiskv.protocol.KeyValue;
import io.ratiskv.protocol.PutResponse;
import io.ratiskv.protocol.Response;
import org.junit.jupiter.api.Test;

class ResponseBytesTest {
    @Test
    void an_answer_is_what_protobuf_makes_of_a_response_with_that_field() {
        PutResponse put = PutResponse.newBuilder()
                .setRevision(Long.MAX_VALUE)
                .setPrevKv(KeyValue.newBuilder().setKey(ByteString.copyFrom(new byte[300])))
                .build();

        assertThat(ResponseBytes.of(Response.PUT_FIELD_NUMBER, put))
                .isEqualTo(Response.newBuilder().setPut(put).build().toByteArray());
    }

    @Test
    void an_answer_that_says_nothing_still_says_what_it_answers() {
        PutResponse nothing = PutResponse.getDefaultInstance();

        assertThat(ResponseBytes.of(Response.PUT_FIELD_NUMBER, nothing))
                .isEqualTo(Response.newBuilder().setPut(nothing).build().toByteArray());
    }
}
