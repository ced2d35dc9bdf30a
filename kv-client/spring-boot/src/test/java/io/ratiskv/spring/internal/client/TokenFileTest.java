package io.ratiskv.spring.internal.client;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ratiskv.spring.KvProperties;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;

class TokenFileTest {
    private final Map<String, String> properties =
            new HashMap<>(Map.of("ratis-kv.endpoints", "127.0.0.1:1", "ratis-kv.token-file", "token"));

    @Test
    void a_token_without_tls_or_with_a_user_is_refused_at_startup() {
        assertThatThrownBy(this::build).hasMessageContainingAll("token", "needs TLS");
        properties.put("ratis-kv.user", "ann");
        assertThatThrownBy(this::build).hasMessageContaining("Both ratis-kv.token-file and ratis-kv.user");
    }

    private void build() {
        KvProperties bound =
                new Binder(new MapConfigurationPropertySource(properties)).bindOrCreate("ratis-kv", KvProperties.class);
        ClientFactory.build(ClientFactory.builder(bound, "shop", null)).close();
    }
}
