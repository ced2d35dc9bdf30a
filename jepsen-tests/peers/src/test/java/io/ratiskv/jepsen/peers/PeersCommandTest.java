package io.ratiskv.jepsen.peers;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PeersCommandTest {
    private final StringWriter output = new StringWriter();

    private int run(String... arguments) {
        return PeersCommand.commandLine()
                .setOut(new PrintWriter(output))
                .setErr(new PrintWriter(output))
                .execute(arguments);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--rounds=0                 | --rounds must be at least 1",
                "--stores=previous          | needs --previous",
                "--stores=previous --previous=. | is not an unpacked release archive",
                "--stores=limit --workloads=get@1 | none of the stores",
                "--round-trip=2ms,10        | --round-trip accepts times",
                "--workloads=txn@8,txn:half | name etcd first",
                "--stores=etcd --workloads=put@8,txn:half | such as txn@256",
                "--memory=1                 | --memory must be at least 256",
                "-o xml                     | --output",
                "keyz                       | Unmatched argument",
                "keys --keys=1000000,1      | --keys must be at least 1,000",
                "locks --workloads=free     | --workloads accepts free@N",
                "overload --seconds=0       | --seconds must be at least 1",
                "transfers --managers=other | --managers accepts ours and narayana",
                "transfers --database=db2   | --database",
                "outbox --writers=0         | --writers must be at least 1",
                "outbox --writers=51        | --writers must be at most 50",
                "outbox --databases=oracle  | --databases",
                "sets --writers=0           | --writers must be at least 1",
                "sets --measure=speed       | --measure",
                "tpcc --threads=1,129       | --threads must be at most 128",
                "tpcc --stores=etcd         | --stores accepts ours, postgresql",
                "overload --neighbors=noise | --neighbors accepts import",
                "locks --windows=0          | --windows must be at least 1",
                "publish missing.tsv        | missing.tsv is not a file",
                "young --stores=previous    | needs --previous",
                "young --stores=zookeeper   | --stores accepts ours, gateway, previous and etcd",
                "--seconds=1 values         | Options must follow the command"
            })
    void invalid_arguments_are_rejected_before_anything_starts(String arguments, String message) {
        assertThat(run(arguments.split(" ", -1))).isEqualTo(2);
        assertThat(output.toString()).contains(message, "--help");
    }

    /** The manual gives the command for each published result, so these commands must keep working. */
    @ParameterizedTest
    @ValueSource(strings = {"reference/performance.md", "internals/benchmarking.md"})
    void every_command_in_the_manual_can_be_parsed(String page) throws IOException {
        String withoutLineContinuations =
                Files.readString(Path.of("../../docs", page)).replace("\\\n", " ");
        List<String> commands = Pattern.compile("bin/peers ([^`#\\n]+)")
                .matcher(withoutLineContinuations)
                .results()
                .map(match -> match.group(1).strip())
                .toList();

        assertThat(commands)
                .isNotEmpty()
                .allSatisfy(command -> PeersCommand.commandLine().parseArgs(command.split(" +", -1)));
    }
}
