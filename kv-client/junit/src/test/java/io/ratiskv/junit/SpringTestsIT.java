package io.ratiskv.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.MergedContextConfiguration;

/** Verifies each step in which Spring connects a test class to its cluster. */
class SpringTestsIT {
    static class Base {
        static final KvCluster cluster = KvCluster.members(1);
    }

    static class First extends Base {}

    static class Second extends Base {}

    static class Late {
        static KvCluster cluster;
    }

    private static ContextCustomizer customizer(Class<?> test) {
        return new SpringTests().createContextCustomizer(test, List.of());
    }

    @Test
    void a_cluster_runs_until_the_shared_application_context_closes() {
        ContextCustomizer customizer = Objects.requireNonNull(customizer(First.class));
        assertThat(customizer).isEqualTo(customizer(Second.class));
        GenericApplicationContext application = new GenericApplicationContext();
        // Before the class begins, as with @TestInstance(PER_CLASS).
        customizer.customizeContext(application, new MergedContextConfiguration(First.class, null, null, null, null));
        application.refresh();
        String endpoints = application.getEnvironment().getProperty("ratis-kv.endpoints");

        Base.cluster.start();
        Base.cluster.leave();

        assertThat(String.join(",", Base.cluster.endpoints())).isEqualTo(endpoints);
        application.close();
        assertThatThrownBy(Base.cluster::endpoints).hasMessageContaining("is not running");
    }

    @Test
    void no_context_customizer_is_created_for_a_cluster_that_the_test_creates_later() {
        assertThat(customizer(Late.class)).isNull();
    }
}
