package io.ratiskv.transactions;

import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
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
 * Runs a {@link DatabaseFixture} on PostgreSQL, MariaDB and MySQL, each with its own driver;
 * {@link CrossedDriversIT} runs it with the other driver. The system property {@code servers} selects other
 * {@link DatabaseTarget}s, separated by commas.
 *
 * <p>Both tiers select a class that is also tagged {@code smoke}: the basic tier runs it on PostgreSQL, and the extended
 * tier on the other servers.
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@Inherited
@Tag("each-server")
@ParameterizedClass(name = "{0}")
@ArgumentsSource(OnEachServer.Targets.class)
@ExtendWith(OnEachServer.Cleanup.class)
@interface OnEachServer {
    final class Cleanup implements AfterClassTemplateInvocationCallback {
        @Override
        public void afterClassTemplateInvocation(ExtensionContext context) throws Exception {
            ((DatabaseFixture) context.getParent().orElseThrow().getRequiredTestInstance()).closeResources();
        }
    }

    final class Targets implements ArgumentsProvider {
        @Override
        public Stream<Arguments> provideArguments(ParameterDeclarations parameters, ExtensionContext context) {
            String targets = context.getTags().contains(CrossedDriversIT.TAG)
                    ? "MARIADB_WITH_MYSQL_DRIVER,MYSQL_WITH_MARIADB_DRIVER"
                    : System.getProperty("servers", ofTier(context.getTags().contains("smoke")));
            return Stream.of(targets.split(",")).map(DatabaseTarget::valueOf).map(Arguments::of);
        }

        private static String ofTier(boolean isSmoke) {
            String tier = System.getProperty("tests.tier", "all");
            if (tier.equals("basic")) {
                return "POSTGRESQL";
            }
            return isSmoke && tier.equals("extended") ? "MARIADB,MYSQL" : "POSTGRESQL,MARIADB,MYSQL";
        }
    }
}
