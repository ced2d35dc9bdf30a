package io.ratiskv.jepsen.peers.page;

import io.ratiskv.jepsen.peers.harness.Benchmark;
import io.ratiskv.jepsen.peers.harness.Machine;
import io.ratiskv.jepsen.peers.report.Table;
import io.ratiskv.jepsen.peers.store.EtcdStore;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Measures all figures of the performance page. */
@Command(
        name = "page",
        header = "Measures all figures of the performance page, in three rounds.",
        description = {
            "Runs each benchmark of the page for each store, and prints the tables with the median and the range of"
                    + " the rounds. A window is repeated if other programs or the hypervisor have disturbed it."
                    + " After an interruption, the same command continues, if the machine and the code are the same."
                    + " Needs root, etcd on the PATH, ip, nft, gcc and strace.",
            ""
        })
public final class PageCommand extends Benchmark {
    @Option(
            names = "--results",
            paramLabel = "FILE",
            description = "The results of the finished steps, relative to --directory. Delete it to begin a new run.")
    private Path name = Path.of("performance.tsv");

    @Option(
            names = "--quick",
            description = "Run one round of very small versions to check that they work. Its results are meaningless.")
    private boolean quick;

    @Spec
    private CommandSpec command;

    @Override
    protected void validate() {
        etcd();
    }

    private static EtcdStore etcd() {
        return new EtcdStore(
                EtcdStore.onPath().orElseThrow(() -> new IllegalArgumentException("etcd is not on the PATH")));
    }

    @Override
    protected List<Table> measure() throws IOException, InterruptedException {
        Path file = directory().resolve(quick ? Path.of("quick.tsv") : name);
        // The commit determines the versions of the other peers.
        String machine = Machine.describe(directory()) + ", " + etcd().version();
        Results begun = quick ? new Results("none", machine, List.of()) : begin(file, machine);
        StepProcess process = new StepProcess(
                command.root().userObject().getClass().getName(), directory().resolve("step"));
        Results results = new Measurements(process::run, quick, this::progress).complete(begun, Step.all(quick), file);
        progress("All values are in " + file + ".");
        return PageTables.all(quick ? 1 : 60).stream()
                .map(table -> table.of(results))
                .toList();
    }

    private static Results begin(Path file, String machine) throws IOException, InterruptedException {
        Results results =
                Files.exists(file) ? Results.read(file) : new Results(git("rev-parse", "HEAD"), machine, List.of());
        if (!results.machine().equals(machine)) {
            throw new IllegalArgumentException(
                    file + " is from another machine: " + results.machine() + ". This one has " + machine + ".");
        }
        // The manual and the records of tests may change during a run.
        String changed = git("diff", "--name-only", results.commit(), "--", ":/", ":/!docs", ":/!*.md", ":/!.ci/*.tsv");
        if (!changed.isEmpty()) {
            throw new IllegalArgumentException("The results are those of commit " + results.commit() + ", but "
                    + changed.lines().findFirst().orElseThrow() + " differs from it. Commit the change, and delete "
                    + file + " if it exists.");
        }
        return results;
    }

    private static String git(String... arguments) throws IOException, InterruptedException {
        ProcessBuilder builder = new ProcessBuilder("git").redirectError(ProcessBuilder.Redirect.INHERIT);
        builder.command().addAll(List.of(arguments));
        Process git = builder.start();
        String output = new String(git.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (git.waitFor() != 0) {
            throw new IOException(String.join(" ", builder.command()) + " has failed");
        }
        return output.strip();
    }
}
