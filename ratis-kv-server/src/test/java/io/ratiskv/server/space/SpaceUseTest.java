package io.ratiskv.server.space;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.TextFormat;
import io.ratiskv.server.command.Command;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SpaceUseTest {
    @ParameterizedTest
    @CsvSource({
        "compare { key: 'k' }, true",
        "success { delete_range { key: 'k' } }, false",
        "success { settle { token: 1 } }, false"
    })
    void an_idempotency_key_needs_space_unless_its_transaction_may_free_some(String part, boolean grows)
            throws Exception {
        Command command = TextFormat.parse("txn { idempotency_key: 'a' " + part + " }", Command.class);

        assertThat(SpaceUse.of(command).grows()).isEqualTo(grows);
    }
}
