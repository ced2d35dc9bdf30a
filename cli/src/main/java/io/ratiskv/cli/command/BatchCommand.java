package io.ratiskv.cli.command;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ratiskv.cli.command.common.FileEncoding;
import io.ratiskv.cli.command.common.SessionCommand;
import io.ratiskv.cli.output.Format;
import io.ratiskv.cli.session.CommandRunner;
import io.ratiskv.cli.session.Console;
import io.ratiskv.cli.session.ExitCode;
import io.ratiskv.cli.session.UsageException;
import io.ratiskv.cli.text.JsonReader;
import io.ratiskv.cli.text.JsonValue;
import io.ratiskv.cli.text.TextInput;
import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "batch",
        description = {
            "Runs the commands in a file, one per line, over a single connection. This is far faster"
                    + " than starting kvctl for each command.",
            "Stops at the first line that fails and exits with its exit code. A cas, txn or add whose condition does not"
                    + " hold fails with 1, as do 'queue send' and 'security require' if they refuse. Other negative"
                    + " results, such as a missing key, are not failures.",
            "With -o json, prints one line of JSON per command, with the line number, the exit code,"
                    + " the result, and its standard error."
        },
        footer = {
            "  kvctl batch commands.txt",
            "  generate | kvctl batch -o json --keep-going",
            "",
            "Arguments are quoted as in a shell, but variables and * are not expanded:",
            "  put stock/7 3",
            "  get 'two words'"
        })
final class BatchCommand extends SessionCommand {
    /** Of a line that has failed. */
    private static final int SHOWN_CHARS_MAX = 1_000;

    private final CommandRunner runner;

    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "FILE",
            description = "File with the commands. Default: standard input.")
    private @Nullable Path file;

    @Mixin
    private FileEncoding encoding = new FileEncoding();

    @Option(
            names = "--keep-going",
            description = "Continue after a line fails, and exit with the exit code of the first failure.")
    private boolean keepGoing;

    BatchCommand(CommandRunner runner) {
        this.runner = runner;
    }

    @Override
    public Integer call() throws IOException {
        boolean json = session.output(Format.SIMPLE).format() == Format.JSON;
        int result = ExitCode.OK;
        try (BufferedReader lines = TextInput.openLines(input(), encoding.charset());
                LineCommands commands = new LineCommands(session, runner)) {
            int number = 0;
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                number++;
                int code = json ? result(commands, line, number) : show(commands, line, number);
                if (commands.isFailure(code)) {
                    result = result == ExitCode.OK ? code : result;
                    if (!keepGoing) {
                        break;
                    }
                }
            }
        } catch (TextInput.UndecodableException other) {
            throw FileEncoding.refused(file == null ? "standard input" : file.toString(), other);
        } catch (TextInput.TooLongException tooLong) {
            throw new UsageException(tooLong.getMessage() + "; it and the following lines were not run");
        }
        return result;
    }

    private InputStream input() throws IOException {
        if (file == null) {
            return session.console().in();
        }
        Path path = session.resolve(file);
        if (!Files.isRegularFile(path)) {
            throw UsageException.notAFile(path);
        }
        return Files.newInputStream(path);
    }

    private int show(LineCommands commands, String line, int number) {
        Console console = session.console();
        int code = commands.run(line, console.out(), console.err());
        if (commands.isFailure(code)) {
            console.note("  -> failed at line " + number + ": "
                    + (line.length() > SHOWN_CHARS_MAX ? line.substring(0, SHOWN_CHARS_MAX) + "…" : line));
        }
        return code;
    }

    private int result(LineCommands commands, String line, int number) {
        CapturedOutput out = new CapturedOutput();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        int code = commands.run(line, new PrintStream(out, false, UTF_8), new PrintStream(err, false, UTF_8));
        if (out.tooLarge && !commands.isFailure(code)) {
            code = ExitCode.LOCAL;
        }
        if (line.isBlank()) {
            return code;
        }
        Map<String, JsonValue> result = new LinkedHashMap<>();
        result.put("line", new JsonValue.Numeral(Integer.toString(number)));
        result.put("exitCode", new JsonValue.Numeral(Integer.toString(code)));
        if (out.tooLarge) {
            result.put(
                    "error",
                    new JsonValue.Text("the output exceeds " + CapturedOutput.BYTES_MAX
                            + " bytes; use --limit, or run the command outside the batch"));
        } else if (out.size() > 0) {
            result.put("answer", document(out.toString(UTF_8)));
        }
        if (err.size() > 0) {
            result.put("error", new JsonValue.Text(err.toString(UTF_8).strip()));
        }
        session.console().out().println(new JsonValue.Document(result).compact());
        return code;
    }

    private static JsonValue document(String text) {
        try {
            return JsonReader.parse(text);
        } catch (IOException notJson) {
            return new JsonValue.Text(text.strip());
        }
    }

    /** Captures the output of a command, up to a size limit. */
    private static final class CapturedOutput extends ByteArrayOutputStream {
        static final int BYTES_MAX = 32 << 20;

        private boolean tooLarge;

        @Override
        public synchronized void write(int one) {
            write(new byte[] {(byte) one}, 0, 1);
        }

        @Override
        public synchronized void write(byte[] bytes, int offset, int length) {
            tooLarge |= size() + length > BYTES_MAX;
            if (!tooLarge) {
                super.write(bytes, offset, length);
            }
        }
    }
}
