package io.ratiskv.jepsen.peers.page;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class PublishCommandTest {
    private static final String PAGE = "Before.\n<!-- results: machine -->\nOutdated.\n<!-- end -->\nAfter.\n";

    @TempDir
    Path checkout;

    @BeforeEach
    void writePages() throws IOException {
        for (Path page : Publication.PAGES) {
            Files.createDirectories(checkout.resolve(page).getParent());
            Files.writeString(checkout.resolve(page), PAGE);
        }
    }

    private void publish(List<Step> finished) throws IOException {
        List<Results.Value> values = finished.stream()
                .map(step -> new Results.Value(step.benchmark(), step.store(), step.round(), List.of("a"), "p50", 1))
                .toList();
        Path file = checkout.resolve("new.tsv");
        new Results("0123456789abcdef", "2 cores, $1", values).write(file);
        CommandLine.populateCommand(new PublishCommand(), "--checkout=" + checkout, file.toString())
                .call();
    }

    @Test
    void only_the_marked_parts_of_a_page_change_and_the_results_are_copied() throws IOException {
        publish(Step.all(false));

        assertThat(checkout.resolve("README.md"))
                .hasContent(PAGE.replace("Outdated.", "\nCommit `012345678`: 2 cores, $1.\n"));
        assertThat(checkout.resolve(Publication.RESULTS)).hasSameTextualContentAs(checkout.resolve("new.tsv"));
    }

    @Test
    void an_unfinished_run_is_not_published() {
        List<Step> all = Step.all(false);

        assertThatThrownBy(() -> publish(all.subList(0, all.size() - 1)))
                .hasMessageContaining("lacks " + all.getLast());
        assertThat(checkout.resolve(Publication.RESULTS)).doesNotExist();
    }

    @Test
    void no_file_changes_if_the_last_page_cannot_be_generated() throws IOException {
        Files.writeString(checkout.resolve(Publication.PAGES.getLast()), PAGE.replace("machine", "speed"));

        assertThatThrownBy(() -> publish(Step.all(false))).hasMessageContaining("'speed'");
        assertThat(checkout.resolve("README.md")).hasContent(PAGE);
        assertThat(checkout.resolve(Publication.RESULTS)).doesNotExist();
    }
}
