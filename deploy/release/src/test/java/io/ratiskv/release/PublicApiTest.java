package io.ratiskv.release;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.domain.properties.HasModifiers;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks each library's jar against the table of API packages in the manual. */
@Tag("extended")
class PublicApiTest {
    private static final Pattern ROW = Pattern.compile("(?m)^\\| `([a-z-]+)` \\| (`io\\.ratiskv\\..*)` \\|$");

    record Library(String name, List<String> packages) {}

    static Stream<Library> libraries() throws IOException {
        return ROW.matcher(Files.readString(Path.of("../../docs/reference/compatibility.md")))
                .results()
                .map(row -> new Library(
                        row.group(1), List.of(row.group(2).replace("`", "").split(", "))));
    }

    @ParameterizedTest
    @MethodSource("libraries")
    void a_library_publishes_only_the_listed_packages_and_exposes_no_internal_type(Library library) {
        Pattern published = Pattern.compile(".*/" + library.name() + "-[0-9][^/]*\\.jar!/(?!.*/internal/).*");
        List<JavaClass> api = new ClassFileImporter()
                .withImportOption(location -> location.matches(published)).importPackages("io.ratiskv").stream()
                        .filter(PublicApiTest::isVisible)
                        .toList();

        assertThat(api).map(JavaClass::getPackageName).hasSameElementsAs(library.packages());
        assertThat(api.stream()
                        .flatMap(type -> namedBy(type)
                                .filter(PublicApiTest::isInternal)
                                .map(named -> type.getName() + " exposes " + named.getName())))
                .isEmpty();
    }

    private static Stream<JavaClass> namedBy(JavaClass type) {
        return type.getAllMembers().stream()
                .filter(member -> isOurs(member.getOwner()) && hasVisibleModifier(member))
                .filter(member ->
                        member.getOwner().equals(type) || !member.getName().equals("<init>"))
                .filter(member -> !member.getModifiers().contains(JavaModifier.SYNTHETIC))
                .flatMap(member -> member.getAllInvolvedRawTypes().stream())
                .map(JavaClass::getBaseComponentType);
    }

    /** The jars relocate the libraries that they contain below a package named {@code internal}. */
    private static boolean isInternal(JavaClass type) {
        return isOurs(type) && (type.getName().contains(".internal.") || !isVisible(type));
    }

    private static boolean isOurs(JavaClass type) {
        return type.getName().startsWith("io.ratiskv.");
    }

    private static boolean isVisible(JavaClass type) {
        return hasVisibleModifier(type)
                && type.getEnclosingClass().map(PublicApiTest::isVisible).orElse(true);
    }

    private static boolean hasVisibleModifier(HasModifiers element) {
        return element.getModifiers().contains(JavaModifier.PUBLIC)
                || element.getModifiers().contains(JavaModifier.PROTECTED);
    }
}
