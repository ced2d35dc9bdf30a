package io.ratiskv.server;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.assignableTo;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.fields;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaCall;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaCodeUnit;
import com.tngtech.archunit.core.domain.JavaFieldAccess;
import com.tngtech.archunit.core.domain.JavaMethod;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import io.ratiskv.protocol.platform.Threads;
import io.ratiskv.protocol.settings.Setting;
import io.ratiskv.server.config.ServerConfig;
import io.ratiskv.testing.WithoutTests;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** Which package may depend on which, and what the replicated ones may never use. */
@ArchTag("extended")
@AnalyzeClasses(packages = PackageDependenciesTest.ROOT, importOptions = WithoutTests.class)
class PackageDependenciesTest {
    static final String ROOT = "io.ratiskv.server";

    /**
     * The packages and on which ones each may depend, downwards only. The composition root, {@code io.ratiskv.server}
     * itself, depends on them all; none depends on it.
     */
    private static final Map<String, Set<String>> MAY_USE = Map.ofEntries(
            entry(
                    "monitoring",
                    Set.of(
                            "access",
                            "apply",
                            "backup",
                            "compaction",
                            "compare",
                            "config",
                            "consensus",
                            "http",
                            "live",
                            "membership",
                            "metrics",
                            "propose",
                            "queue",
                            "quota",
                            "raft",
                            "raft.disk",
                            "read",
                            "runtime",
                            "space",
                            "storage",
                            "tls",
                            "trace",
                            "transport",
                            "transport.tls",
                            "watch")),
            entry(
                    "metrics",
                    Set.of(
                            "access",
                            "apply",
                            "audit",
                            "backup",
                            "compaction",
                            "compare",
                            "config",
                            "consensus",
                            "http",
                            "jwt",
                            "live",
                            "membership",
                            "propose",
                            "queue",
                            "quota",
                            "raft",
                            "raft.disk",
                            "read",
                            "space",
                            "storage",
                            "tls",
                            "transport",
                            "watch")),
            entry(
                    "live",
                    Set.of(
                            "access",
                            "apply",
                            "backup",
                            "command",
                            "compaction",
                            "compare",
                            "consensus",
                            "deliver",
                            "membership",
                            "mvcc",
                            "queue",
                            "quota",
                            "raft",
                            "raft.disk",
                            "read",
                            "runtime",
                            "space",
                            "storage",
                            "transport",
                            "watch")),
            entry(
                    "compaction",
                    Set.of(
                            "access",
                            "apply",
                            "command",
                            "config",
                            "consensus",
                            "mvcc",
                            "propose",
                            "raft",
                            "runtime",
                            "space",
                            "storage")),
            entry("compare", Set.of("apply", "command", "config", "consensus", "storage")),
            entry(
                    "startup",
                    Set.of("apply", "command", "config", "consensus", "membership", "raft", "raft.disk", "runtime")),
            entry("failover", Set.of("command", "consensus", "peer", "propose", "runtime", "tls")),
            entry(
                    "peer",
                    Set.of(
                            "command",
                            "config",
                            "consensus",
                            "membership",
                            "read",
                            "runtime",
                            "tls",
                            "transport",
                            "transport.tls")),
            entry("http", Set.of("access", "config", "membership", "runtime", "transport.auth", "transport.tls")),
            entry(
                    "transport",
                    Set.of(
                            "config",
                            "access",
                            "audit",
                            "backup",
                            "command",
                            "consensus",
                            "deliver",
                            "membership",
                            "mvcc",
                            "propose",
                            "read",
                            "runtime",
                            "jwt",
                            "transport.auth",
                            "transport.tls",
                            "reservation",
                            "watch")),
            entry(
                    "transport.auth",
                    Set.of("access", "audit", "command", "consensus", "jwt", "propose", "tls", "transport.tls")),
            entry("transport.tls", Set.of("access", "runtime", "tls")),
            entry("audit", Set.of("config", "access", "jwt", "runtime")),
            entry("jwt", Set.of("access", "config", "runtime")),
            entry(
                    "restore",
                    Set.of(
                            "raft",
                            "raft.disk",
                            "apply",
                            "command",
                            "consensus",
                            "config",
                            "mvcc",
                            "runtime",
                            "storage")),
            entry(
                    "raft",
                    Set.of(
                            "raft.direct",
                            "raft.disk",
                            "raft.workaround",
                            "apply",
                            "config",
                            "consensus",
                            "runtime",
                            "membership",
                            "storage",
                            "tls",
                            "command")),
            entry("raft.direct", Set.of("runtime")),
            entry("raft.workaround", Set.of("raft.disk", "consensus", "runtime")),
            entry("raft.disk", Set.of("consensus", "runtime", "apply", "storage")),
            entry("membership", Set.of("propose", "read", "consensus", "command")),
            entry("backup", Set.of("consensus")),
            entry("propose", Set.of("config", "consensus", "runtime", "command", "work")),
            entry("read", Set.of("config", "access", "consensus", "runtime", "mvcc", "command")),
            entry("watch", Set.of("config", "access", "consensus", "runtime", "mvcc", "command")),
            entry("quota", Set.of("access", "consensus", "command")),
            entry("space", Set.of("access", "consensus", "command", "mvcc", "storage")),
            entry("consensus", Set.of("command")),
            entry("access", Set.of("command", "mvcc", "storage")),
            entry("tls", Set.of()),
            entry("runtime", Set.of()),
            entry("apply", Set.of("config", "access", "command", "mvcc", "lease", "queue", "storage", "work")),
            entry("deliver", Set.of("consensus", "read", "runtime")),
            entry("reservation", Set.of("mvcc")),
            entry("queue", Set.of("storage", "work")),
            entry("lease", Set.of("access", "mvcc", "storage")),
            entry("command", Set.of("config", "mvcc")),
            entry("mvcc", Set.of("storage", "work")),
            entry("work", Set.of()),
            entry("storage", Set.of("runtime")),
            entry("trace", Set.of()),
            entry("config", Set.of()));

    /** The replicated state machine, whose results must be the same on every member and in every version. */
    private static final String[] REPLICATED = {
        below("access"), below("apply"), below("mvcc"), below("lease"), below("queue"), below("command"), below("work")
    };

    @ArchTest
    static void packages_use_only_those_below_them(JavaClasses classes) {
        Set<String> broken = new TreeSet<>();
        for (JavaClass from : classes) {
            String name = nameOf(from);
            from.getDirectDependenciesFromSelf().stream()
                    .filter(d -> d.getTargetClass().getPackageName().startsWith(ROOT))
                    .filter(d -> !name.isEmpty() && !mayUse(name, nameOf(d.getTargetClass())))
                    .forEach(d -> broken.add(name + " must not use " + described(nameOf(d.getTargetClass())) + ": "
                            + d.getDescription()));
        }
        assertThat(broken).as("dependencies that are not allowed").isEmpty();
    }

    private static boolean mayUse(String name, String other) {
        return name.equals(other) || MAY_USE.getOrDefault(name, Set.of()).contains(other);
    }

    @ArchTest
    static void every_package_has_a_dependency_rule_and_is_null_marked(JavaClasses classes) {
        Map<String, JavaClass> packages = new TreeMap<>();
        classes.forEach(type -> packages.putIfAbsent(nameOf(type), type));
        packages.remove("");
        assertThat(packages.keySet())
                .as("a new package needs its line in MAY_USE, which is a design change")
                .isSubsetOf(MAY_USE.keySet());
        assertThat(packages.values())
                .allSatisfy(type -> assertThat(type.getPackage().isAnnotatedWith(NullMarked.class))
                        .as("%s has a package-info with its note and @NullMarked", type.getPackageName())
                        .isTrue());
    }

    @ArchTest
    static final ArchRule packages_form_no_cycle =
            slices().matching(ROOT + ".(*)..").should().beFreeOfCycles();

    @ArchTest
    static final ArchRule ratis_is_used_only_in_raft = usedOnlyIn("raft", "org.apache.ratis..");

    @ArchTest
    static final ArchRule rocksdb_is_used_only_in_storage = usedOnlyIn("storage", "org.rocksdb..");

    @ArchTest
    static final ArchRule nimbus_is_used_only_in_jwt = usedOnlyIn("jwt", "com.nimbusds..");

    @ArchTest
    static final ArchRule micrometer_is_used_only_in_metrics = usedOnlyIn("metrics", "io.micrometer..");

    @ArchTest
    static final ArchRule prometheus_is_used_only_in_metrics = usedOnlyIn("metrics", "io.prometheus..");

    @ArchTest
    static final ArchRule netty_is_used_only_in_the_packages_with_sockets = noClasses()
            .that()
            .resideOutsideOfPackages(below("transport"), below("peer"), below("http"))
            .should()
            .dependOnClassesThat()
            .resideInAPackage("io.netty..");

    @ArchTest
    static final ArchRule mvcc_lease_and_storage_do_not_depend_on_protobuf_or_commands = noClasses()
            .that()
            .resideInAnyPackage(below("mvcc"), below("lease"), below("storage"))
            .should()
            .dependOnClassesThat(resideInAnyPackage("com.google.protobuf..", "io.ratiskv.protocol..", below("command"))
                    .and(resideOutsideOfPackage("io.ratiskv.protocol.platform")))
            .because("versions and rows are records and bytes: messages are turned into them by command");

    @ArchTest
    static final ArchRule configuration_takes_only_numbers_from_the_protocol = noClasses()
            .that()
            .resideInAPackage(below("config"))
            .should()
            .dependOnClassesThat(resideInAPackage("com.google.protobuf.."));

    @ArchTest
    static final ArchRule replicated_packages_use_no_clock_and_no_randomness = noClasses()
            .that()
            .resideInAnyPackage(REPLICATED)
            .should()
            .callMethodWhere(calls(
                    "a clock or chance",
                    Set.of(
                            "java.lang.System.currentTimeMillis",
                            "java.lang.System.nanoTime",
                            "java.lang.Math.random",
                            "java.util.UUID.randomUUID",
                            "java.time.Instant.now",
                            "java.time.Clock.systemUTC")))
            .orShould()
            .dependOnClassesThat(resideInAnyPackage("java.time..")
                    .and(DescribedPredicate.not(assignableTo(java.time.Duration.class))))
            .orShould()
            .dependOnClassesThat(assignableTo(java.util.random.RandomGenerator.class))
            .because("every member must come to the same state: time and chance travel in the log");

    @ArchTest
    static final ArchRule replicated_packages_read_settings_only_for_their_limits = noClasses()
            .that()
            .resideInAnyPackage(REPLICATED)
            .and()
            .haveNameNotMatching(".*\\.(State|Command)Limits")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(below("config"), "io.ratiskv.protocol.settings")
            .because("members with different settings must reach the same state");

    @ArchTest
    static final ArchRule replicated_packages_start_no_threads = noClasses()
            .that()
            .resideInAnyPackage(REPLICATED)
            .should()
            .dependOnClassesThat(assignableTo(Thread.class)
                    .or(assignableTo(Threads.class))
                    .or(assignableTo(Executor.class))
                    .or(assignableTo(java.util.concurrent.CompletionStage.class)))
            .because("the apply thread is the only writer and hands nothing on");

    /** Their iteration order is an accident; sorted and linked ones are fine. */
    @ArchTest
    static final ArchRule replicated_packages_create_no_unordered_hash_collections = noClasses()
            .that()
            .resideInAnyPackage(REPLICATED)
            .and()
            // Only asked for single keys; what it hands on goes in the order of writing, and is sorted.
            .haveNameNotMatching(".*NewestStates.Shard")
            .should()
            .callConstructorWhere(onExactly(
                    java.util.HashMap.class,
                    java.util.HashSet.class,
                    java.util.IdentityHashMap.class,
                    java.util.WeakHashMap.class,
                    java.util.concurrent.ConcurrentHashMap.class))
            .because("what is replicated must not depend on the order of a hash map: use TreeMap or LinkedHashMap");

    @ArchTest
    static final ArchRule only_config_and_main_read_the_environment = noClasses()
            .that()
            .resideOutsideOfPackage(below("config"))
            .and()
            .doNotHaveSimpleName("KvServerMain")
            .should()
            .callMethodWhere(calls(
                    "the environment",
                    Set.of(
                            "java.lang.System.getenv",
                            "java.lang.System.getProperty",
                            "java.lang.System.getProperties",
                            "java.lang.Boolean.getBoolean",
                            "java.lang.Integer.getInteger",
                            "java.lang.Long.getLong")));

    @ArchTest
    static final ArchRule static_fields_are_final_and_not_atomics_concurrent_maps_or_thread_locals = fields().that()
            .areStatic()
            .and()
            .areDeclaredInClassesThat(handWritten())
            .should()
            .beFinal()
            .andShould()
            .notHaveRawType(assignableTo(AtomicBoolean.class)
                    .or(assignableTo(AtomicInteger.class))
                    .or(assignableTo(AtomicLong.class))
                    .or(assignableTo(AtomicReference.class))
                    .or(assignableTo(java.util.concurrent.atomic.LongAdder.class))
                    .or(assignableTo(java.util.concurrent.ConcurrentMap.class))
                    .or(assignableTo(ThreadLocal.class)));

    @ArchTest
    static final ArchRule static_arrays_stay_in_their_package = fields().that()
            .areStatic()
            .and()
            .arePublic()
            .and()
            .areDeclaredInClassesThat(handWritten())
            .should()
            .notHaveRawType(DescribedPredicate.describe("array", JavaClass::isArray));

    @ArchTest
    static final ArchRule only_main_classes_use_stdout_and_stderr = noClasses()
            .that()
            .doNotHaveSimpleName("KvServerMain")
            .and()
            .doNotHaveSimpleName("RestoreMain")
            .should()
            .accessField(System.class, "out")
            .orShould()
            .accessField(System.class, "err")
            .because("a member reports through its log; what restores is no member, and reports to who started it");

    /** An executor drops a periodic task silently after it has thrown once. */
    @ArchTest
    static final ArchRule periodic_tasks_are_not_scheduled_directly_on_an_executor = noClasses()
            .that()
            .doNotHaveSimpleName("PeriodicTask")
            .and()
            // They catch everything themselves.
            .doNotHaveSimpleName("DivisionWatchdog")
            .and()
            .doNotHaveSimpleName("SnapshotTaker")
            .should()
            .callMethodWhere(DescribedPredicate.describe(
                    "for a periodic task",
                    call -> call.getTargetOwner().isAssignableTo(ScheduledExecutorService.class)
                            && Set.of("scheduleWithFixedDelay", "scheduleAtFixedRate")
                                    .contains(call.getTarget().getName())))
            .because("PeriodicTask.every has them go on");

    private static ArchRule usedOnlyIn(String name, String library) {
        return noClasses()
                .that()
                .resideOutsideOfPackage(below(name))
                .should()
                .dependOnClassesThat()
                .resideInAPackage(library)
                .because(library + " is used in " + name + " alone");
    }

    private static DescribedPredicate<JavaCall<?>> calls(String what, Set<String> methods) {
        return DescribedPredicate.describe(
                what,
                call -> methods.contains(
                        call.getTargetOwner().getName() + "." + call.getTarget().getName()));
    }

    private static DescribedPredicate<JavaCall<?>> onExactly(Class<?>... types) {
        Set<String> names =
                new TreeSet<>(List.of(types).stream().map(Class::getName).toList());
        return DescribedPredicate.describe(
                "on " + names, call -> names.contains(call.getTargetOwner().getName()));
    }

    private static DescribedPredicate<JavaClass> handWritten() {
        return DescribedPredicate.not(assignableTo(com.google.protobuf.Message.class)
                .or(assignableTo(com.google.protobuf.MessageOrBuilder.class))
                .or(assignableTo(com.google.protobuf.Descriptors.FileDescriptor.class))
                .or(assignableTo(com.google.protobuf.GeneratedFile.class)));
    }

    /** The package's name below the root; empty for the composition root. */
    private static String nameOf(JavaClass type) {
        String name = type.getPackageName();
        return name.length() <= ROOT.length() ? "" : name.substring(ROOT.length() + 1);
    }

    private static String described(String name) {
        return name.isEmpty() ? "the composition root" : name;
    }

    private static String below(String name) {
        return ROOT + "." + name + "..";
    }

    @ArchTest
    static void every_setting_is_read_by_production_code(JavaClasses classes) {
        List<String> idle = new ArrayList<>();
        for (RecordComponent group : ServerConfig.class.getRecordComponents()) {
            if (!group.getType().isRecord() || !group.getType().getPackageName().startsWith(ROOT)) {
                continue;
            }
            JavaClass record = classes.get(group.getType());
            Arrays.stream(group.getType().getRecordComponents())
                    .map(value -> record.getMethod(value.getName()))
                    .filter(PackageDependenciesTest::isUnread)
                    .forEach(accessor -> idle.add(accessor.getFullName()));
        }
        classes.stream()
                .flatMap(type -> type.getFields().stream())
                .filter(field -> field.getRawType().isEquivalentTo(Setting.class))
                .filter(field -> field.getAccessesToSelf().stream()
                        .map(JavaFieldAccess::getOrigin)
                        .noneMatch(PackageDependenciesTest::appliesSettings))
                .forEach(field -> idle.add(field.getFullName()));
        assertThat(idle)
                .as("settings that nobody reads: use them or do not offer them")
                .isEmpty();
    }

    /** Excludes the code that only lists or validates settings. */
    private static boolean appliesSettings(JavaCodeUnit code) {
        return !nameOf(code.getOwner()).equals("config")
                || Set.of("from", "maxMessages", "plan").contains(code.getName());
    }

    /** Neither for the value itself nor for what its record makes of it. */
    private static boolean isUnread(JavaMethod accessor) {
        Set<JavaCodeUnit> readers = accessor.getOwner().getField(accessor.getName()).getAccessesToSelf().stream()
                .map(JavaFieldAccess::getOrigin)
                .collect(Collectors.toSet());
        return accessor.getOwner().getMethods().stream()
                .filter(readers::contains)
                .flatMap(method -> method.getAccessesToSelf().stream())
                .allMatch(access -> access.getOriginOwner().getPackageName().equals(ROOT + ".config"));
    }
}
