package io.ratiskv.spring.internal.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.spring.KvProperties;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;
import org.springframework.core.env.StandardEnvironment;

final class OwnRegistrationTest {
    @ParameterizedTest
    @CsvSource({
        "10.0.0.1, false, http://10.0.0.1:8080",
        "stock_1, true, https://stock_1:8080",
        "fd00::1, false, http://[fd00::1]:8080"
    })
    void the_uri_is_the_one_under_which_the_instance_is_listed(String host, boolean isSecure, String uri) {
        KvProperties.Discovery settings = new Binder(new MapConfigurationPropertySource(
                        Map.of("own.host", host, "own.port", 8080, "own.secure", isSecure, "own.metadata.zone", "a")))
                .bindOrCreate("own", KvProperties.Discovery.class);
        OwnRegistration own = new OwnRegistration(settings, new StandardEnvironment(), () -> "unused");

        assertThat(own.getUri()).hasToString(uri);
        assertThat(Instance.parse("stock", "a", Instance.payloadOf(own))
                        .orElseThrow()
                        .getUri())
                .isEqualTo(own.getUri());
    }
}
