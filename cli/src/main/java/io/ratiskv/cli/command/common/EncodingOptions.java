package io.ratiskv.cli.command.common;

import io.ratiskv.cli.session.UsageException;
import io.ratiskv.cli.text.Encoding;
import io.ratiskv.cli.text.Quoting;
import io.ratiskv.client.Bytes;
import picocli.CommandLine.Option;

/** Options for the encoding of keys and values in arguments and output. */
public final class EncodingOptions {
    @Option(names = "--hex", description = "Read and print keys and values in hexadecimal.")
    private boolean hex;

    @Option(names = "--base64", description = "Read and print keys and values in base64.")
    private boolean base64;

    @Option(
            names = "--escaped",
            description = "Interpret escapes in keys and values, as kvctl prints them: \\n \\r \\t \\\\ and \\xHH"
                    + " for any byte.")
    private boolean escaped;

    public Encoding encoding() {
        if ((hex ? 1 : 0) + (base64 ? 1 : 0) + (escaped ? 1 : 0) > 1) {
            throw new UsageException("--hex, --base64 and --escaped are mutually exclusive");
        }
        return hex ? Encoding.HEX : base64 ? Encoding.BASE64 : Encoding.TEXT;
    }

    /** Decodes an argument; {@code what} identifies it in error messages. */
    public Bytes decode(String what, String typed) {
        try {
            return escaped ? Quoting.unescape(typed) : encoding().decode(typed);
        } catch (IllegalArgumentException malformed) {
            throw new UsageException(what + ": " + malformed.getMessage());
        }
    }

    /** Decodes a key, which must not be empty. */
    public Bytes key(String typed) {
        Bytes key = decode("KEY", typed);
        if (key.isEmpty()) {
            throw new UsageException("KEY must not be empty");
        }
        return key;
    }
}
