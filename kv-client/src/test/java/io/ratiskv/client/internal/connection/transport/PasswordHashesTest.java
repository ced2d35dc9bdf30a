package io.ratiskv.client.internal.connection.transport;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.ratiskv.protocol.login.PasswordSalt;
import org.junit.jupiter.api.Tag;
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

    @Tag("extended")
    @Test
    void a_full_cache_evicts_the_least_recently_used_hash() {
        Object reused = hashes.keys("pencil", salt(0));
        Object leastRecent = hashes.keys("pencil", salt(1));
        Object nextLeastRecent = hashes.keys("pencil", salt(2));
        for (int i = 3; i < 16; i++) {
            hashes.keys("pencil", salt(i));
        }
        assertThat(hashes.keys("pencil", salt(0))).isSameAs(reused);

        hashes.keys("pencil", salt(16));

        assertThat(hashes.keys("pencil", salt(0))).isSameAs(reused);
        assertThat(hashes.keys("pencil", salt(2))).isSameAs(nextLeastRecent);
        assertThat(hashes.keys("pencil", salt(1))).isNotSameAs(leastRecent);
    }

    private static PasswordSalt salt(int number) {
        return new PasswordSalt(ByteString.copyFrom(new byte[] {(byte) number}), PasswordSalt.ITERATIONS_MIN);
    }
}
