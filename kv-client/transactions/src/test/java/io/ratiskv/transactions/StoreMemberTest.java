package io.ratiskv.transactions;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.client.KvClient;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class StoreMemberTest {
    @TempDir
    Path directory;

    @Test
    void a_written_key_survives_a_restart() throws Exception {
        try (StoreMember store = new StoreMember(directory);
                KvClient db = store.client()) {
            db.put("a", "1");
            store.restart();
            assertThat(db.get("a")).isPresent();
        }
    }
}
