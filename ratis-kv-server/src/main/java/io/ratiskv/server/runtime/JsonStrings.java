package io.ratiskv.server.runtime;

/**
 * Quotes text as a JSON string. It escapes only what JSON requires. Logback's escaper also escapes slashes, so that an
 * operator could not search the audit log for a key such as {@code orders/7}.
 */
public final class JsonStrings {
    private JsonStrings() {}

    public static String quote(String text) {
        StringBuilder json = new StringBuilder(text.length() + 2).append('"');
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c == '"' || c == '\\') {
                json.append('\\').append(c);
            } else if (c < ' ') {
                json.append(String.format("\\u%04x", (int) c));
            } else {
                json.append(c);
            }
        }
        return json.append('"').toString();
    }
}
