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
 * Connects a Spring application under test to the cluster of its test class. It sets {@code ratis-kv.endpoints} to
 * those of the {@link KvCluster} in a static field of the class, of a superclass or of an enclosing class. If Spring is
 * present, it finds this class through {@code spring.factories}.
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
     * Spring shares an application context among the test classes whose customizers are equal, which means that they
     * have the same cluster. The cluster runs for as long as the context, which may start before the first class and
     * outlives the last one.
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
            // Registered first, so that it is destroyed last: other beans still use the cluster while they shut down.
            ((DefaultSingletonBeanRegistry) context.getBeanFactory()).registerDisposableBean(ENDPOINTS, cluster::leave);
            sources.addFirst(new MapPropertySource(
                    "KvCluster of the test", Map.of(ENDPOINTS, String.join(",", cluster.endpoints()))));
        }
    }
}
