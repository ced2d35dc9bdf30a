package io.ratiskv.cli.text;

import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.util.Optional;

/**
 * Decodes a text file in UTF-8, in the encoding of its byte order mark, or in UTF-16 without a mark, which is detected
 * by its zero bytes. Any other encoding must be specified. Undecodable input causes an error with the line number and
 * is never replaced. Not thread-safe.
 */
public final class TextInput extends Reader {
    /** The longest text that is read as a whole, such as a line or a row. No request could hold a longer one. */
    public static final int CHARS_MAX = 16 * 1024 * 1024;

    private static final int BUFFER_CHARS = 1 << 14;
    private static final char BYTE_ORDER_MARK = '\ufeff';

    private final InputStream in;
    private final Charset charset;
    private final CharsetDecoder decoder;
    private final ByteBuffer bytes = ByteBuffer.allocate(1 << 14).flip();
    /** Second half of a character whose first half filled the caller's buffer. */
    private final CharBuffer rest = CharBuffer.allocate(2).limit(0);

    private final long lineCharsMax;

    private boolean ended;
    private long line = 1;
    private long lineChars;

    private TextInput(InputStream in, Optional<Charset> named, long lineCharsMax) throws IOException {
        this.in = in;
        this.lineCharsMax = lineCharsMax;
        while (bytes.remaining() < 4 && fill()) {
            // The first four bytes distinguish all marks.
        }
        this.charset = named.orElseGet(this::detected);
        this.decoder = charset.newDecoder();
    }

    /** Thrown when the input cannot be decoded. The message gives the line. */
    public static final class UndecodableException extends IOException {
        private static final long serialVersionUID = 1;

        UndecodableException(long line, Charset charset) {
            super("line " + line + ": this is not " + charset.name()
                    + " text (spreadsheets and older Windows programs use other encodings): save it as UTF-8");
        }
    }

    /** Thrown when a text that is read as a whole exceeds {@link #CHARS_MAX}. */
    public static final class TooLongException extends IOException {
        private static final long serialVersionUID = 1;

        TooLongException(String what) {
            super(what + " is longer than " + CHARS_MAX + " characters");
        }
    }

    /**
     * Opens the input as text.
     *
     * @param named the encoding, if the user specified it
     */
    public static Reader open(InputStream in, Optional<Charset> named) throws IOException {
        return open(in, named, Long.MAX_VALUE);
    }

    /** Like {@link #open}, for reading whole lines. A read throws {@link TooLongException} within a long one. */
    public static BufferedReader openLines(InputStream in, Optional<Charset> named) throws IOException {
        return open(in, named, CHARS_MAX);
    }

    private static BufferedReader open(InputStream in, Optional<Charset> named, long lineCharsMax) throws IOException {
        BufferedReader reader = new BufferedReader(new TextInput(in, named, lineCharsMax), BUFFER_CHARS);
        reader.mark(1);
        if (reader.read() != BYTE_ORDER_MARK) {
            reader.reset();
        }
        return reader;
    }

    /** The whole text of a small file. */
    public static String readAll(InputStream in, Optional<Charset> named) throws IOException {
        try (Reader reader = open(in, named)) {
            return readAll(reader);
        }
    }

    /**
     * Returns the rest of the text.
     *
     * @throws TooLongException as soon as it exceeds {@link #CHARS_MAX}
     */
    public static String readAll(Reader reader) throws IOException {
        StringBuilder text = new StringBuilder();
        char[] part = new char[1 << 12];
        for (int count = reader.read(part); count >= 0; count = reader.read(part)) {
            if (text.length() + count > CHARS_MAX) {
                throw new TooLongException("the text");
            }
            text.append(part, 0, count);
        }
        return text.toString();
    }

    private Charset detected() {
        byte[] first = new byte[4];
        bytes.duplicate().get(first, 0, Math.min(4, bytes.remaining()));
        boolean four = bytes.remaining() >= 4;
        if (four && first[0] == (byte) 0xff && first[1] == (byte) 0xfe && first[2] == 0 && first[3] == 0) {
            return Charset.forName("UTF-32LE");
        }
        if ((first[0] == (byte) 0xff && first[1] == (byte) 0xfe)
                || (four && first[0] != 0 && first[1] == 0 && first[3] == 0)) {
            return UTF_16LE;
        }
        if ((first[0] == (byte) 0xfe && first[1] == (byte) 0xff)
                || (four && first[0] == 0 && first[1] != 0 && first[2] == 0)) {
            return UTF_16BE;
        }
        return UTF_8;
    }

    @Override
    public int read(char[] target, int offset, int length) throws IOException {
        if (length == 0) {
            return 0;
        }
        if (rest.hasRemaining()) {
            target[offset] = rest.get();
            return 1;
        }
        CharBuffer out = CharBuffer.wrap(target, offset, length).slice();
        while (true) {
            CoderResult result = decoder.decode(bytes, out, ended);
            int count = out.position();
            if (count > 0) {
                for (int i = offset; i < offset + count; i++) {
                    line += target[i] == '\n' ? 1 : 0;
                    lineChars = target[i] == '\n' || target[i] == '\r' ? 0 : lineChars + 1;
                    if (lineChars > lineCharsMax) {
                        throw new TooLongException("line " + line);
                    }
                }
                return count;
            }
            if (result.isError()) {
                throw new UndecodableException(line, charset);
            }
            if (ended && result.isUnderflow()) {
                return -1;
            }
            if (result.isOverflow()) {
                // The caller asked for one char, but the next character is a surrogate pair.
                decoder.decode(bytes, rest.clear(), ended);
                target[offset] = rest.flip().get();
                return 1;
            }
            fill();
        }
    }

    private boolean fill() throws IOException {
        bytes.compact();
        int count = in.read(bytes.array(), bytes.position(), bytes.remaining());
        bytes.position(bytes.position() + Math.max(0, count)).flip();
        ended |= count < 0;
        return !ended;
    }

    @Override
    public void close() throws IOException {
        in.close();
    }
}
