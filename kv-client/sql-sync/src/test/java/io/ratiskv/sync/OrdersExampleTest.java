package io.ratiskv.sync;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The script of the orders example runs its Java files with the class path of this module's tests. */
@Tag("extended")
class OrdersExampleTest {
    private static final Path EXAMPLE = Path.of("..", "examples", "orders");

    @TempDir
    Path directory;

    @Test
    void the_services_and_the_demo_compile() throws IOException {
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        StringWriter errors = new StringWriter();
        try (StandardJavaFileManager files = compiler.getStandardFileManager(null, null, null)) {
            boolean compiled = compiler.getTask(
                            errors,
                            files,
                            null,
                            List.of("-d", directory.toString(), "-proc:none"),
                            null,
                            files.getJavaFileObjects(
                                    EXAMPLE.resolve("OrderService.java"),
                                    EXAMPLE.resolve("BillingService.java"),
                                    EXAMPLE.resolve("Demo.java")))
                    .call();
            assertThat(compiled).as(errors.toString()).isTrue();
        }
    }
}
