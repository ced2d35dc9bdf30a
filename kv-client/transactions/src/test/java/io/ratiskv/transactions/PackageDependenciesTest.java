package io.ratiskv.transactions;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import io.ratiskv.client.internal.kv.LinearizableReads;
import io.ratiskv.client.internal.local.BodyResult;
import io.ratiskv.client.internal.local.ForwardingTransaction;
import io.ratiskv.client.internal.support.ApplicationCode;
import io.ratiskv.client.internal.support.TransactionThread;
import io.ratiskv.testing.WithoutTests;
import org.junit.jupiter.api.Test;

/** Checks the dependencies between the packages of this module. */
final class PackageDependenciesTest {
    private static final String INTERNAL = "io.ratiskv.transactions.internal";
    private static final JavaClasses CLASSES =
            new ClassFileImporter().withImportOption(new WithoutTests()).importPackages("io.ratiskv.transactions");

    @Test
    void the_database_participant_depends_on_neither_the_store_nor_the_coordinator() {
        noClasses()
                .that()
                .resideInAPackage(INTERNAL + "..")
                .and()
                .resideOutsideOfPackage(INTERNAL + ".records")
                .should()
                .dependOnClassesThat()
                .resideOutsideOfPackages(INTERNAL + "..", "java..", "javax.sql", "org.jspecify..")
                .check(CLASSES);
    }

    @Test
    void internal_packages_have_no_cycles() {
        slices().matching(INTERNAL + ".(*)").should().beFreeOfCycles().check(CLASSES);
    }

    /** The one exception is {@code IdGenerators}, which recognizes the class that asks for a connection. */
    @Test
    void the_jta_manager_does_not_depend_on_the_call_stack() {
        noClasses()
                .that()
                .haveNameMatching(".*\\.(\\w*Jta\\w*|\\w*Enlistment|Handle|Synchronizations)(\\$.*)?")
                .should()
                .dependOnClassesThat()
                .belongToAnyOf(StackWalker.class, StackTraceElement.class)
                .check(CLASSES);
    }

    @Test
    void two_phase_commit_does_not_know_sagas() {
        noClasses()
                .that()
                .resideInAnyPackage("io.ratiskv.transactions", INTERNAL + "..")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("io.ratiskv.transactions.saga..")
                .check(CLASSES);
    }

    @Test
    void the_store_is_reached_through_the_clients_public_packages_only() {
        noClasses()
                .should()
                .dependOnClassesThat(resideInAnyPackage(
                                "io.ratiskv.client.internal..",
                                "io.ratiskv.protocol..",
                                "io.netty..",
                                "org.postgresql..")
                        // These utilities are shared by all libraries, and make no requests of their own.
                        .and(not(belongToAnyOf(
                                ApplicationCode.class,
                                BodyResult.class,
                                ForwardingTransaction.class,
                                LinearizableReads.class,
                                TransactionThread.class))))
                .check(CLASSES);
    }
}
