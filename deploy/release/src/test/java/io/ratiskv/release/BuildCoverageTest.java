package io.ratiskv.release;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that the build compiles every source file and that a command runs every test. */
class BuildCoverageTest {
    private static final Path CHECKOUT = Path.of("..", "..").toAbsolutePath().normalize();

    private static List<Path> sources;
    private static TestSelection tests;

    @BeforeAll
    static void read_the_checkout() throws IOException {
        sources = JavaSources.in(CHECKOUT);
        tests = new TestSelection(
                sources.stream().filter(BuildCoverageTest::isTest).toList());
    }

    /** Git and the scripts take every directory of that name for the output of Maven. */
    @Test
    void no_package_is_named_target() {
        assertThat(sources)
                .noneMatch(source -> CHECKOUT.relativize(source).toString().contains("/target/"));
    }

    @Test
    void a_command_selects_every_test() {
        assertThat(tests.problems()).isEmpty();
    }

    @Test
    void a_module_compiles_every_source_file() throws IOException {
        List<Path> roots = new ArrayList<>();
        for (String name : matches(Files.readString(CHECKOUT.resolve("pom.xml")), "<module>(.+?)</module>")) {
            Path module = CHECKOUT.resolve(name);
            roots.add(module.resolve("src/main/java"));
            roots.add(module.resolve("src/test/java"));
            String pom = Files.readString(module.resolve("pom.xml"));
            for (String root : matches(pom, "<root>\\$\\{project.basedir}/(.+?)<")) {
                roots.add(module.resolve(root).normalize());
            }
        }
        assertThat(sources).hasSizeGreaterThan(1000);
        assertThat(sources.stream().filter(source -> roots.stream().noneMatch(source::startsWith)))
                .as("sources that no module compiles; add them to kv-client/examples/pom.xml or to a new module")
                .isEmpty();
    }

    @Test
    void nullaway_checks_every_source_file_that_is_not_a_test() throws IOException {
        List<Path> unmarked = new ArrayList<>();
        for (Path source : sources) {
            if (!isTest(source) && !isNullMarked(source.resolveSibling("package-info.java")) && !isNullMarked(source)) {
                unmarked.add(source);
            }
        }
        assertThat(unmarked).as("sources without @NullMarked").isEmpty();
    }

    @Test
    void the_tests_listed_for_the_promises_run_in_ci() throws IOException {
        String page = Files.readString(CHECKOUT.resolve("CONTRIBUTING.md"));
        String table = matches(page, "(?s)\\| promise \\|(.+?)\n\n").get(0);

        assertThat(matches(table, "`(\\w+IT)`")).isNotEmpty().allMatch(tests::runsInCi);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            class SagaProperties { @Property void holds() {} }                   | must end with Test or IT
            class Both extends BaseTest {} class BaseTest { @Test void a() {} }  | must end with Test or IT
            class Each { @OnAll void a() {} } @ParameterizedTest @interface OnAll {} | must end with Test or IT
            abstract class Contract { @Test void holds() {} }                    | no class extends Contract
            class ATest { class Inner { @Test void holds() {} } }                | must be an inner class
            class ATest { @Nested static class Inner { @Test void holds() {} } } | must be an inner class
            class ATest { @Test private void holds() {} }                        | neither private nor static
            @Disabled class ATest { @Test void holds() {} }                      | is disabled
            class ATest { @Tag("slow") @Test void holds() {} }                   | the tag slow
            @Tag("smoke") class ATest { @Test void holds() {} }                  | the tag smoke
            class ATest { @Test boolean holds() {} }                             | must return void
            class ATest { @TestFactory void all() {} }                           | must return its tests
            class ATest { @Nested class In { @Property void a() {} } }           | In needs @Group
            class ATest { @Group class In { @Test void a() {} } }                | In needs @Nested
            class ATest { @Group class A { @Nested class B { @Test void a() {} } } } | A needs @Nested
            class ATest { @Disabled("later") @Test void holds() {} }             | is disabled
            class ATest { @EnabledIfSystemProperty(named = "a") @Test void a() {} } | is disabled
            @DisabledOnOs(OS.LINUX) class ATest { @Test void holds() {} }        | is disabled
            @EnabledOnOs(OS.AIX) class ATest { @Test void holds() {} }           | is disabled
            @Tag(value = "slow") class AnIT { @Test void holds() {} }            | the tag slow
            @Tags({@Tag("slow")}) class AnIT { @Test void holds() {} }           | the tag slow
            """)
    void a_test_that_would_be_lost_is_reported(String source, String problem, @TempDir Path directory)
            throws IOException {
        Path file = Files.writeString(directory.resolve("Example.java"), source);

        assertThat(new TestSelection(List.of(file)).problems())
                .singleElement()
                .asString()
                .contains(problem);
    }

    private static boolean isTest(Path source) {
        return CHECKOUT.relativize(source).toString().contains("/src/test/");
    }

    private static boolean isNullMarked(Path source) throws IOException {
        return Files.exists(source) && Files.readString(source).contains("\n@NullMarked");
    }

    private static List<String> matches(String text, String regex) {
        return Pattern.compile(regex)
                .matcher(text)
                .results()
                .map(match -> match.group(1))
                .toList();
    }
}
