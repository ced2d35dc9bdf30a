package io.ratiskv.server.tls;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.channels.ClosedChannelException;
import java.security.cert.CertificateExpiredException;
import javax.net.ssl.SSLHandshakeException;
import org.junit.jupiter.api.Test;

class HandshakeFailureTest {
    @Test
    void the_log_gets_a_reason_also_from_a_failure_without_a_message() {
        assertThat(HandshakeFailure.text(new ClosedChannelException()))
                .isEqualTo("the connection was closed during the handshake");
        assertThat(HandshakeFailure.text(new IllegalStateException())).isEqualTo("IllegalStateException");
    }

    @Test
    void the_logged_text_is_the_certificate_problem_and_not_the_error_code_of_the_library() {
        Throwable refused = new SSLHandshakeException("CERTIFICATE_VERIFY_FAILED")
                .initCause(new CertificateExpiredException("expired on Monday"));

        assertThat(HandshakeFailure.text(refused)).isEqualTo("expired on Monday");
    }
}
