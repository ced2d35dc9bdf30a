package io.ratiskv.spring.internal.client;

import io.ratiskv.client.KvClient;
import io.ratiskv.client.KvClientBuilder;
import io.ratiskv.client.internal.support.Refusals;
import io.ratiskv.spring.KvClientCustomizer;
import io.ratiskv.spring.KvProperties;
import io.ratiskv.spring.KvSetupException;
import io.ratiskv.spring.internal.support.StartupOutage;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.core.env.Environment;
import org.springframework.core.task.SimpleAsyncTaskExecutor;

/** Creates the client, and checks at startup whether it reaches the cluster. */
@Configuration(proxyBeanMethods = false)
public class ClientConfiguration {
    /** Applications configure this logger by the name of the public class. */
    private static final Logger LOG = LoggerFactory.getLogger("io.ratiskv.spring.KvAutoConfiguration");

    /** Closing the client waits for the calls in flight. */
    @Bean(destroyMethod = "close")
    @ConditionalOnMissingBean
    KvClient kvClient(
            KvProperties properties,
            Environment environment,
            ObjectProvider<KvClientCustomizer> customizers,
            ObjectProvider<SslBundles> bundles,
            StartupOutage outage) {
        KvClientBuilder builder = ClientFactory.builder(
                properties,
                environment.getProperty("spring.application.name", "spring-application"),
                bundles.getIfAvailable());
        customizers.orderedStream().forEach(customizer -> customizer.customize(builder));
        KvClient client = ClientFactory.build(builder);
        if (properties.ifUnreachable() != KvProperties.Unreachable.IGNORE) {
            Optional<Reachability.Problem> problem =
                    Reachability.problem(client, Reachability.startupTimeout(properties));
            problem.ifPresent(reason -> unreachable(reason, properties, client));
            if (problem.filter(found -> found.isOutage() || Refusals.isOfTokenSupplier(found.cause()))
                    .isPresent()) {
                outage.detected();
            }
        }
        return client;
    }

    private static void unreachable(Reachability.Problem problem, KvProperties properties, KvClient client) {
        String sentence = "The cluster at ratis-kv.endpoints=" + String.join(",", properties.endpoints())
                + " is not available to this application: " + problem.sentence();
        if (properties.ifUnreachable() == KvProperties.Unreachable.FAIL) {
            client.close();
            throw new KvSetupException(
                    sentence, problem.remedy() + ", or set ratis-kv.if-unreachable=warn to start without it.", null);
        }
        LOG.warn(
                "{}. The application starts, but its calls fail until the cluster is available. {}.",
                sentence,
                problem.remedy());
    }

    @Bean(StartupOutage.BEAN_NAME)
    static StartupOutage kvStartupOutage() {
        return new StartupOutage();
    }

    /** Runs listeners on virtual threads if the application has enabled them. */
    @Bean
    @Order(Ordered.HIGHEST_PRECEDENCE)
    @ConditionalOnProperty("spring.threads.virtual.enabled")
    KvClientCustomizer kvVirtualThreads() {
        SimpleAsyncTaskExecutor threads = new SimpleAsyncTaskExecutor("kv-callback-");
        threads.setVirtualThreads(true);
        return builder -> builder.executor(threads);
    }
}
