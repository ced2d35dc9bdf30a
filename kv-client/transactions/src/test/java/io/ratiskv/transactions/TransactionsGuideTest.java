package io.ratiskv.transactions;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The Java examples of the manual are copies of code that the build compiles. */
final class TransactionsGuideTest {
    private static final Path PAGES = Path.of("..", "..", "docs");
    private static final Path SOURCES = Path.of("src", "test", "java", "io", "ratiskv", "transactions");

    /** White space is ignored: page and source have different widths. */
    @ParameterizedTest
    @CsvSource({
        "../README.md, saga/ReadmeGuide.java",
        "transactions.md, TransactionsGuide.java",
        "sagas.md, saga/SagasGuide.java",
        "inbox.md, saga/InboxGuide.java",
        "choosing.md, saga/ChoosingGuide.java"
    })
    void the_examples_in_each_guide_match_the_compiled_source(String page, String source) throws IOException {
        compare(Files.readAllLines(PAGES.resolve(page)), source);
    }

    private static void compare(List<String> page, String source) throws IOException {
        List<String> compiled = between(Files.readAllLines(SOURCES.resolve(source)), "// guide:begin", "// guide:end");
        assertThat(compiled).isNotEmpty();
        // The module kv-sql-sync compiles the examples of the outbox and table sync.
        assertThat(between(page, "```java", "```"))
                .filteredOn(block -> !block.contains("outbox.") && !block.contains("sync."))
                .isEqualTo(compiled);
    }

    private static List<String> between(List<String> lines, String begin, String end) {
        List<String> blocks = new ArrayList<>();
        StringBuilder block = null;
        for (String line : lines) {
            if (line.strip().equals(begin)) {
                block = new StringBuilder();
            } else if (line.strip().equals(end) && block != null) {
                blocks.add(block.toString());
                block = null;
            } else if (block != null) {
                block.append(line.replaceAll("\\s+", ""));
            }
        }
        return blocks;
    }
}
