package io.ratiskv.client.internal.connection.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.client.ErrorDetail;
import io.ratiskv.client.PermissionDeniedException;
import io.ratiskv.client.TlsException;
import io.ratiskv.testing.tls.TestCertificates;
import java.security.cert.Certificate;
import java.time.Duration;
import javax.net.ssl.SSLHandshakeException;
import org.junit.jupiter.api.Test;

final class TlsFailureTest {
    private static final TestCertificates USERS = TestCertificates.authority("users");
    private static final Endpoint MEMBER = Endpoint.parse("kv-1:7100");

    private final TlsFailure refused =
            TlsFailure.of(new SSLHandshakeException("Received fatal alert: certificate_unknown"));

    /** The failure is not permanent: watches resume once the files are replaced. */
    @Test
    void a_client_reports_that_its_own_certificate_has_expired() {
        Certificate ended = USERS.issue(TestCertificates.ecKeys(), "CN=ann", false, Duration.ofDays(-1))
                .certificate();

        assertThat(refused.knowing(new Certificate[] {ended}).toException(MEMBER))
                .isInstanceOf(TlsException.class)
                .hasMessageContaining("which ended at")
                .hasMessageContaining("replace its files");
    }

    @Test
    void a_rejected_certificate_that_has_not_expired_causes_permission_denied() {
        Certificate good = USERS.user("ann").certificate();

        assertThat(refused.knowing(new Certificate[] {good}).toException(MEMBER))
                .isInstanceOfSatisfying(
                        PermissionDeniedException.class,
                        denied -> assertThat(denied.detail().kind()).isEqualTo(ErrorDetail.Kind.LOGIN))
                .hasMessageContaining("revoked, expired or not trusted there");
        assertThat(refused.knowing(null)).isEqualTo(refused);
    }
}
