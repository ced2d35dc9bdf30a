package io.ratiskv.client;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.properties.HasModifiers.Predicates.modifier;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noMethods;
import static com.tngtech.archunit.library.Architectures.layeredArchitecture;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;
import io.ratiskv.client.internal.BlockingKvClient;
import io.ratiskv.client.internal.connection.threads.Callbacks;
import io.ratiskv.client.internal.connection.threads.NioThread;
import io.ratiskv.client.internal.lease.RecipeSupport;
import io.ratiskv.client.internal.support.ClientLog;
import io.ratiskv.testing.WithoutTests;
import java.util.Set;
import java.util.regex.Pattern;

/** Dependencies and conventions of the client. */
@ArchTag("extended")
@AnalyzeClasses(packages = "io.ratiskv.client", importOptions = WithoutTests.class)
class ArchitectureTest {
    private static final String INTERNAL = "io.ratiskv.client.internal";
    private static final String CONNECTION = INTERNAL + ".connection";
    private static final Pattern UNSIMULATED =
            Pattern.compile("System\\.(nanoTime|currentTimeMillis)|ElapsedTime|ThreadLocalRandom|SplittableRandom"
                    + "|\\.(schedule(At\\w+|With\\w+)?|sleep|parkNanos"
                    + "|orTimeout|completeOnTimeout|delayedExecutor)\\(");

    @ArchTest
    static final ArchRule only_connection_cluster_backup_and_access_use_protobuf = noClasses()
            .that()
            .resideOutsideOfPackages(
                    CONNECTION + "..", INTERNAL + ".cluster", INTERNAL + ".backup", INTERNAL + ".access")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("com.google.protobuf..", "io.ratiskv.protocol", "io.ratiskv.protocol.backup..");

    @ArchTest
    static final ArchRule only_the_connection_packages_use_netty = noClasses()
            .that()
            .resideOutsideOfPackage(CONNECTION + "..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("io.netty..");

    @ArchTest
    static final ArchRule only_the_cache_uses_caffeine = noClasses()
            .that()
            .resideOutsideOfPackage("io.ratiskv.client.cache")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("com.github.benmanes..");

    @ArchTest
    static final ArchRule the_cache_uses_only_the_public_api = noClasses()
            .that()
            .resideInAPackage("io.ratiskv.client.cache")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(INTERNAL + "..");

    @ArchTest
    static final ArchRule the_client_does_not_depend_on_the_server_or_ratis =
            noClasses().should().dependOnClassesThat().resideInAnyPackage("io.ratiskv.server..", "org.apache.ratis..");

    @ArchTest
    static final ArchRule the_api_layers_reach_the_connection_packages_only_through_cluster = noClasses()
            .that()
            .resideOutsideOfPackage(CONNECTION + "..")
            .and()
            .doNotBelongToAnyOf(BlockingKvClient.class)
            .should()
            .dependOnClassesThat()
            .resideInAPackage(CONNECTION + "..");

    @ArchTest
    static final ArchRule the_connection_packages_form_layers = layeredArchitecture()
            .consideringOnlyDependenciesInLayers()
            .layer("root")
            .definedBy(CONNECTION)
            .layer("session and watch")
            .definedBy(CONNECTION + ".session", CONNECTION + ".watch")
            .layer("retry")
            .definedBy(CONNECTION + ".retry")
            .layer("routing")
            .definedBy(CONNECTION + ".routing")
            .layer("transport")
            .definedBy(CONNECTION + ".transport")
            .layer("codec and threads")
            .definedBy(CONNECTION + ".codec", CONNECTION + ".threads")
            .whereLayer("session and watch")
            .mayOnlyBeAccessedByLayers("root")
            .whereLayer("retry")
            .mayOnlyBeAccessedByLayers("root", "session and watch")
            .whereLayer("routing")
            .mayOnlyBeAccessedByLayers("root", "session and watch", "retry")
            .whereLayer("transport")
            .mayOnlyBeAccessedByLayers("root", "session and watch", "retry", "routing");

    @ArchTest
    static final ArchRule public_signatures_use_only_jdk_and_api_types = classes()
            .that()
            .resideInAnyPackage("io.ratiskv.client", "io.ratiskv.client.cache")
            .and()
            .arePublic()
            .should(showOnlyOwnTypes());

    @ArchTest
    static final ArchRule recipes_use_only_the_public_api_and_spare_leases = classes()
            .that()
            .resideInAPackage("io.ratiskv.client.recipes")
            .should()
            .onlyDependOnClassesThat(resideInAnyPackage("io.ratiskv.client.recipes", "java..", "org.jspecify..")
                    .or(JavaClass.Predicates.type(RecipeSupport.class))
                    .or(resideInAPackage("io.ratiskv.client").and(modifier(JavaModifier.PUBLIC))));

    @ArchTest
    static final ArchRule links_use_only_the_public_api_and_the_shared_backoff = classes()
            .that()
            .resideInAPackage("io.ratiskv.client.link")
            .should()
            .onlyDependOnClassesThat(resideInAnyPackage(
                            "io.ratiskv.client.link", "io.ratiskv.protocol.retry", "java..", "org.jspecify..")
                    .or(resideInAPackage("io.ratiskv.client").and(modifier(JavaModifier.PUBLIC))));

    @ArchTest
    static final ArchRule the_api_package_holds_no_implementation_classes = classes()
            .that()
            .resideInAPackage("io.ratiskv.client")
            .and()
            .areTopLevelClasses()
            .and()
            .doNotHaveSimpleName("package-info")
            .should()
            .bePublic();

    @ArchTest
    static final ArchRule internal_packages_have_no_cycles =
            slices().matching("io.ratiskv.client.internal.(**)").should().beFreeOfCycles();

    /** Applications configure the logger by its name, which must not follow a class into an internal package. */
    @ArchTest
    static final ArchRule the_client_has_one_logger = noClasses()
            .that()
            .resideOutsideOfPackages("io.ratiskv.client.recipes", "io.ratiskv.client.link")
            .and()
            .doNotBelongToAnyOf(ClientLog.class)
            .should()
            .callMethod(System.class, "getLogger", String.class);

    /** The simulation would not control any other source. {@code Callbacks} supervises real threads. */
    @ArchTest
    static final ArchRule connections_and_leases_take_time_timers_and_randomness_only_from_the_scheduler = noClasses()
            .that(resideInAnyPackage(CONNECTION + "..", INTERNAL + ".lease")
                    .or(JavaClass.Predicates.belongToAnyOf(BlockingKvClient.class)))
            .and()
            .doNotBelongToAnyOf(NioThread.class, Callbacks.class)
            .should()
            .accessTargetWhere(DescribedPredicate.describe(
                    "it is a clock, a timer or an unseeded generator",
                    access -> UNSIMULATED
                            .matcher(access.getTarget().getFullName())
                            .find()));

    @ArchTest
    static final ArchRule no_method_is_synchronized = noMethods().should().haveModifier(JavaModifier.SYNCHRONIZED);

    private static ArchCondition<JavaClass> showOnlyOwnTypes() {
        return new ArchCondition<>("show only types of the JDK and of io.ratiskv.client") {
            @Override
            public void check(JavaClass item, ConditionEvents events) {
                item.getMembers().stream()
                        .filter(member -> member.getModifiers().contains(JavaModifier.PUBLIC))
                        .forEach(member -> member.getAllInvolvedRawTypes().stream()
                                .filter(type -> !isOwn(type))
                                .forEach(type -> events.add(SimpleConditionEvent.violated(
                                        member, member.getFullName() + " shows " + type.getName()))));
            }
        };
    }

    private static boolean isOwn(JavaClass type) {
        JavaClass base = type.getBaseComponentType();
        return base.isPrimitive()
                || Set.of("io.ratiskv.client", "io.ratiskv.client.cache").contains(base.getPackageName())
                || resideInAnyPackage("java..").test(base);
    }
}
