package io.ratiskv.junit;

import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.springframework.boot.context.event.ApplicationEnvironmentPreparedEvent;
import org.springframework.boot.context.event.ApplicationFailedEvent;
import org.springframework.boot.context.event.ApplicationPreparedEvent;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.core.MethodIntrospector;
import org.springframework.core.Ordered;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;
import org.springframework.test.context.support.TestPropertySourceUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Sets the endpoints of a test's cluster before Spring Boot processes {@code spring.config.import}, which happens
 * earlier than {@link SpringTests} and {@code @DynamicPropertySource} take effect. Boot creates one instance for each
 * application.
 */
final class SpringBootTests implements ApplicationListener<ApplicationEvent>, Ordered {
    /** The property source with the endpoints. */
    static final String SOURCE = "KvCluster of the test, for imports";

    private List<KvCluster> started = List.of();

    /** Before Boot's environment post-processors, which have {@code HIGHEST_PRECEDENCE + 10}. */
    @Override
    public int getOrder() {
        return Ordered.HIGHEST_PRECEDENCE + 1;
    }

    @Override
    public void onApplicationEvent(ApplicationEvent event) {
        if (event instanceof ApplicationEnvironmentPreparedEvent prepared) {
            // Boot's test support adds this source, and makes the test class the main class.
            MutablePropertySources sources = prepared.getEnvironment().getPropertySources();
            Class<?> testClass = prepared.getSpringApplication().getMainApplicationClass();
            if (testClass != null
                    && sources.contains(TestPropertySourceUtils.INLINED_PROPERTIES_PROPERTY_SOURCE_NAME)) {
                sources.addFirst(new MapPropertySource(SOURCE, properties(testClass)));
            }
        } else if (event instanceof ApplicationPreparedEvent || event instanceof ApplicationFailedEvent) {
            // From here on, SpringTests keeps the cluster running.
            started.forEach(KvCluster::leave);
            started = List.of();
        }
    }

    private Map<String, Object> properties(Class<?> testClass) {
        List<KvCluster> clusters = TestClusters.of(testClass);
        if (clusters.size() != 1) {
            return DynamicProperties.of(testClass);
        }
        started = List.of(clusters.get(0).start());
        return Map.of(TestClusters.ENDPOINTS, String.join(",", clusters.get(0).endpoints()));
    }

    /** A class of its own, because spring-test is not on the class path of every Boot application. */
    private static final class DynamicProperties {
        private DynamicProperties() {}

        /** The {@code ratis-kv.*} properties of a test that chooses its cluster itself. */
        static Map<String, Object> of(Class<?> testClass) {
            Map<String, Object> properties = new HashMap<>();
            if (!TestClusters.isDeclaredBy(testClass)) {
                return properties;
            }
            DynamicPropertyRegistry registry = (name, value) -> {
                if (name.startsWith("ratis-kv.")) {
                    properties.putIfAbsent(name, value.get());
                }
            };
            for (Class<?> around = testClass; around != null; around = around.getEnclosingClass()) {
                for (Method method : MethodIntrospector.selectMethods(around, DynamicProperties::isSource)) {
                    ReflectionUtils.makeAccessible(method);
                    ReflectionUtils.invokeMethod(method, null, registry);
                }
            }
            return properties;
        }

        private static boolean isSource(Method method) {
            return Modifier.isStatic(method.getModifiers()) && method.isAnnotationPresent(DynamicPropertySource.class);
        }
    }
}
