package io.ratiskv.cli;

import static com.tngtech.archunit.base.DescribedPredicate.alwaysTrue;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import io.ratiskv.testing.WithoutTests;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks the allowed dependencies between the packages of this module. */
@Tag("extended")
final class PackageDependenciesTest {
    private static final JavaClasses CLASSES =
            new ClassFileImporter().withImportOption(new WithoutTests()).importPackages("io.ratiskv.cli");

    @Test
    void the_server_is_started_as_a_process_and_never_imported() {
        noClasses()
                .should()
                .dependOnClassesThat()
                .resideInAPackage("io.ratiskv.server..")
                .check(CLASSES);
    }

    @Test
    void the_cli_uses_only_the_public_api_of_the_client() {
        noClasses()
                .should()
                .dependOnClassesThat(resideInAnyPackage(
                        "io.ratiskv.protocol",
                        "io.ratiskv.protocol.backup..",
                        "io.ratiskv.client.internal..",
                        "com.google.protobuf..",
                        "org.apache.ratis..",
                        "org.rocksdb.."))
                .check(CLASSES);
    }

    @Test
    void only_the_console_depends_on_netty() {
        noClasses()
                .that()
                .resideOutsideOfPackage("io.ratiskv.cli.console..")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("io.netty..")
                .check(CLASSES);
    }

    @Test
    void only_the_s3_classes_depend_on_the_aws_sdk() {
        noClasses()
                .that()
                .haveNameNotMatching("io\\.ratiskv\\.cli\\.archive\\.S3.*")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("software.amazon..")
                .check(CLASSES);
    }

    @Test
    void only_the_cert_package_depends_on_bouncy_castle() {
        noClasses()
                .that()
                .resideOutsideOfPackage("io.ratiskv.cli.cert..")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("org.bouncycastle..")
                .check(CLASSES);
    }

    @Test
    void packages_without_commands_do_not_depend_on_picocli() {
        noClasses()
                .that()
                .resideInAnyPackage(
                        "io.ratiskv.cli.text..",
                        "io.ratiskv.cli.txn..",
                        "io.ratiskv.cli.bulk..",
                        "io.ratiskv.cli.bench..",
                        "io.ratiskv.cli.cert..",
                        "io.ratiskv.cli.local..",
                        "io.ratiskv.cli.output..",
                        "io.ratiskv.cli.plan..")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("picocli..")
                .check(CLASSES);
    }

    @Test
    void the_plan_package_depends_only_on_the_jdk_and_the_memory_plan() {
        noClasses()
                .that()
                .resideInAPackage("io.ratiskv.cli.plan..")
                .should()
                .dependOnClassesThat()
                .resideOutsideOfPackages(
                        "io.ratiskv.cli.plan..",
                        "io.ratiskv.protocol.memory..",
                        "java.lang..",
                        "java.util..",
                        "org.jspecify..")
                .check(CLASSES);
    }

    @Test
    void the_load_generator_does_not_depend_on_the_client_or_on_store_report_and_output_packages() {
        noClasses()
                .that()
                .resideInAPackage("io.ratiskv.cli.bench.load..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(
                        "io.ratiskv.client..",
                        "io.ratiskv.cli.bench.store..",
                        "io.ratiskv.cli.bench.report..",
                        "io.ratiskv.cli.output..")
                .check(CLASSES);
    }

    @Test
    void commands_of_different_subjects_share_only_the_common_package() {
        slices().matching("io.ratiskv.cli.command.(*)..")
                .should()
                .notDependOnEachOther()
                .ignoreDependency(alwaysTrue(), resideInAPackage("io.ratiskv.cli.command.common"))
                .check(CLASSES);
    }

    @Test
    void packages_have_no_dependency_cycles() {
        slices().matching("io.ratiskv.cli.(*)..").should().beFreeOfCycles().check(CLASSES);
    }
}
