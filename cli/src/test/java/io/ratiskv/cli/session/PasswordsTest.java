package io.ratiskv.cli.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests password files as different editors write them. */
final class PasswordsTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "secret 1",
                "secret 1\n",
                "secret 1\r\n",
                "secret 1\n\n \r\n",
                "\uFEFFsecret 1",
                "\uFEFFsecret 1\r\n"
            })
    void line_ends_blank_lines_and_byte_order_marks_are_no_part_of_a_password(String file) throws IOException {
        assertThat(read(file)).isEqualTo("secret 1");
    }

    @Test
    void an_empty_or_multi_line_password_file_is_rejected() {
        for (String file : new String[] {"", "\n", "\uFEFF", "\uFEFF\r\n", "one\ntwo\n", "one\n\ntwo"}) {
            assertThatExceptionOfType(UsageException.class)
                    .isThrownBy(() -> read(file))
                    .withMessageContaining("must contain only the password");
        }
    }

    private static String read(String file) throws IOException {
        return Passwords.of("--password-file", "file", new ByteArrayInputStream(file.getBytes(StandardCharsets.UTF_8)));
    }
}
