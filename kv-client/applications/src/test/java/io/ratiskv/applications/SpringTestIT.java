package io.ratiskv.applications;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ratiskv.client.KeyValue;
import io.ratiskv.client.KvClient;
import io.ratiskv.junit.KvCluster;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;
import org.springframework.test.context.TestContextManager;

/** Spring's test support together with the JUnit extension, without any code that connects the two. */
class SpringTestIT {
    @RegisterExtension
    static final KvCluster cluster = KvCluster.members(1);

    @Configuration
    @EnableAutoConfiguration
    static class Shop {}

    /** Run as Spring's extension does, which needs JUnit 6. */
    @SpringBootTest(classes = Shop.class, args = Arguments.NO_DATABASE, properties = "ratis-kv.endpoints=127.0.0.1:1")
    @DirtiesContext
    static class OfTheShop {
        @Autowired
        KvClient db;
    }

    @Test
    void an_application_uses_the_cluster_of_its_test_class(KvClient client) throws Exception {
        TestContextManager spring = new TestContextManager(OfTheShop.class);
        OfTheShop test = new OfTheShop();
        spring.beforeTestClass();
        spring.prepareTestInstance(test);

        test.db.put("written", "by the application");

        assertThat(client.get("written").map(KeyValue::valueText)).contains("by the application");
        spring.afterTestClass();
    }

    /** Nothing listens at these endpoints, so an import that used them would fail. */
    @SpringBootTest(
            classes = Shop.class,
            args = Arguments.NO_DATABASE,
            properties = {"ratis-kv.endpoints=127.0.0.1:1", "spring.config.import=ratis-kv:config/"})
    @DirtiesContext
    static class WithImport {
        @Autowired
        Environment environment;
    }

    static class WithTwoClusters extends WithImport {
        static final KvCluster chosen = cluster;
        static final KvCluster unused = KvCluster.members(1);

        @DynamicPropertySource
        static void endpoints(DynamicPropertyRegistry registry) {
            registry.add("ratis-kv.endpoints", () -> String.join(",", chosen.endpoints()));
        }
    }

    @Test
    void settings_are_imported_from_the_test_cluster_and_follow_its_changes(KvClient client) throws Exception {
        for (WithImport test : List.of(new WithImport(), new WithTwoClusters())) {
            client.put("config/greeting", "hello");
            TestContextManager spring = new TestContextManager(test.getClass());
            spring.beforeTestClass();
            try {
                spring.prepareTestInstance(test);
                assertThat(test.environment.getProperty("greeting")).isEqualTo("hello");

                client.put("config/greeting", "changed");

                await().until(() -> "changed".equals(test.environment.getProperty("greeting")));
            } finally {
                spring.afterTestClass();
            }
        }
    }
}
