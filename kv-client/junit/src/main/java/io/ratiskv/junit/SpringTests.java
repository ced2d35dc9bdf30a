package io.ratiskv.junit;

import static io.ratiskv.junit.TestClusters.ENDPOINTS;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.support.DefaultSingletonBeanRegistry;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.test.context.ContextConfigurationAttributes;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.ContextCustomizerFactory;
import org.springframework.test.context.MergedContextConfiguration;

/**
 * Lets a Spring application under test use the cluster of its test class: {@code ratis-kv.endpoints} are those of the {@link
 * KvCluster} in a static field of the class, of one that it extends or of one around it. Spring finds this by {@code
 * spring.factories}, where there is Spring.
 */
final class SpringTests implements ContextCustomizerFactory {
    @Override
    public @Nullable ContextCustomizer createContextCustomizer(
            Class<?> testClass, List<ContextConfigurationAttributes> attributes) {
        List<KvCluster> found = TestClusters.of(testClass);
        // A test that has several clusters, or creates one later, sets the endpoints itself.
        return found.size() == 1 ? new Endpoints(found.get(0)) : null;
    }

    /**
     * Spring shares an application among the test classes for which these are equal, and so have the same cluster. That runs for
     * as long as the application, which may begin before the first class and outlives the last one.
     */
    private record Endpoints(KvCluster cluster) implements ContextCustomizer {
        @Override
        public void customizeContext(ConfigurableApplicationContext context, MergedContextConfiguration merged) {
            MutablePropertySources sources = context.getEnvironment().getPropertySources();
            if (!sources.contains(SpringBootTests.SOURCE)
                    && sources.stream().anyMatch(source -> source.getName().startsWith("ratis-kv:"))) {
                throw new IllegalStateException("spring.config.import=ratis-kv: was read from another cluster than the"
                        + " test's KvCluster; use @SpringBootTest or a test slice instead of an initializer");
            }
            cluster.start();
            // The first to be registered is the last to be destroyed: beans still use it when they end.
            ((DefaultSingletonBeanRegistry) context.getBeanFactory()).registerDisposableBean(ENDPOINTS, cluster::leave);
            sources.addFirst(new MapPropertySource(
                    "KvCluster of the test", Map.of(ENDPOINTS, String.join(",", cluster.endpoints()))));
        }
    }
}
