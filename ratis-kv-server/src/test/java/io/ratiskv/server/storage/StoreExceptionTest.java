package io.ratiskv.server.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.server.storage.StoreException.Kind;
import org.junit.jupiter.api.Test;

class StoreExceptionTest {
    @Test
    void the_remedy_for_a_full_disk_is_space_and_not_a_repair() {
        assertThat(new StoreException(Kind.NO_SPACE, "").remedy()).startsWith("The disk is full: free space");
        assertThat(new StoreException(Kind.IO, "").remedy()).startsWith("Repair the disk");
    }
}
