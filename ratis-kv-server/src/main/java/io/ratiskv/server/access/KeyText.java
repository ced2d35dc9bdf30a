package io.ratiskv.server.access;

import java.nio.charset.StandardCharsets;

/** Formats keys for human-readable messages. */
final class KeyText {
    private static final int SHOWN_MAX = 64;

    private KeyText() {}

    /** In quotes; what is no printable ASCII as {@code \xNN}, and not all of a long one. */
    static String of(byte[] key) {
        StringBuilder text = new StringBuilder("'");
        for (int i = 0; i < Math.min(key.length, SHOWN_MAX); i++) {
            int b = key[i] & 0xFF;
            if (b >= ' ' && b < 0x7F) {
                text.append(new String(key, i, 1, StandardCharsets.US_ASCII));
            } else {
                text.append(String.format("\\x%02x", b));
            }
        }
        return text.append(key.length > SHOWN_MAX ? "...'" : "'").toString();
    }
}
