package io.ratiskv.server.apply;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.ratiskv.protocol.KeyValue;
import io.ratiskv.protocol.PutResponse;
import io.ratiskv.protocol.Response;
import org.junit.jupiter.api.Test;

class ResponseBytesTest {
    @Test
    void the_encoded_response_equals_the_protobuf_serialization() {
        PutResponse put = PutResponse.newBuilder()
                .setRevision(Long.MAX_VALUE)
                .setPrevKv(KeyValue.newBuilder().setKey(ByteString.copyFrom(new byte[300])))
                .build();

        assertThat(ResponseBytes.of(Response.PUT_FIELD_NUMBER, put))
                .isEqualTo(Response.newBuilder().setPut(put).build().toByteArray());
    }

    @Test
    void an_empty_response_body_is_still_encoded_with_its_field_number() {
        PutResponse nothing = PutResponse.getDefaultInstance();

        assertThat(ResponseBytes.of(Response.PUT_FIELD_NUMBER, nothing))
                .isEqualTo(Response.newBuilder().setPut(nothing).build().toByteArray());
    }
}
