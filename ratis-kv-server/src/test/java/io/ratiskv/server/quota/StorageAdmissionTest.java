package io.ratiskv.server.quota;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.TextFormat;
import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.Quota;
import io.ratiskv.protocol.QuotaErrors;
import io.ratiskv.protocol.SendRequest;
import io.ratiskv.protocol.WriteId;
import io.ratiskv.server.access.ActiveQuota;
import io.ratiskv.server.access.Caller;
import io.ratiskv.server.access.Permissions;
import io.ratiskv.server.access.Quotas;
import io.ratiskv.server.access.SomePermissions;
import io.ratiskv.server.command.Command;
import io.ratiskv.server.consensus.Admission;
import io.ratiskv.server.consensus.Refusal;
import java.util.function.ToIntFunction;
import org.junit.jupiter.api.Test;

class StorageAdmissionTest {
    private static final String TEN_BYTES = "put { key: 'a' value: '123456789' }";
    private static final long APPLIED = 7;
    private static final String SEND = "writes { send { queue: 'q' } }";

    private final Permissions permissions = SomePermissions.after(
            "begin: true",
            "grant { role: 'a' grants { verb: WRITE key: 'a' range_end: 'b' } }",
            "add_user { name: 'ann' roles: 'a' }",
            "set_quota { holder: ROLE name: 'a' resource: BYTES limit: 100 }",
            "set_quota { holder: USER name: 'ann' resource: MESSAGES limit: 5 }");
    private final StorageAdmission admission = new StorageAdmission(new Facts());
    private long bytes;
    private long messages;

    @Test
    void writes_in_flight_count_until_they_are_applied() throws Exception {
        bytes = 90;
        Admission.Granted first = (Admission.Granted) admit(TEN_BYTES);

        Refusal refusal = ((Admission.Refused) admit(TEN_BYTES)).refusal();
        assertThat(refusal.code()).isEqualTo(ErrorCode.OUT_OF_SPACE);
        assertThat(refusal.field()).isEqualTo(QuotaErrors.BYTES);
        assertThat(refusal.message()).startsWith("role a uses 100 of its quota of 100 bytes");

        first.release().run();
        assertThat(admit(TEN_BYTES)).isInstanceOf(Admission.Granted.class);
    }

    @Test
    void above_the_quota_everything_is_admitted_that_adds_nothing_to_it() throws Exception {
        bytes = 500;
        messages = 50;
        assertThat(admit("delete_range { key: 'a' }")).isInstanceOf(Admission.Granted.class);
        assertThat(admit("commit { writes { settle {} } }")).isInstanceOf(Admission.Granted.class);
        assertThat(admit("put { key: 'outside' }")).isInstanceOf(Admission.Granted.class);
        assertThat(admit("txn { success { add { key: 'outside' } } }")).isInstanceOf(Admission.Granted.class);
        assertThat(admit("txn { success { add { key: 'a' } } }")).isInstanceOf(Admission.Refused.class);
        assertThat(admit("txn { failure { txn { success { " + TEN_BYTES + " } } } }"))
                .isInstanceOf(Admission.Refused.class);
    }

    @Test
    void each_copy_of_a_message_counts_and_a_consumer_may_forward_what_it_acknowledges() throws Exception {
        messages = 3;
        assertThat(admit("commit { writes { send { topic: 'of three queues' } } }"))
                .isInstanceOfSatisfying(
                        Admission.Refused.class,
                        refused -> assertThat(refused.refusal().field()).isEqualTo(QuotaErrors.MESSAGES));
        messages = 5;
        assertThat(admit("commit { writes { settle {} } " + SEND + " }")).isInstanceOf(Admission.Granted.class);
    }

    @Test
    void a_write_that_another_check_refuses_reserves_nothing() throws Exception {
        messages = 4;
        bytes = 100;
        assertThat(admit("commit { " + SEND + " }")).isInstanceOf(Admission.Refused.class);
        bytes = 0;
        Admission refused = new Admission.Refused(Refusal.of(ErrorCode.OUT_OF_SPACE, "full"));
        assertThat(admit("commit { " + SEND + " }").and(() -> refused)).isSameAs(refused);
        assertThat(admit("commit { " + SEND + " }")).isInstanceOf(Admission.Granted.class);
    }

    @Test
    void the_retry_of_an_applied_write_is_admitted_although_that_write_has_filled_the_quota() throws Exception {
        bytes = 100;
        assertThat(admit("write_id { sequence: " + APPLIED + " } " + TEN_BYTES)).isSameAs(Admission.Granted.FREE);
        assertThat(admit("write_id { sequence: 8 } " + TEN_BYTES)).isInstanceOf(Admission.Refused.class);
    }

    @Test
    void a_consumer_continues_in_a_full_quota_of_bytes_up_to_a_bounded_overdraft() throws Exception {
        String storeAndAcknowledge = "commit { writes { " + TEN_BYTES + " } writes { settle {} } }";
        bytes = 100;
        assertThat(admit(storeAndAcknowledge)).isInstanceOf(Admission.Granted.class);
        bytes = 100 + 4 * 1024 * 1024;
        assertThat(admit(storeAndAcknowledge)).isInstanceOf(Admission.Refused.class);
    }

    @Test
    void beyond_the_overdraft_a_consumer_may_write_as_many_bytes_as_it_acknowledges() throws Exception {
        bytes = 1L << 30;
        String store = "commit { writes { " + TEN_BYTES + " } ";
        assertThat(admit(store + "writes { settle { token: 10 } } }")).isInstanceOf(Admission.Granted.class);
        assertThat(admit(store + "writes { settle { token: 9 } } }")).isInstanceOf(Admission.Refused.class);
        assertThat(admit(store + "writes { settle { token: 10 kind: EXTEND } } }"))
                .isInstanceOf(Admission.Refused.class);
    }

    private Admission admit(String command) throws TextFormat.ParseException {
        long ann = permissions.idOf(Caller.certificate("ann"));
        return admission.admit(TextFormat.parse(command + " user: " + ann, Command.class));
    }

    private final class Facts implements QuotaFacts {
        @Override
        public Quotas quotas() {
            return permissions.quotas();
        }

        @Override
        public long used(ActiveQuota quota) {
            return quota.resource() == Quota.Resource.BYTES ? bytes : messages;
        }

        @Override
        public ToIntFunction<SendRequest> copyCounter() {
            return send -> send.getTopic().isEmpty() ? 1 : 3;
        }

        /** A token is a delivery of that many bytes. */
        @Override
        public long bytesOf(long token, ActiveQuota quota) {
            return token;
        }

        @Override
        public boolean isApplied(WriteId id) {
            return id.getSequence() == APPLIED;
        }
    }
}
