package io.ratiskv.spring;

import io.ratiskv.transactions.Transactions;
import org.springframework.context.annotation.Bean;

/**
 * Adds {@link KvFeignCapability} to one client of Spring Cloud OpenFeign: {@code @FeignClient(name = "stock",
 * configuration = KvFeignConfiguration.class)}. Do not import it into the application, where it would apply to every
 * client.
 */
public class KvFeignConfiguration {
    @Bean
    KvFeignCapability kvFeignCapability(Transactions transactions) {
        return new KvFeignCapability(transactions);
    }
}
