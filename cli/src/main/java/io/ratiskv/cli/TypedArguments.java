package io.ratiskv.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ratiskv.cli.session.UsageException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Recovers the original bytes of the command-line arguments. Java decodes arguments according to the locale. Without
 * one (cron, systemd, ssh), it replaces every non-ASCII byte with the same character, so that different keys would
 * become equal.
 */
final class TypedArguments {
    private static final char REPLACED = '\uFFFD';

    private TypedArguments() {}

    /**
     * Returns the arguments, reading them again from the kernel if Java could not decode one.
     *
     * @param commandLine the kernel's copy of this process's arguments, each terminated by a zero byte
     * @throws UsageException if an argument is not UTF-8 or cannot be read again
     */
    static String[] of(String[] decoded, Path commandLine) {
        String onWindows = System.getenv("KVCTL_COMMAND_LINE");
        if (onWindows != null) {
            requireEncodable(onWindows, Charset.forName(System.getProperty("sun.jnu.encoding", "UTF-8")));
        }
        if (Arrays.stream(decoded).noneMatch(word -> word.indexOf(REPLACED) >= 0)) {
            return decoded;
        }
        List<byte[]> words = words(commandLine);
        if (words.size() <= decoded.length) {
            throw new UsageException("an argument cannot be decoded in this locale: set LC_ALL=C.UTF-8");
        }
        String[] typed = new String[decoded.length];
        for (int i = 0; i < typed.length; i++) {
            typed[i] = decode(i, words.get(words.size() - typed.length + i));
        }
        return typed;
    }

    /** Windows silently replaces the characters that its code page lacks, so kvctl.cmd also passes the original. */
    static void requireEncodable(String commandLine, Charset codePage) {
        if (!codePage.newEncoder().canEncode(commandLine)) {
            throw new UsageException("an argument has characters outside the system's code page, " + codePage
                    + "; nothing was done; use --hex or --base64, or 'kvctl batch' with a UTF-8 file");
        }
    }

    private static String decode(int index, byte[] word) {
        try {
            return UTF_8.newDecoder().decode(ByteBuffer.wrap(word)).toString();
        } catch (CharacterCodingException binary) {
            throw new UsageException(
                    "argument " + (index + 1) + " is not UTF-8 text; use --hex or --base64 for binary keys and values");
        }
    }

    private static List<byte[]> words(Path commandLine) {
        byte[] all;
        try {
            all = Files.readAllBytes(commandLine);
        } catch (IOException notLinux) {
            return List.of();
        }
        List<byte[]> words = new ArrayList<>();
        int start = 0;
        for (int at = 0; at < all.length; at++) {
            if (all[at] == 0) {
                words.add(Arrays.copyOfRange(all, start, at));
                start = at + 1;
            }
        }
        return words;
    }
}
