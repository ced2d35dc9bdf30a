package io.ratiskv.gateway;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import io.ratiskv.testing.WithoutTests;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("extended")
class PackageDependenciesTest {
    private static final JavaClasses GATEWAY = new ClassFileImporter()
            .withImportOption(new WithoutTests())
            .withImportOption(location -> !location.contains("/wire/"))
            .importPackages("io.ratiskv.gateway");

    @Test
    void packages_have_no_cycles() {
        slices().matching("io.ratiskv.gateway.(*)..").should().beFreeOfCycles().check(GATEWAY);
    }

    @Test
    void the_gateway_uses_only_the_public_client() {
        noClasses()
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("io.ratiskv.client.*..", "io.ratiskv.server..", "io.ratiskv.protocol")
                .check(GATEWAY);
    }
}
