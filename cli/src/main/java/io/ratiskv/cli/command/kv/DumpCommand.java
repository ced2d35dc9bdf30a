package io.ratiskv.cli.command.kv;

import io.ratiskv.cli.bulk.Dump;
import io.ratiskv.cli.command.common.EncodingOptions;
import io.ratiskv.cli.command.common.SessionCommand;
import io.ratiskv.cli.session.Console;
import io.ratiskv.cli.session.ExitCode;
import io.ratiskv.cli.session.UsageException;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.KeyValue;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Range;
import io.ratiskv.client.RangeResult;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "dump",
        description = {
            "Exports keys and values as JSON lines, all read at the same revision. 'kvctl load'" + " imports them.",
            "Skips keys with a lease, such as held locks, and kvctl's own keys under _kvctl/."
        },
        footer = {
            "  kvctl dump > all.dump               every key",
            "  kvctl dump country/ --to country.dump",
            "  kvctl load country.dump             import into this or another cluster"
        })
public final class DumpCommand extends SessionCommand {
    @Mixin
    private EncodingOptions encoding = new EncodingOptions();

    @Parameters(index = "0", arity = "0..1", paramLabel = "PREFIX", description = "Export only keys with this prefix.")
    private String prefix = "";

    @Option(
            names = "--to",
            paramLabel = "FILE",
            description = "Write to this file, which is created only when the dump is complete. Only its owner can"
                    + " read it.")
    private @Nullable Path file;

    @Option(
            names = "--rev",
            paramLabel = "REVISION",
            description = "Revision to read at. Default: the current revision.")
    private long revision;

    @Override
    public Integer call() throws IOException {
        if (revision < 0) {
            throw new UsageException("--rev must not be negative");
        }
        Range range =
                Range.of(KeyRange.prefix(encoding.decode("PREFIX", prefix))).atRevision(revision);
        try (KvClient db = session.connect()) {
            if (file == null) {
                write(db.pages(range), session.console().out());
            } else {
                toFile(db.pages(range), session.resolve(file));
            }
            return ExitCode.OK;
        }
    }

    private void toFile(Iterator<RangeResult> pages, Path path) throws IOException {
        if (Files.isDirectory(path)) {
            throw new UsageException("--to must name a file, but " + file + " is a directory");
        }
        if (Files.exists(path) && !Files.isRegularFile(path)) {
            // A pipe or a device must not be replaced.
            writeTo(pages, path);
            return;
        }
        // Values may be secrets. On POSIX systems only its owner can read a temporary file, from its creation on.
        Path draft = Files.createTempFile(path.toAbsolutePath().getParent(), path.getFileName() + ".", ".part");
        try {
            writeTo(pages, draft);
            Files.move(draft, path, StandardCopyOption.REPLACE_EXISTING);
        } finally {
            Files.deleteIfExists(draft);
        }
    }

    private void writeTo(Iterator<RangeResult> pages, Path path) throws IOException {
        try (OutputStream bytes = new BufferedOutputStream(Files.newOutputStream(path));
                PrintStream out = new PrintStream(bytes, false, StandardCharsets.UTF_8)) {
            write(pages, out);
        }
    }

    private void write(Iterator<RangeResult> pages, PrintStream out) throws IOException {
        long keys = 0;
        long leased = 0;
        long read = revision;
        while (pages.hasNext()) {
            RangeResult page = pages.next();
            read = page.revision();
            for (KeyValue entry : page.entries()) {
                if (entry.lease() != 0) {
                    leased++;
                } else if (prefix.startsWith("_kvctl/") || !entry.key().utf8().startsWith("_kvctl/")) {
                    out.print(Dump.line(entry));
                    out.print('\n');
                    keys++;
                }
            }
            if (out.checkError()) {
                throw new IOException("the dump could not be written: the disk is full or the pipe was closed");
            }
        }
        out.print(Dump.trailer(keys, read));
        out.print('\n');
        if (out.checkError()) {
            throw new IOException("the dump could not be written: the disk is full or the pipe was closed");
        }
        Console console = session.console();
        console.note("dumped " + keys + " keys as of revision " + read
                + (leased == 0 ? "" : "; skipped " + leased + " with a lease, such as locks"));
    }
}
