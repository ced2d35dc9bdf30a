package io.ratiskv.cli.bulk;

import io.ratiskv.cli.text.Encoding;
import io.ratiskv.cli.text.JsonReader;
import io.ratiskv.cli.text.JsonValue;
import io.ratiskv.cli.text.MalformedTextException;
import io.ratiskv.client.Bytes;
import java.io.BufferedReader;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Maps the entries of another store's export, which hold a key and a value in base64. Keys that belong to a lease or
 * session are skipped: without it they would never expire, and a lock would never be released.
 * Consul's flags have no equivalent, and are dropped.
 */
final class ExportMapping implements RowMapper {
    private final String tool;
    private final String prefix;
    private final boolean keyIsText;
    private long skipped;
    private long flagged;
    private String firstFlagged = "";

    /**
     * @param tool the command that creates such an export
     * @param prefix added to every key
     * @param keyIsText whether keys are plain text rather than base64
     */
    private ExportMapping(String tool, String prefix, boolean keyIsText) {
        this.tool = tool;
        this.prefix = prefix;
        this.keyIsText = keyIsText;
    }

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
        if (isSet(field(entry, "lease")) || isSet(field(entry, "session"))) {
            skipped++;
            return Optional.empty();
        }
        if (isSet(field(entry, "flags")) && flagged++ == 0) {
            firstFlagged = key.text();
        }
        Bytes bytes = keyIsText ? Bytes.of(key.text()) : decoded(key.text(), line);
        String value = field(entry, "value") instanceof JsonValue.Text text ? text.text() : "";
        return Optional.of(new SourceRow(concat(Bytes.of(prefix), bytes), decoded(value, line), line));
    }

    @Override
    public List<String> notes() {
        List<String> notes = new ArrayList<>();
        if (skipped > 0) {
            notes.add("skipped keys that belong to a lease or session of the other store: " + skipped);
        }
        if (flagged > 0) {
            notes.add("keys loaded without their Consul flags, which ratis-kv does not store: " + flagged
                    + "; the first is '" + firstFlagged + "'");
        }
        return notes;
    }

    /** Also accepts capitalized field names, which Consul's HTTP API uses. */
    private static @Nullable JsonValue field(JsonValue.Document entry, String name) {
        JsonValue value = entry.fields().get(name);
        return value != null ? value : entry.fields().get(Character.toUpperCase(name.charAt(0)) + name.substring(1));
    }

    /** Accepts a number or a string; etcd's gateway uses strings for numbers too large for JavaScript. */
    private static boolean isSet(@Nullable JsonValue field) {
        return (field instanceof JsonValue.Numeral number && !number.digits().equals("0"))
                || (field instanceof JsonValue.Text text && !text.text().matches("0?"));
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
