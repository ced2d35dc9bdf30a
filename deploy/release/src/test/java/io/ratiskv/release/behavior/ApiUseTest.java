package io.ratiskv.release.behavior;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ApiUseTest {
    @TempDir
    static Path product;

    @TempDir
    Path tests;

    @BeforeAll
    static void compile_a_product() throws IOException {
        for (Path source : List.of(
                write(product, "client", "Api", "{ public static void open() {} static void hidden() {} }"),
                write(product, "client.internal", "Wire", "{}"),
                write(product, "server", "Member", "{}"))) {
            assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, "-proc:none", source.toString()))
                    .isZero();
            Files.delete(source);
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            { { Api.open(); } }                     | {}                                 |
            { Helper h; Api a; }                    | { io.ratiskv.server.Member m; }    |
            { Helper h; }                           | { io.ratiskv.server.Member m; }    | uses neither the API nor kvctl
            { { Api.hidden(); } }                   | {}                                 | uses io.ratiskv.client.Api.hidden
            { io.ratiskv.client.internal.Wire w; }  | {}                                 | uses io.ratiskv.client.internal.Wire
            { io.ratiskv.server.Member m; }         | {}                                 | uses io.ratiskv.server.Member
            extends Helper {}                       | { io.ratiskv.server.Member m; }    | Helper.java uses io.ratiskv.server
            { Helper h; }                           | { Runnable r = Api::hidden; }      | Helper.java uses io.ratiskv.client
            { io.ratiskv.server.Removed r; }        | {}                                 | uses what is not API
            """)
    void a_test_is_selected_if_it_uses_only_the_api(String body, String helper, String obstacle) throws IOException {
        write(tests, "client", "Helper", helper);
        Path test = write(tests, "client", "SomeIT", body);

        if (obstacle == null) {
            assertThat(analyze(test).obstacle(List.of(test))).isEmpty();
        } else {
            assertThat(analyze(test).obstacle(List.of(test))).get().asString().startsWith(obstacle);
        }
    }

    @Test
    void a_use_of_the_api_that_no_longer_compiles_is_an_error_and_not_a_reason_to_leave_the_test_out()
            throws IOException {
        Path test = write(tests, "client", "SomeIT", "{ int result = Api.open(); }");

        ApiUse use = analyze(test);

        assertThat(use.obstacle(List.of(test))).isEmpty();
        assertThat(use.error(test)).get().asString().contains("incompatible types");
    }

    @Test
    void a_helper_that_no_longer_compiles_is_an_error_and_not_a_reason_to_leave_the_test_out() throws IOException {
        write(tests, "client", "Helper", "{ io.ratiskv.server.Removed r; }");
        Path test = write(tests, "client", "SomeIT", "{ Helper h; Api a; }");

        ApiUse use = analyze(test);

        assertThat(use.obstacle(List.of(test))).isEmpty();
        assertThat(use.error(test)).get().asString().contains("Helper.java", "Removed");
    }

    private ApiUse analyze(Path test) throws IOException {
        return new ApiUse(
                List.of(test),
                List.of("-proc:none", "-classpath", product.toString(), "-sourcepath", tests.toString()),
                false);
    }

    private static Path write(Path root, String subpackage, String name, String body) throws IOException {
        Path directory = Files.createDirectories(root.resolve("io/ratiskv/" + subpackage.replace('.', '/')));
        return Files.writeString(
                directory.resolve(name + ".java"),
                "package io.ratiskv." + subpackage + "; public class " + name + " " + body);
    }
}
