package io.ratiskv.sync;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackages;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.type;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import io.ratiskv.client.internal.kv.LinearizableReads;
import io.ratiskv.testing.WithoutTests;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The dependencies that the packages of this module may have. */
final class PackageDependenciesTest {
    private static final JavaClasses CLASSES = new ClassFileImporter()
            .withImportOption(new WithoutTests())
            .withImportOption(location -> !location.contains("/test/"))
            .importPackages("io.ratiskv.sync");

    private static final String API = "io.ratiskv.sync";
    private static final String INTERNAL = "io.ratiskv.sync.internal..";

    /** Each package below {@code internal} may depend only on those before it. */
    private static final List<String> ORDER = List.of(
            "sql",
            "settings",
            "state",
            "job",
            "row",
            "verify",
            "relay",
            "capture",
            "follow",
            "follow.prefix",
            "follow.queue",
            "set",
            "set.capture",
            "set.copy",
            "set.follow",
            "set.ddl",
            "outbox");

    private static final DescribedPredicate<JavaClass> VALUE_TYPES = belongToAnyOf(
            Conversion.class,
            Differences.class,
            Job.Type.class,
            JobStatus.class,
            Position.class,
            PositionNotReachedException.class,
            Readiness.class,
            SyncException.class,
            TargetSchema.class);

    @Test
    void internal_packages_depend_only_on_earlier_ones() {
        List<String> allowed = new ArrayList<>(List.of(API + ".internal"));
        ORDER.forEach(name -> allowed.add(API + ".internal." + name));
        classes()
                .that()
                .resideInAPackage(INTERNAL)
                .should()
                .resideInAnyPackage(allowed.toArray(String[]::new))
                .check(CLASSES);
        for (int i = 0; i < allowed.size() - 1; i++) {
            noClasses()
                    .that()
                    .resideInAPackage(allowed.get(i))
                    .should()
                    .dependOnClassesThat()
                    .resideInAnyPackage(allowed.subList(i + 1, allowed.size()).toArray(String[]::new))
                    .check(CLASSES);
        }
    }

    @Test
    void internal_packages_use_only_the_value_types_of_the_api() {
        noClasses()
                .that()
                .resideInAPackage(INTERNAL)
                .should()
                .dependOnClassesThat(resideInAPackage(API).and(not(VALUE_TYPES)))
                .check(CLASSES);
    }

    @Test
    void the_value_types_of_the_api_depend_on_no_internal_package() {
        noClasses()
                .that(VALUE_TYPES)
                .should()
                .dependOnClassesThat()
                .resideInAPackage(INTERNAL)
                .check(CLASSES);
    }

    @Test
    void job_definitions_depend_on_no_internal_package_but_the_settings() {
        noClasses()
                .that()
                .implement(Job.class)
                .should()
                .dependOnClassesThat(resideInAPackage(INTERNAL).and(not(resideInAPackage(API + ".internal.settings"))))
                .check(CLASSES);
    }

    @Test
    void only_the_public_api_of_the_client_and_no_driver_is_used() {
        noClasses()
                .should()
                .dependOnClassesThat(resideOutsideOfPackages(
                                "io.ratiskv.sync..",
                                "io.ratiskv.client",
                                "io.ratiskv.client.recipes",
                                "com.fasterxml.jackson.core..",
                                "java..",
                                "javax.sql",
                                "org.jspecify..")
                        .and(not(type(LinearizableReads.class))))
                .check(CLASSES);
    }
}
