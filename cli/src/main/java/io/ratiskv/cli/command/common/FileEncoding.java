package io.ratiskv.cli.command.common;

import io.ratiskv.cli.session.UsageException;
import io.ratiskv.cli.text.TextInput;
import java.nio.charset.Charset;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The option for the character encoding of an input file. */
public final class FileEncoding {
    @Option(
            names = "--encoding",
            paramLabel = "NAME",
            description = "Encoding of the file, such as windows-1252. Default: UTF-8; UTF-16 is detected"
                    + " automatically.")
    private @Nullable Charset encoding;

    public Optional<Charset> charset() {
        return Optional.ofNullable(encoding);
    }

    /** Returns the error for a file that cannot be decoded. */
    public static UsageException refused(String file, TextInput.UndecodableException other) {
        return new UsageException(
                file + ", " + other.getMessage() + ", or specify its encoding, such as --encoding windows-1252");
    }
}
