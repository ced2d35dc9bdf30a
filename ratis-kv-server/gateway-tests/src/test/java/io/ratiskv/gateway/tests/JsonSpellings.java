package io.ratiskv.gateway.tests;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;

/**
 * Writes a request as JSON in a random one of its valid spellings, and replaces some values with mistakes. It avoids
 * what docs/reference/etcd-api.md lists as differences, and the spellings that depend on the JSON library with which
 * etcd was built. {@code JsonRequestsTest} covers both.
 */
final class JsonSpellings {
    private final Random random;
    private final Set<Integer> mistaken = new HashSet<>();
    private int values;

    JsonSpellings(Random random) {
        this.random = random;
    }

    /** @param mistakes the number of values to replace, at most */
    String of(Message request, int mistakes) {
        // The first pass counts the values.
        mistaken.clear();
        values = 0;
        object(request);
        for (int i = 0; i < mistakes && values > 0; i++) {
            mistaken.add(random.nextInt(values));
        }
        values = 0;
        String json = object(request);
        if (mistakes > 0 && random.nextInt(20) == 0) {
            String open = json.substring(0, json.length() - 1);
            return any(open, open + ",}", "[" + json + "]", json.replace('"', '\''), "\uFEFF" + json, "/**/" + json);
        }
        return any("", "", " \r\n") + json + any("", "", "", "\n", " text", "{\"key\":1}");
    }

    private String object(Message message) {
        List<String> members = new ArrayList<>();
        for (Map.Entry<FieldDescriptor, Object> entry : message.getAllFields().entrySet()) {
            FieldDescriptor field = entry.getKey();
            String value =
                    field.isRepeated() ? array(field, (List<?>) entry.getValue()) : value(field, entry.getValue());
            members.add(quoted(any(field.getName(), field.getJsonName())) + ":" + value);
        }
        if (random.nextInt(3) == 0) {
            members.add(any("\"other\":1", "\"KEY\":\"*\"", "\"other\":{\"key\":[null,1.5]}", "\"\":null"));
        }
        Collections.shuffle(members, random);
        return "{" + String.join(",", members) + "}";
    }

    private String array(FieldDescriptor field, List<?> elements) {
        boolean isMistake = mistaken.contains(values++);
        List<String> written =
                elements.stream().map(element -> value(field, element)).toList();
        return isMistake ? any(written.get(0), "\"\"", "0") : "[" + String.join(",", written) + "]";
    }

    private String value(FieldDescriptor field, Object value) {
        boolean isMistake = mistaken.contains(values++);
        String right = switch (field.getJavaType()) {
            case MESSAGE -> object((Message) value);
            case BYTE_STRING -> quoted(Base64.getEncoder().encodeToString(((ByteString) value).toByteArray()));
            case LONG -> any(value.toString(), quoted(value));
            case ENUM ->
                any(quoted(((EnumValueDescriptor) value).getName()), "" + ((EnumValueDescriptor) value).getNumber());
            case BOOLEAN -> value.toString();
            case STRING, INT, FLOAT, DOUBLE -> throw new IllegalArgumentException(field.getFullName());
        };
        if (!isMistake) {
            return right;
        }
        return switch (field.getJavaType()) {
            case BYTE_STRING ->
                any(
                        "\"YQ=\"",
                        "\"YQ== \"",
                        "\"YQ==YQ==\"",
                        "\"====\"",
                        "\"Y*Q==\"",
                        "1234",
                        "true",
                        "{}",
                        "[\"YQ==\"]",
                        "[256]",
                        "[-0]",
                        "[97.0]");
            case LONG ->
                any(
                        value + ".5",
                        quoted(""),
                        quoted("0x1"),
                        quoted("1\\n"),
                        "[" + value + "]",
                        "true",
                        "9223372036854775808");
            case ENUM -> any("true", "[" + right + "]", "2147483648");
            case BOOLEAN -> any("\"yes\"", "1", "[true]", "True");
            case MESSAGE, STRING, INT, FLOAT, DOUBLE -> any("[" + right + "]", "\"\"", "1", "false");
        };
    }

    private static String quoted(Object text) {
        return "\"" + text + "\"";
    }

    private String any(String... choices) {
        return choices[random.nextInt(choices.length)];
    }
}
