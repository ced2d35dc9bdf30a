package io.ratiskv.client.connection;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.ratiskv.protocol.login.PasswordSalt;
import org.junit.jupiter.api.Test;

final class PasswordHashesTest {
    private final PasswordHashes hashes = new PasswordHashes();

    @Test
    void a_password_is_hashed_once_for_each_salt() {
        assertThat(hashes.keys("pencil", salt(1)))
                .isSameAs(hashes.keys("pencil", salt(1)))
                .isNotSameAs(hashes.keys("pencil", salt(2)))
                .isNotSameAs(hashes.keys("crayon", salt(1)));
    }

    @Test
    void recently_used_hashes_stay_cached_when_the_cache_is_full() {
        Object first = hashes.keys("pencil", salt(0));
        for (int i = 1; i < 16; i++) {
            hashes.keys("pencil", salt(i));
        }
        Object second = hashes.keys("pencil", salt(1));
        assertThat(hashes.keys("pencil", salt(0))).isSameAs(first);
        hashes.keys("pencil", salt(16));
        assertThat(hashes.keys("pencil", salt(0))).isSameAs(first);
        assertThat(hashes.keys("pencil", salt(1))).isSameAs(second);
        assertThat(hashes.keys("pencil", salt(2))).isNotSameAs(first);
    }

    private static PasswordSalt salt(int number) {
        return new PasswordSalt(ByteString.copyFrom(new byte[] {(byte) number}), PasswordSalt.ITERATIONS_MIN);
    }
}
