package io.ratiskv.applications;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.util.Version;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.KeyValue;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.cache.NearCache;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** A web application that keeps its data in a real member. */
class SpringBootIT extends SharedCluster {
    @Configuration
    @EnableAutoConfiguration
    static class Shop {
        @Bean
        KvClient db() {
            return KvClient.builder().endpoints(cluster.endpoints()).build();
        }
    }

    @Test
    void an_application_reads_and_writes_beside_the_libraries_that_boot_chooses() {
        assertThat(requireNonNull(Version.identify().get("netty-common")).artifactVersion())
                .as("this test is meaningful only with Boot's version of Netty")
                .isEqualTo(System.getProperty("netty.version"));
        try (ConfigurableApplicationContext shop = new SpringApplicationBuilder(Shop.class)
                .run(
                        "--server.port=0",
                        "--spring.main.banner-mode=off",
                        "--spring.main.web-application-type=reactive",
                        Arguments.NO_DATABASE)) {
            KvClient db = shop.getBean(KvClient.class);
            db.put("stock/apples", "10");
            int left = db.transact(tx -> {
                int stock =
                        Integer.parseInt(tx.get("stock/apples").orElseThrow().valueText());
                tx.put("stock/apples", Integer.toString(stock - 1));
                return stock - 1;
            });
            assertThat(left).isEqualTo(9);
            try (NearCache cache = NearCache.of(db, KeyRange.prefix("stock/")).build()) {
                assertThat(cache.get("stock/apples").entry().map(KeyValue::valueText))
                        .contains("9");
            }
        }
    }
}
