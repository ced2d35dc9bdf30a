package io.ratiskv.cli.command.kv;

import io.ratiskv.cli.command.common.EncodingOptions;
import io.ratiskv.cli.command.common.FileEncoding;
import io.ratiskv.cli.command.common.SessionCommand;
import io.ratiskv.cli.output.Format;
import io.ratiskv.cli.output.Output;
import io.ratiskv.cli.session.ExitCode;
import io.ratiskv.cli.session.UsageException;
import io.ratiskv.cli.text.TextInput;
import io.ratiskv.cli.txn.TxnFormat;
import io.ratiskv.cli.txn.TxnParser;
import io.ratiskv.cli.txn.TxnSyntaxException;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Txn;
import io.ratiskv.client.TxnResult;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "txn",
        description = {
            "Runs several steps atomically, at one revision: those after 'then' if every check holds,"
                    + " and those after 'else' otherwise.",
            "Exits with 1 if a check failed, or if an add is out of bounds; nothing is written in the latter case."
        },
        footerHeading = "%nSyntax:%n",
        footer = {
            "  if   CHECK ; CHECK ...",
            "  then STEP ; STEP ...            without 'if': STEP ; STEP ...",
            "  else STEP ; STEP ...            a new line separates as ; does",
            "",
            "  CHECK   exists KEYS | missing KEYS | value KEYS (= != < >) VALUE",
            "          (version|create|mod|lease) KEYS (= != < >) NUMBER",
            "          create and mod: the revisions of a key's first and last write",
            "  STEP    put KEY VALUE [TTL] [prev] | touch KEY [TTL] [prev] | del KEYS [prev]",
            "          add KEY NUMBER [at-least N] [at-most N] [ttl TIME | window TIME]",
            "          get KEYS [limit N] [rev N] [order [desc] key|version|create|mod|value]",
            "                   [keys-only] [count-only] [count] [modified MIN MAX] [created MIN MAX]",
            "                   [below KEY] [at-or-above KEY]",
            "          if ... then ... else ... end",
            "  KEYS    KEY | prefix KEY | from KEY | between KEY KEY | all",
            "  TTL     ttl TIME | keep-ttl; without it, the key loses its lease or expiry",
            "  Keys and values with spaces go in double quotes, binary ones as hex:... or base64:...;",
            "  # starts a comment.",
            "",
            "Examples:",
            "  kvctl txn 'if value stock/7 = 3 then put stock/7 2; put order/99 7 else get stock/7'",
            "  kvctl txn 'add stock/7 -1 at-least 0; put cart/99 7 ttl 30m'",
            "  kvctl txn 'get a; get b'        two keys, read at one revision",
            "  kvctl txn --file transfer.txn",
            "",
            "In a script, pass each word as a separate argument, so that no value can be parsed as a" + " step:",
            "  kvctl txn put name \"$NAME\" \\; get name"
        })
public final class TxnCommand extends SessionCommand {
    @Mixin
    private EncodingOptions encoding = new EncodingOptions();

    @Mixin
    private FenceOptions fences = new FenceOptions();

    @Parameters(arity = "0..*", paramLabel = "WORD", description = "The transaction. Default: standard input.")
    private List<String> words = List.of();

    @Option(names = "--file", paramLabel = "FILE", description = "Read the transaction from a file.")
    private @Nullable Path file;

    @Mixin
    private FileEncoding fileEncoding = new FileEncoding();

    @Option(names = "--dry-run", description = "Print the parsed transaction without running it.")
    private boolean dryRun;

    @Override
    public Integer call() throws IOException {
        Txn txn = parse();
        if (dryRun) {
            session.console().out().println(TxnFormat.format(txn));
            return ExitCode.OK;
        }
        try (KvClient db = session.connect()) {
            TxnResult result = fences.on(db).txn(txn);
            Output output = session.output(Format.SIMPLE);
            if (output.format() == Format.JSON) {
                session.console()
                        .out()
                        .println(TxnPrinter.json(result, encoding.encoding()).compact());
            } else {
                TxnPrinter.print(result, encoding.encoding(), session.console().out());
            }
            return result.succeeded() ? ExitCode.OK : ExitCode.NO;
        }
    }

    private Txn parse() throws IOException {
        if (file != null && !words.isEmpty()) {
            throw new UsageException("specify the transaction either as arguments or with --file, not both");
        }
        try {
            if (words.size() > 1) {
                return TxnParser.parse(words);
            }
            return TxnParser.parse(text());
        } catch (TxnSyntaxException malformed) {
            throw new UsageException("the transaction is malformed: " + malformed.getMessage());
        }
    }

    private String text() throws IOException {
        if (!words.isEmpty()) {
            return words.get(0);
        }
        try {
            InputStream in = file == null ? session.console().in() : Files.newInputStream(session.resolve(file));
            return TextInput.readAll(in, fileEncoding.charset());
        } catch (NoSuchFileException none) {
            throw new UsageException("there is no file " + none.getFile());
        } catch (TextInput.UndecodableException other) {
            throw FileEncoding.refused(file == null ? "standard input" : file.toString(), other);
        } catch (TextInput.TooLongException tooLong) {
            throw new UsageException(tooLong.getMessage() + ", which no member accepts; the transaction was not run");
        }
    }
}
