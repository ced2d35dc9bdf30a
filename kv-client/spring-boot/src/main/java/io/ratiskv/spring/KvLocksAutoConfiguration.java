package io.ratiskv.spring;

import io.ratiskv.client.KvClient;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.context.annotation.Bean;
import org.springframework.integration.support.locks.LockRegistry;

/**
 * Creates a {@link KvLockRegistry} for an application that uses Spring Integration. An application with several clients
 * and no primary one must define the registry itself.
 */
@AutoConfiguration(after = KvAutoConfiguration.class)
@ConditionalOnClass(LockRegistry.class)
@ConditionalOnSingleCandidate(KvClient.class)
public class KvLocksAutoConfiguration {
    @Bean
    @ConditionalOnMissingBean(LockRegistry.class)
    KvLockRegistry kvLockRegistry(KvClient client, KvProperties properties) {
        return new KvLockRegistry(
                client, properties.locks().prefix(), properties.locks().timeToLive());
    }
}
