package io.ratiskv.rabbitmq;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that the examples in the documentation compile. */
class ExamplesTest {
    private static final Path ROOT = Path.of("..", "..");

    @TempDir
    Path directory;

    @Test
    void the_service_of_the_demo_compiles_with_the_client() throws IOException {
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        StringWriter errors = new StringWriter();
        try (StandardJavaFileManager files = compiler.getStandardFileManager(null, null, null)) {
            boolean compiled = compiler.getTask(
                            errors,
                            files,
                            null,
                            List.of("-d", directory.toString(), "-proc:none"),
                            null,
                            files.getJavaFileObjects(ROOT.resolve("kv-client/examples/rabbitmq/UserService.java")))
                    .call();
            assertThat(compiled).as(errors.toString()).isTrue();
        }
    }

    @Test
    void the_example_of_the_page_is_the_one_that_compiles() throws IOException {
        String page = Files.readString(ROOT.resolve("docs/rabbitmq.md"));
        String source = Files.readString(Path.of("src/test/java/io/ratiskv/rabbitmq/RabbitGuide.java"));
        assertThat(between(page, "```java", "```")).isEqualTo(between(source, "// guide:begin", "// guide:end"));
    }

    private static String between(String text, String begin, String end) {
        int from = text.indexOf(begin) + begin.length();
        return text.substring(from, text.indexOf(end, from)).replaceAll("\\s+", "");
    }
}
