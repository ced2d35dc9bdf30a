package io.ratiskv.client;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.properties.HasModifiers.Predicates.modifier;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noMethods;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.Dependency;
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
import io.ratiskv.client.internal.local.BackupReading;
import io.ratiskv.client.internal.local.KnownGrants;
import io.ratiskv.client.internal.local.PeekingTransaction;
import io.ratiskv.client.internal.local.RecipeSupport;
import io.ratiskv.client.internal.support.ClientLog;
import io.ratiskv.client.internal.support.Locks;
import io.ratiskv.client.internal.support.Refusals;
import io.ratiskv.client.internal.support.SharedValues;
import io.ratiskv.client.internal.support.TransactionThread;
import io.ratiskv.testing.WithoutTests;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Dependencies and conventions of the client. */
@ArchTag("extended")
@AnalyzeClasses(packages = "io.ratiskv.client", importOptions = WithoutTests.class)
class ArchitectureTest {
    private static final String INTERNAL = "io.ratiskv.client.internal";
    private static final String CONNECTION = INTERNAL + ".connection";
    private static final String[] HELPERS = {INTERNAL + ".local", INTERNAL + ".support"};

    /** The packages below {@code internal}, from top to bottom as in ARCHITECTURE.md. */
    private static final List<Set<String>> LAYERS = List.of(
            Set.of(""),
            Set.of(".queue"),
            Set.of(".kv"),
            Set.of(".watch", ".lease", ".access", ".backup"),
            Set.of(".connection"),
            Set.of(".connection.session", ".connection.watch"),
            Set.of(".connection.retry"),
            Set.of(".connection.routing"),
            Set.of(".connection.transport"),
            Set.of(".connection.threads"),
            Set.of(".codec"),
            Set.of(".cluster"),
            Set.of(".local"),
            Set.of(".support", ".defaults"));

    private static final Pattern UNSIMULATED =
            Pattern.compile("System\\.(nanoTime|currentTimeMillis)|ElapsedTime|ThreadLocalRandom|SplittableRandom"
                    + "|\\.(schedule(At\\w+|With\\w+)?|sleep|parkNanos"
                    + "|orTimeout|completeOnTimeout|delayedExecutor)\\(");

    @ArchTest
    static final ArchRule only_the_classes_that_handle_messages_or_backup_files_use_protobuf = noClasses()
            .that()
            .resideOutsideOfPackages(
                    CONNECTION + "..",
                    INTERNAL + ".codec",
                    INTERNAL + ".cluster",
                    INTERNAL + ".backup",
                    INTERNAL + ".access")
            .and()
            .doNotBelongToAnyOf(BackupReading.class)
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
            .dependOnClassesThat(resideInAPackage(INTERNAL + "..")
                    .and(DescribedPredicate.not(JavaClass.Predicates.type(TransactionThread.class))));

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
    static final ArchRule internal_packages_depend_only_on_lower_layers =
            classes().that().resideInAPackage(INTERNAL + "..").should(dependDownwards());

    @ArchTest
    static final ArchRule apart_from_the_builder_public_packages_use_only_helpers_without_a_connection = noClasses()
            .that()
            .resideOutsideOfPackage(INTERNAL + "..")
            .and()
            .doNotBelongToAnyOf(KvClientBuilder.class)
            .should()
            .dependOnClassesThat(
                    resideInAPackage(INTERNAL + "..").and(DescribedPredicate.not(resideInAnyPackage(HELPERS))));

    @ArchTest
    static final ArchRule internal_packages_use_neither_the_builder_nor_what_is_built_on_the_api = noClasses()
            .that()
            .resideInAPackage(INTERNAL + "..")
            .should()
            .dependOnClassesThat(resideInAnyPackage("..client.recipes", "..client.cache", "..client.link")
                    .or(JavaClass.Predicates.type(KvClientBuilder.class)));

    /** {@link Transaction#peeking} has to return an implementation of its own interface. */
    @ArchTest
    static final ArchRule helpers_do_not_depend_on_the_public_types_that_use_them = classes()
            .that()
            .resideOutsideOfPackage(INTERNAL + "..")
            .should(notBeUsedByTheirHelpersExcept(PeekingTransaction.class));

    @ArchTest
    static final ArchRule public_signatures_use_only_jdk_and_api_types = classes()
            .that()
            .resideInAnyPackage("io.ratiskv.client", "io.ratiskv.client.cache")
            .and()
            .arePublic()
            .should(showOnlyOwnTypes());

    @ArchTest
    static final ArchRule recipes_use_only_the_public_api_and_a_few_helpers = classes()
            .that()
            .resideInAPackage("io.ratiskv.client.recipes")
            .should()
            .onlyDependOnClassesThat(resideInAnyPackage("io.ratiskv.client.recipes", "java..", "org.jspecify..")
                    .or(JavaClass.Predicates.belongToAnyOf(
                            RecipeSupport.class,
                            KnownGrants.class,
                            SharedValues.class,
                            Locks.class,
                            Refusals.class,
                            TransactionThread.class))
                    .or(resideInAPackage("io.ratiskv.client").and(modifier(JavaModifier.PUBLIC))));

    @ArchTest
    static final ArchRule links_use_only_the_public_api_and_the_shared_utilities = classes()
            .that()
            .resideInAPackage("io.ratiskv.client.link")
            .should()
            .onlyDependOnClassesThat(resideInAnyPackage(
                            "io.ratiskv.client.link",
                            "io.ratiskv.protocol.retry",
                            "io.ratiskv.protocol.platform",
                            "java..",
                            "org.jspecify..")
                    .or(resideInAPackage("io.ratiskv.client").and(modifier(JavaModifier.PUBLIC))));

    /** The record that implements a sealed interface has to be in its package. */
    @ArchTest
    static final ArchRule the_api_package_holds_no_implementation_classes = classes()
            .that()
            .resideInAPackage("io.ratiskv.client")
            .and()
            .areTopLevelClasses()
            .and()
            .doNotHaveSimpleName("package-info")
            .and()
            .doNotBelongToAnyOf(
                    KeyRangeValue.class, RangeValue.class, DeleteValue.class, TxnValue.class, WatchValue.class)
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
            .that(resideInAnyPackage(CONNECTION + "..", INTERNAL + ".codec", INTERNAL + ".lease")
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

    private static ArchCondition<JavaClass> dependDownwards() {
        return new ArchCondition<>("depend only on their own package and lower layers") {
            @Override
            public void check(JavaClass item, ConditionEvents events) {
                int own = layer(item.getPackageName());
                for (Dependency dependency : item.getDirectDependenciesFromSelf()) {
                    String target = dependency.getTargetClass().getPackageName();
                    if (target.startsWith(INTERNAL) && !target.equals(item.getPackageName()) && layer(target) <= own) {
                        events.add(SimpleConditionEvent.violated(dependency, dependency.getDescription()));
                    }
                }
            }
        };
    }

    private static int layer(String name) {
        return IntStream.range(0, LAYERS.size())
                .filter(i -> LAYERS.get(i).contains(name.substring(INTERNAL.length())))
                .findFirst()
                .orElseThrow(() -> new AssertionError("add " + name + " to LAYERS and to ARCHITECTURE.md"));
    }

    private static ArchCondition<JavaClass> notBeUsedByTheirHelpersExcept(Class<?> exception) {
        return new ArchCondition<>("not be used by the helpers that they use, directly or through other helpers") {
            @Override
            public void check(JavaClass item, ConditionEvents events) {
                Set<JavaClass> helpers = new HashSet<>();
                Deque<Dependency> pending = new ArrayDeque<>(item.getDirectDependenciesFromSelf());
                while (!pending.isEmpty()) {
                    Dependency dependency = pending.remove();
                    JavaClass target = dependency.getTargetClass();
                    if (helpers.contains(dependency.getOriginClass())
                            && outermost(target).equals(outermost(item))) {
                        events.add(SimpleConditionEvent.violated(dependency, dependency.getDescription()));
                    } else if (resideInAnyPackage(HELPERS).test(target)
                            && !target.isEquivalentTo(exception)
                            && helpers.add(target)) {
                        pending.addAll(target.getDirectDependenciesFromSelf());
                    }
                }
            }
        };
    }

    private static JavaClass outermost(JavaClass type) {
        return type.getEnclosingClass().map(ArchitectureTest::outermost).orElse(type);
    }
}
