package io.ratiskv.cli.bulk;

import io.ratiskv.cli.text.Encoding;
import io.ratiskv.cli.text.JsonReader;
import io.ratiskv.cli.text.JsonValue;
import io.ratiskv.cli.text.MalformedTextException;
import io.ratiskv.client.Bytes;
import java.io.BufferedReader;
import java.io.IOException;
import java.util.Arrays;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Maps the entries of another store's export, which hold a key and a value in base64. Keys that belong to a lease or
 * session are skipped: without it they would never expire, and a lock would never be released.
 *
 * @param tool the command that creates such an export
 * @param prefix added to every key
 * @param keyIsText whether keys are plain text rather than base64
 */
record ExportMapping(String tool, String prefix, boolean keyIsText) implements RowMapper {
    static RowSource consul(BufferedReader in, String prefix) throws IOException {
        return rows(in, "", new ExportMapping("consul kv export", prefix, true));
    }

    static RowSource etcd(BufferedReader in, String prefix) throws IOException {
        return rows(in, "kvs", new ExportMapping("etcdctl get --prefix KEY -w json", prefix, false));
    }

    private static RowSource rows(BufferedReader in, String at, ExportMapping mapping) throws IOException {
        try {
            return JsonRows.document(in, at, mapping);
        } catch (BadRowException | JsonReader.MalformedJsonException other) {
            throw new BadRowException(
                    1, "this is not the output of '" + mapping.tool + "', or that command found no keys");
        }
    }

    @Override
    public Optional<SourceRow> map(JsonValue row, Optional<String> name, long line) throws BadRowException {
        if (!(row instanceof JsonValue.Document entry) || !(field(entry, "key") instanceof JsonValue.Text key)) {
            throw new BadRowException(line, "this is not the output of '" + tool + "': an entry has no 'key'");
        }
        if (isHeld(field(entry, "lease")) || isHeld(field(entry, "session"))) {
            return Optional.empty();
        }
        Bytes bytes = keyIsText ? Bytes.of(key.text()) : decoded(key.text(), line);
        String value = field(entry, "value") instanceof JsonValue.Text text ? text.text() : "";
        return Optional.of(new SourceRow(concat(Bytes.of(prefix), bytes), decoded(value, line), line));
    }

    /** Also accepts capitalized field names, which Consul's HTTP API uses. */
    private static @Nullable JsonValue field(JsonValue.Document entry, String name) {
        JsonValue value = entry.fields().get(name);
        return value != null ? value : entry.fields().get(Character.toUpperCase(name.charAt(0)) + name.substring(1));
    }

    /** Accepts a lease ID as a number or a string; etcd's gateway uses strings for numbers too large for JavaScript. */
    private static boolean isHeld(@Nullable JsonValue owner) {
        return (owner instanceof JsonValue.Numeral number && !number.digits().equals("0"))
                || (owner instanceof JsonValue.Text text && !text.text().matches("0?"));
    }

    private static Bytes decoded(String base64, long line) throws BadRowException {
        try {
            return Encoding.BASE64.decode(base64);
        } catch (MalformedTextException malformed) {
            throw new BadRowException(line, malformed.problem());
        }
    }

    private static Bytes concat(Bytes first, Bytes second) {
        byte[] both = Arrays.copyOf(first.toArray(), first.length() + second.length());
        System.arraycopy(second.toArray(), 0, both, first.length(), second.length());
        return Bytes.of(both);
    }
}
