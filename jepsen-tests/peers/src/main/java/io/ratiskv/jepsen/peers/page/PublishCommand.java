package io.ratiskv.jepsen.peers.page;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Writes a results file and its tables into the manual. */
@Command(
        name = "publish",
        header = "Generates the tables of the README and the manual from the results of the command page.",
        usageHelpWidth = 120)
public final class PublishCommand implements Callable<Integer> {
    @Parameters(
            arity = "0..1",
            paramLabel = "FILE",
            description = "New results, relative to jepsen-tests/peers, which replace docs/reference/performance.tsv."
                    + " Default: that file")
    private @Nullable Path file;

    /** {@code bin/peers} runs in the directory of this module. */
    @Option(names = "--checkout", hidden = true)
    private Path checkout = Path.of("../..");

    @SuppressWarnings("UnusedVariable") // read by picocli
    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Print this help.")
    private boolean help;

    @Override
    public Integer call() throws IOException {
        Path source = file == null ? checkout.resolve(Publication.RESULTS) : file;
        if (!Files.isRegularFile(source)) {
            throw new IllegalArgumentException(source.toAbsolutePath() + " is not a file");
        }
        Results results = Results.read(source);
        for (Step step : Step.all(false)) {
            if (!results.has(step)) {
                throw new IllegalArgumentException(source + " lacks " + step + "; 'bin/peers page' continues the run.");
            }
        }
        // No file changes unless all pages can be generated.
        Publication publication = new Publication(results);
        Map<Path, String> pages = new LinkedHashMap<>();
        for (Path page : Publication.PAGES) {
            pages.put(checkout.resolve(page), publication.regenerate(Files.readString(checkout.resolve(page))));
        }
        results.write(checkout.resolve(Publication.RESULTS));
        for (Map.Entry<Path, String> page : pages.entrySet()) {
            Files.writeString(page.getKey(), page.getValue());
        }
        return 0;
    }
}
