package io.ratiskv.protocol.tls;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One block of a PEM file.
 *
 * @param label what the file calls it, such as {@code CERTIFICATE}
 * @param text what stands between its first and its last line
 */
record PemBlock(String label, String text) {
    private static final String BEGIN = "-----BEGIN ";
    private static final Pattern BLOCK =
            Pattern.compile("-----BEGIN ([A-Z0-9 ]+)-----(.*?)-----END \\1-----", Pattern.DOTALL);

    /**
     * Parses the blocks of a file, tolerating a byte order mark, Windows line endings and text between the blocks.
     *
     * @throws BadCertificatesException if a block has no end
     */
    static List<PemBlock> of(String file, byte[] content) throws BadCertificatesException {
        String text = new String(content, charset(content));
        List<PemBlock> blocks = new ArrayList<>();
        Matcher matcher = BLOCK.matcher(text);
        while (matcher.find()) {
            blocks.add(new PemBlock(matcher.group(1), matcher.group(2)));
        }
        long begun =
                Pattern.compile(BEGIN, Pattern.LITERAL).matcher(text).results().count();
        if (begun > blocks.size()) {
            throw new BadCertificatesException(
                    file + " is cut off or damaged: a \"" + BEGIN + "…\" has no matching end");
        }
        return blocks;
    }

    /** Without a mark of UTF-16 every byte is a character: what counts is ASCII. */
    private static Charset charset(byte[] content) {
        boolean marked = content.length >= 2 && (content[0] ^ content[1]) == 1 && (content[0] & 0xfe) == 0xfe;
        return marked ? StandardCharsets.UTF_16 : StandardCharsets.ISO_8859_1;
    }

    /** Whether it has a password, as OpenSSL writes it into keys of the older formats. */
    boolean isEncrypted() {
        return label.startsWith("ENCRYPTED") || text.contains("Proc-Type: 4,ENCRYPTED");
    }

    byte[] bytes(String file) throws BadCertificatesException {
        try {
            return Base64.getMimeDecoder().decode(text);
        } catch (IllegalArgumentException e) {
            throw new BadCertificatesException(file + " is damaged: its " + label + " is not Base64", e);
        }
    }
}
