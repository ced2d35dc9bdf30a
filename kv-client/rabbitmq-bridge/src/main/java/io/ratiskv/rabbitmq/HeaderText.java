package io.ratiskv.rabbitmq;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.rabbitmq.client.LongString;
import java.util.Base64;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Converts the values of RabbitMQ's headers to text: simple values unchanged, timestamps in ISO 8601, bytes in Base64,
 * and tables and lists as JSON.
 */
final class HeaderText {
    private static final int DEPTH_MAX = 20;

    private HeaderText() {}

    static String of(@Nullable Object value) {
        if (value instanceof Map || value instanceof List) {
            return json(value, 0);
        }
        return plain(value);
    }

    private static String plain(@Nullable Object value) {
        return switch (value) {
            case null -> "";
            case LongString text -> new String(text.getBytes(), UTF_8);
            case Date time -> time.toInstant().toString();
            case byte[] bytes -> Base64.getEncoder().encodeToString(bytes);
            default -> value.toString();
        };
    }

    private static String json(@Nullable Object value, int depth) {
        if (depth > DEPTH_MAX) {
            return "null";
        } else if (value instanceof Map<?, ?> table) {
            return table.entrySet().stream()
                    .map(entry -> quoted(String.valueOf(entry.getKey())) + ":" + json(entry.getValue(), depth + 1))
                    .collect(Collectors.joining(",", "{", "}"));
        } else if (value instanceof List<?> list) {
            return list.stream().map(entry -> json(entry, depth + 1)).collect(Collectors.joining(",", "[", "]"));
        } else if (value == null || value instanceof Number || value instanceof Boolean) {
            return String.valueOf(value);
        }
        return quoted(plain(value));
    }

    private static String quoted(String text) {
        StringBuilder quoted = new StringBuilder("\"");
        text.chars().forEach(c -> {
            if (c == '"' || c == '\\') {
                quoted.append('\\').append((char) c);
            } else if (c < ' ') {
                quoted.append(String.format("\\u%04x", c));
            } else {
                quoted.append((char) c);
            }
        });
        return quoted.append('"').toString();
    }
}
