package io.ratiskv.transactions;

import io.ratiskv.testing.database.ServerMatrix;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.AfterClassTemplateInvocationCallback;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.ArgumentsProvider;
import org.junit.jupiter.params.provider.ArgumentsSource;
import org.junit.jupiter.params.support.ParameterDeclarations;

/**
 * Runs a {@link DatabaseFixture} on PostgreSQL, MySQL and MariaDB, each with its own driver;
 * {@link CrossedDriversIT} runs it with the other driver. The system property {@code servers} selects other
 * {@link DatabaseTarget}s, separated by commas.
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@Inherited
@Tag("shortened")
@ParameterizedClass(name = "{0}")
@ArgumentsSource(OnEachServer.Targets.class)
@ExtendWith(OnEachServer.Cleanup.class)
@interface OnEachServer {
    /**
     * How many of these servers the extended tier uses. MySQL and MariaDB share a dialect, whose differences
     * {@link MysqlBranchesIT} tests.
     */
    int distinct() default 2;

    final class Cleanup implements AfterClassTemplateInvocationCallback {
        @Override
        public void afterClassTemplateInvocation(ExtensionContext context) throws Exception {
            ((DatabaseFixture) context.getParent().orElseThrow().getRequiredTestInstance()).closeResources();
        }
    }

    final class Targets implements ArgumentsProvider {
        @Override
        public Stream<Arguments> provideArguments(ParameterDeclarations parameters, ExtensionContext context) {
            int distinct = context.getRequiredTestClass()
                    .getAnnotation(OnEachServer.class)
                    .distinct();
            List<String> ofTier = ServerMatrix.ofTier(distinct, List.of("POSTGRESQL", "MYSQL", "MARIADB"));
            String targets = context.getTags().contains(CrossedDriversIT.TAG)
                    ? "MARIADB_WITH_MYSQL_DRIVER,MYSQL_WITH_MARIADB_DRIVER"
                    : System.getProperty("servers", String.join(",", ofTier));
            return Stream.of(targets.split(",")).map(DatabaseTarget::valueOf).map(Arguments::of);
        }
    }
}
