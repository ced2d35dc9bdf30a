package io.ratiskv.spring;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import io.ratiskv.testing.WithoutTests;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks that dependencies run one way: from entry points, over internal packages, to the rest of the API.
 *
 * <p>The entry points share the root package with the rest of the API, because applications refer to them by name.
 */
@Tag("extended")
final class PackageDependenciesTest {
    private static final String API = "io.ratiskv.spring";
    private static final String INTERNAL = API + ".internal.";

    /** The entry points that use internal packages, each with those packages. */
    private static final Map<Class<?>, Set<String>> ENTRY_POINTS = Map.of(
            KvAutoConfiguration.class, Set.of("client", "diagnostics", "listener", "monitoring", "support"),
            KvConfigAutoConfiguration.class, Set.of("config"),
            KvDiscoveryAutoConfiguration.class, Set.of("discovery"),
            KvSyncAutoConfiguration.class, Set.of("sync"),
            KvTransactionsAutoConfiguration.class, Set.of("transaction"),
            KvTemplate.class, Set.of("support"),
            KvCacheManager.class, Set.of("cache"),
            // Not public, but it needs the package-private members of KvCacheManager.
            KvCacheConfiguration.class, Set.of("cache"));

    /** The entry points that only refer to another one, to be applied after it. */
    private static final Set<Class<?>> DEPENDENT_ENTRY_POINTS =
            Set.of(KvLocksAutoConfiguration.class, KvJobLocksAutoConfiguration.class);

    /** The internal packages that use other internal packages, each with those packages. */
    private static final Map<String, Set<String>> INTERNAL_DEPENDENCIES = Map.of(
            "monitoring",
            Set.of("client", "listener"),
            "support",
            Set.of("frameworks"),
            "config",
            Set.of("client"),
            "client",
            Set.of("support"),
            "listener",
            Set.of("support"),
            "sync",
            Set.of("support"),
            "transaction",
            Set.of("frameworks", "support"));

    private static final DescribedPredicate<JavaClass> ARE_ENTRY_POINTS = describe(
            "are entry points",
            type -> Stream.concat(ENTRY_POINTS.keySet().stream(), DEPENDENT_ENTRY_POINTS.stream())
                    .anyMatch(topLevel(type)::isEquivalentTo));

    private static final JavaClasses CLASSES =
            new ClassFileImporter().withImportOption(new WithoutTests()).importPackages(API);

    @Test
    void only_the_listed_entry_points_use_internal_packages_from_outside() {
        Map<Class<?>, Set<String>> used = internalPackagesUsed(
                CLASSES.stream().filter(type -> !isInternal(type)),
                type -> topLevel(type).reflect());

        assertThat(used).containsExactlyInAnyOrderEntriesOf(ENTRY_POINTS);
    }

    @Test
    void only_entry_points_depend_on_entry_points() {
        noClasses()
                .that(not(ARE_ENTRY_POINTS))
                .should()
                .dependOnClassesThat(ARE_ENTRY_POINTS)
                .check(CLASSES);
    }

    @Test
    void an_internal_package_uses_only_the_listed_internal_packages() {
        Map<String, Set<String>> used = internalPackagesUsed(
                CLASSES.stream().filter(PackageDependenciesTest::isInternal), PackageDependenciesTest::internalPackage);

        assertThat(used).containsExactlyInAnyOrderEntriesOf(INTERNAL_DEPENDENCIES);
    }

    @Test
    void the_internal_packages_have_no_cycles() {
        slices().matching(INTERNAL + "(**)").should().beFreeOfCycles().check(CLASSES);
    }

    /** Returns the internal packages that each group of classes uses, apart from its own package. */
    private static <K> Map<K, Set<String>> internalPackagesUsed(Stream<JavaClass> types, Function<JavaClass, K> group) {
        return types.flatMap(type -> type.getDirectDependenciesFromSelf().stream())
                .filter(use -> isInternal(use.getTargetClass()))
                .filter(use -> !isInSamePackage(use.getOriginClass(), use.getTargetClass()))
                .collect(groupingBy(
                        use -> group.apply(use.getOriginClass()),
                        mapping(use -> internalPackage(use.getTargetClass()), toSet())));
    }

    private static boolean isInSamePackage(JavaClass one, JavaClass other) {
        return one.getPackageName().equals(other.getPackageName());
    }

    private static boolean isInternal(JavaClass type) {
        return type.getPackageName().startsWith(INTERNAL);
    }

    private static String internalPackage(JavaClass type) {
        return type.getPackageName().substring(INTERNAL.length());
    }

    private static JavaClass topLevel(JavaClass type) {
        return type.getEnclosingClass().map(PackageDependenciesTest::topLevel).orElse(type);
    }
}
