package io.ratiskv.cli.sync;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

final class OrdersExampleFileTest {
    @Test
    void the_file_of_the_orders_example_is_valid() throws IOException {
        assertThat(SyncFile.read(Path.of("../kv-client/examples/orders/sync.yaml"), "sync.yaml")
                        .jobs())
                .extracting(FileJob::name)
                .containsExactlyInAnyOrder("orders", "shop", "billing-shop", "billing-invoices");
    }
}
