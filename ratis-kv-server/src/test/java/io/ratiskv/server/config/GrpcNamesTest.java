package io.ratiskv.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class GrpcNamesTest {
    private final String before = System.getProperty(GrpcNames.KEPT_SECONDS, "");

    @AfterEach
    void as_it_was() {
        if (before.isEmpty()) {
            System.clearProperty(GrpcNames.KEPT_SECONDS);
        } else {
            System.setProperty(GrpcNames.KEPT_SECONDS, before);
        }
    }

    @Test
    void the_dns_cache_of_grpc_is_disabled_by_default() {
        System.clearProperty(GrpcNames.KEPT_SECONDS);
        GrpcNames.lookUpAtEachConnect();
        assertThat(System.getProperty(GrpcNames.KEPT_SECONDS)).isEqualTo("0");
    }

    @Test
    void an_explicit_choice_overrides_the_default() {
        System.setProperty(GrpcNames.KEPT_SECONDS, "7");
        GrpcNames.lookUpAtEachConnect();
        assertThat(System.getProperty(GrpcNames.KEPT_SECONDS)).isEqualTo("7");
    }
}
