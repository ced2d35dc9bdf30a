package io.ratiskv.cli.session;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ratiskv.protocol.units.Units;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ClientFactoryTest {
    @ParameterizedTest
    @ValueSource(strings = {"0", "90m"})
    void a_timeout_that_the_client_does_not_accept_is_reported_with_the_name_of_the_option(String timeout) {
        Access access = new Access(
                List.of("127.0.0.1:1"),
                Units.parseDuration(timeout),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty());

        assertThatThrownBy(() -> ClientFactory.OVER_NETWORK.connect(access))
                .isInstanceOf(UsageException.class)
                .hasMessageStartingWith("--timeout must be 1ms to 1h, is " + timeout);
    }
}
