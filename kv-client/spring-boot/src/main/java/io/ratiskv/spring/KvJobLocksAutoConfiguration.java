package io.ratiskv.spring;

import io.ratiskv.client.KvClient;
import net.javacrumbs.shedlock.core.LockProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.context.annotation.Bean;

/**
 * Creates a {@link KvLockProvider} for an application that uses ShedLock and defines no {@link LockProvider} of its
 * own.
 */
@AutoConfiguration(after = KvAutoConfiguration.class)
@ConditionalOnClass(LockProvider.class)
@ConditionalOnSingleCandidate(KvClient.class)
public class KvJobLocksAutoConfiguration {
    @Bean
    @ConditionalOnMissingBean(LockProvider.class)
    KvLockProvider kvLockProvider(KvClient client, KvProperties properties) {
        return new KvLockProvider(client, properties.locks().prefix() + "shedlock/");
    }
}
