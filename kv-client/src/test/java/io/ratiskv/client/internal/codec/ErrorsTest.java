package io.ratiskv.client.internal.codec;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.client.BackupException;
import io.ratiskv.client.ErrorDetail;
import io.ratiskv.client.ErrorDetail.Kind;
import io.ratiskv.client.KvException;
import io.ratiskv.client.MembershipException;
import io.ratiskv.protocol.Error;
import io.ratiskv.protocol.ErrorCode;
import org.junit.jupiter.api.Test;

class ErrorsTest {
    @Test
    void the_reason_of_a_rejection_is_parsed_from_the_error() {
        assertThat(refused(ErrorCode.MEMBERSHIP_REFUSED, "still-alive"))
                .isInstanceOfSatisfying(
                        MembershipException.class,
                        e -> assertThat(e.reason()).isEqualTo(MembershipException.Reason.STILL_ALIVE));
        assertThat(refused(ErrorCode.BACKUP_REFUSED, "unreadable"))
                .isInstanceOfSatisfying(
                        BackupException.class,
                        e -> assertThat(e.reason()).isEqualTo(BackupException.Reason.UNREADABLE));
    }

    @Test
    void an_unknown_rejection_reason_maps_to_other() {
        assertThat(refused(ErrorCode.MEMBERSHIP_REFUSED, "moon-is-full"))
                .isInstanceOfSatisfying(
                        MembershipException.class,
                        e -> assertThat(e.reason()).isEqualTo(MembershipException.Reason.OTHER));
        assertThat(refused(ErrorCode.BACKUP_REFUSED, ""))
                .isInstanceOfSatisfying(
                        BackupException.class, e -> assertThat(e.reason()).isEqualTo(BackupException.Reason.OTHER));
    }

    private static KvException refused(ErrorCode code, String reason) {
        return Errors.decided(Error.newBuilder().setCode(code).setField(reason).build(), false, null);
    }

    private static ErrorDetail detail(ErrorCode code, String field, String text) {
        return Errors.decided(
                        Error.newBuilder()
                                .setCode(code)
                                .setField(field)
                                .setMessage(text)
                                .build(),
                        false,
                        null)
                .detail();
    }

    @Test
    void the_fields_of_an_error_take_precedence_over_its_text() {
        for (Error.Reason reason : Error.Reason.values()) {
            if (reason != Error.Reason.NONE && reason != Error.Reason.UNRECOGNIZED) {
                Error error = Error.newBuilder()
                        .setCode(ErrorCode.LEASE_NOT_FOUND)
                        .setMessage("lease 7 does not exist")
                        .setReason(reason)
                        .setSubject("8")
                        .build();
                assertThat(Errors.detail(error)).isEqualTo(ErrorDetail.of(Kind.valueOf(reason.name()), "8"));
            }
        }
        assertThat(detail(ErrorCode.PERMISSION_DENIED, "read", "over 'certificate was revoked'")
                        .kind())
                .isEqualTo(Kind.READ_DENIED);
    }
}
