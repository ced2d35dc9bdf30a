package io.ratiskv.spring.internal.diagnostics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ratiskv.spring.KvSetupException;
import org.junit.jupiter.api.Test;
import org.springframework.boot.SpringApplication;

final class BootVersionCheckTest {
    @Test
    void spring_boot_3_is_refused() {
        assertThatThrownBy(() -> BootVersionCheck.check("3.5.16"))
                .isInstanceOf(KvSetupException.class)
                .hasMessageContaining("needs Spring Boot 4, but the application runs on Spring Boot 3.5.16");
    }

    @Test
    void every_application_runs_the_check() {
        assertThat(new SpringApplication().getListeners()).hasAtLeastOneElementOfType(BootVersionCheck.class);
    }
}
