package io.ratiskv.spring.internal.transaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ratiskv.spring.KvSetupException;
import org.junit.jupiter.api.Test;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.WebApplicationType;
import org.springframework.context.ConfigurableApplicationContext;

class OpenInViewGuardTest {
    private static final String DATABASE = "--ratis-kv.transactions.databases.orders=dataSource";

    static class Shop {}

    private static String openInView(String... arguments) {
        SpringApplication shop = new SpringApplication(Shop.class);
        shop.setWebApplicationType(WebApplicationType.NONE);
        try (ConfigurableApplicationContext context = shop.run(arguments)) {
            return context.getEnvironment().getProperty("spring.jpa.open-in-view", "unset");
        }
    }

    @Test
    void open_in_view_defaults_to_false_and_cannot_be_enabled_if_a_database_is_registered() {
        assertThat(openInView()).isEqualTo("unset");
        assertThat(openInView("--spring.jpa.open-in-view=true")).isEqualTo("true");
        assertThat(openInView(DATABASE)).isEqualTo("false");
        assertThatThrownBy(() -> openInView(DATABASE, "--spring.jpa.open-in-view=true"))
                .isInstanceOf(KvSetupException.class)
                .hasMessageContaining("spring.jpa.open-in-view=true");
    }
}
