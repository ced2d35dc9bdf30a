package io.ratiskv.cli.command.kv;

import io.ratiskv.cli.command.common.EncodingOptions;
import io.ratiskv.cli.command.common.SessionCommand;
import io.ratiskv.cli.output.Format;
import io.ratiskv.cli.output.Row;
import io.ratiskv.cli.session.ExitCode;
import io.ratiskv.cli.session.UsageException;
import io.ratiskv.client.Bytes;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Put;
import io.ratiskv.client.PutResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "put",
        description = "Writes a key. Unless --ignore-lease is given, it loses its previous lease or expiry.",
        footer = {
            "  kvctl put greeting hello            print the revision of the write",
            "  kvctl put greeting hi --prev        also print the previous value",
            "  kvctl put logo --file logo.png      value from a file; '--file -' reads standard input",
            "  kvctl put --hex 00ff 0102           binary key and value",
            "  kvctl put greeting --ignore-value   new revision, same value",
            "  kvctl put code/7 4711 --ttl 10m     deleted after ten minutes",
            "  kvctl put here yes --lease 17       deleted when lease 17 expires",
            "  kvctl put jobs/1 done --fence 42    write to a protected range as a lock holder"
        })
public final class PutCommand extends SessionCommand {
    /** No member accepts larger requests, whatever its settings. */
    static final long VALUE_BYTES_MAX = 16L << 20;

    @Mixin
    private EncodingOptions encoding = new EncodingOptions();

    @Parameters(index = "0", paramLabel = "KEY", description = "The key.")
    private String key = "";

    @Parameters(index = "1", arity = "0..1", paramLabel = "VALUE", description = "The value, unless --file is given.")
    private @Nullable String value;

    @Option(
            names = "--file",
            paramLabel = "FILE",
            description = "Read the value from this file. Use - for standard input.")
    private @Nullable String file;

    @Mixin
    private FenceOptions fences = new FenceOptions();

    @Option(names = "--prev", description = "Also print the previous value.")
    private boolean previous;

    @Option(names = "--ignore-value", description = "Keep the current value. The key must exist.")
    private boolean ignoreValue;

    @Option(
            names = "--lease",
            paramLabel = "ID",
            description = "Attach the key to this lease, so that it is deleted when the lease expires.")
    private long lease;

    @Option(names = "--ttl", paramLabel = "TIME", description = "Delete the key after this time, such as 30m.")
    private @Nullable Duration ttl;

    @Option(names = "--ignore-lease", description = "Keep the current lease or expiry. The key must exist.")
    private boolean ignoreLease;

    @Override
    public Integer call() throws IOException {
        Put put = put();
        try (KvClient db = session.connect()) {
            PutResult result = fences.on(db).put(previous ? put.returningPrevious() : put);
            Row row = new Row().number("revision", result.revision());
            String simple = "revision " + result.revision();
            if (previous && result.previous().isPresent()) {
                row.bytes("previous", result.previous().get().value(), encoding.encoding())
                        .number("previousRevision", result.previous().get().modRevision());
                simple += "\nprevious "
                        + encoding.encoding().encode(result.previous().get().value());
            } else if (previous) {
                simple += "\nno previous value";
            }
            session.output(Format.SIMPLE).one(row, simple);
            return ExitCode.OK;
        }
    }

    private Put put() throws IOException {
        int sources = (value != null ? 1 : 0) + (file != null ? 1 : 0) + (ignoreValue ? 1 : 0);
        if (sources != 1) {
            throw new UsageException(
                    "specify exactly one of VALUE, --file FILE ('-' for standard input) and --ignore-value");
        }
        if (lease < 0 || (lease > 0 && ignoreLease)) {
            throw new UsageException(
                    "specify either --lease with a positive ID, or --ignore-lease to keep the current lease");
        }
        if (ttl != null && (lease > 0 || ignoreLease)) {
            throw new UsageException("--ttl cannot be combined with --lease or --ignore-lease");
        }
        Bytes bytes = encoding.key(key);
        Put put = ignoreValue ? Put.touch(bytes) : Put.of(bytes, content());
        if (ttl != null) {
            return put.withTtl(ttl);
        }
        return ignoreLease ? put.keepingLease() : lease == 0 ? put : put.withLease(lease);
    }

    private Bytes content() throws IOException {
        return value != null ? encoding.decode("VALUE", value) : read(java.util.Objects.requireNonNull(file));
    }

    private Bytes read(String name) throws IOException {
        byte[] content;
        if (name.equals("-")) {
            content = session.console().in().readNBytes((int) VALUE_BYTES_MAX + 1);
        } else {
            Path path = session.resolve(Path.of(name));
            if (!Files.isRegularFile(path)) {
                throw UsageException.notAFile(path);
            }
            content =
                    Files.size(path) > VALUE_BYTES_MAX ? new byte[(int) VALUE_BYTES_MAX + 1] : Files.readAllBytes(path);
        }
        if (content.length > VALUE_BYTES_MAX) {
            throw new UsageException(
                    "the value is larger than " + VALUE_BYTES_MAX + " bytes, more than any member accepts");
        }
        return Bytes.of(content);
    }
}
