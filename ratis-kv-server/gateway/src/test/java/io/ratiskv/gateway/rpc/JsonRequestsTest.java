package io.ratiskv.gateway.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.ratiskv.gateway.wire.ClusterWire.AlarmRequest;
import io.ratiskv.gateway.wire.KvWire.Compare;
import io.ratiskv.gateway.wire.KvWire.PutRequest;
import io.ratiskv.gateway.wire.KvWire.TxnRequest;
import io.vertx.core.buffer.Buffer;
import java.util.List;
import org.junit.jupiter.api.Test;

class JsonRequestsTest {
    private static final PutRequest PUT = PutRequest.getDefaultInstance();

    @Test
    void bytes_are_base64_with_any_line_breaks_or_an_array() {
        assertThat(List.of("'YQ=='", "'YQ==\\n'", "'Y\\r\\nQ=\\n='", "[97]"))
                .map(key -> parse("{'key':" + key + "}", PUT))
                .containsOnly(
                        PUT.toBuilder().setKey(ByteString.copyFromUtf8("a")).build());
    }

    @Test
    void spellings_that_etcd_rejects_are_accepted_if_they_have_only_one_meaning() {
        assertThat(List.of(
                        "{'key':'+/8','lease':70.0,'ignore_value':'true'}",
                        "{'key':'-_8=','lease':'7e1','ignore_value':true,'prev_kv':'false'}",
                        "{'key':'-_8','lease':'+070','ignore_value':true}"))
                .map(json -> parse(json, PUT))
                .containsOnly(parse("{'key':'+/8=','lease':70,'ignore_value':true}", PUT));
    }

    @Test
    void of_a_repeated_field_the_last_counts_and_the_name_in_camel_case_takes_precedence() {
        assertThat(List.of(
                        "{'lease':null,'lease':7,'prev_kv':true}",
                        "{'lease':' 7 ','prev_kv':null,'prevKv':true}",
                        "{'lease':1,'lease':'7','prevKv':true,'prev_kv':null}"))
                .map(json -> parse(json, PUT))
                .containsOnly(PUT.toBuilder().setLease(7).setPrevKv(true).build());
    }

    @Test
    void a_constant_is_its_exact_name_or_an_integer() {
        Compare compare = Compare.getDefaultInstance();

        assertThat(List.of("'MOD'", "2"))
                .map(target -> parse("{'target':" + target + "}", compare))
                .containsOnly(
                        compare.toBuilder().setTarget(Compare.CompareTarget.MOD).build());
        assertThat(List.of("'mod'", "'MODS'", "'2'", "''", "2.0"))
                .allSatisfy(target -> assertThatThrownBy(() -> parse("{'target':" + target + "}", compare))
                        .hasMessageContaining("target must be one of"));
    }

    @Test
    void a_value_of_another_type_is_not_converted() {
        assertThat(List.of(
                        "'key':'key'",
                        "'key':1234",
                        "'key':true",
                        "'key':'YQ='",
                        "'key':['YQ==']",
                        "'key':[256]",
                        "'lease':[7]",
                        "'lease':7.5",
                        "'lease':'\\u0031'",
                        "'lease':'7e99'",
                        "'lease':9223372036854775808",
                        "'ignore_value':1"))
                .allSatisfy(field -> assertThatThrownBy(() -> parse("{" + field + "}", PUT))
                        .hasMessageMatching("invalid JSON request: \\w+ must be .*"));
    }

    @Test
    void an_unknown_field_does_not_hide_a_misspelled_constant() {
        assertThatThrownBy(() -> parse("{'other':1,'compare':[{'target':'MODD'}]}", TxnRequest.getDefaultInstance()))
                .hasMessageEndingWith("target must be one of [VERSION, CREATE, MOD, VALUE, LEASE]");
    }

    @Test
    void two_fields_of_a_oneof_are_rejected_unless_one_is_null() {
        Compare compare = Compare.getDefaultInstance();

        assertThatThrownBy(() -> parse("{'version':1,'lease':2}", compare)).hasMessageContaining("exclude each other");
        assertThat(parse("{'version':1,'lease':null}", compare))
                .isEqualTo(compare.toBuilder().setVersion(1).build());
    }

    @Test
    void the_id_of_a_member_is_unsigned() {
        AlarmRequest alarm = AlarmRequest.getDefaultInstance();

        assertThat(parse("{'memberID':'18446744073709551615'}", alarm))
                .isEqualTo(alarm.toBuilder().setMemberID(-1).build());
        assertThatThrownBy(() -> parse("{'memberID':-1}", alarm)).hasMessageContaining("unsigned");
    }

    @Test
    void an_empty_body_is_an_empty_request_and_a_truncated_one_is_rejected() {
        assertThat(List.of("", " ", "null", "{} text"))
                .map(body -> parse(body, PUT))
                .containsOnly(PUT);
        assertThat(List.of("{", "{'key'", "{'key':", "{'key':'YQ=='", "{'key':[97", "{'other':[", "{'lease':1"))
                .allSatisfy(body -> assertThatThrownBy(() -> parse(body, PUT)).isInstanceOf(RpcException.class));
    }

    private static Message parse(String json, Message prototype) {
        return JsonRequests.parse(Buffer.buffer(json.replace('\'', '"')), prototype);
    }
}
