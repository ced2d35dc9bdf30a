package io.ratiskv.cli.yaml;

import static java.util.Objects.requireNonNull;

import io.ratiskv.cli.session.UsageException;
import io.ratiskv.client.InvalidRequestException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.yaml.snakeyaml.DumperOptions.ScalarStyle;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;

/**
 * Reads the entries of a YAML mapping. The caller determines each type, so {@code no} and {@code 007} are names where a
 * name is expected. Every method throws {@link UsageException} with the line of a mistake.
 */
public final class YamlMapping {
    /** Ends the recursion of a mapping that merges itself. */
    private static final int MERGES_MAX = 100;

    private static final Pattern PASSWORD_KEY = Pattern.compile("(?is)(pass(?!word.?file)|pwd|secret).*");
    private static final Set<Tag> TEXT_TAGS = Set.of(Tag.STR, Tag.INT, Tag.FLOAT, Tag.BOOL, Tag.TIMESTAMP);

    private final Place place;
    private final String subject;
    private final String passwordAdvice;
    private final Map<String, NodeTuple> entries = new LinkedHashMap<>();
    private final Set<String> unlisted = new HashSet<>();
    private int merges;

    /**
     * Reads the keys. A missing value counts as an empty mapping.
     *
     * @param subject what the mapping describes, such as "capture customers"
     * @param passwordAdvice says where a password belongs instead of in the file
     */
    public YamlMapping(Place place, String subject, Node node, String passwordAdvice) {
        this.passwordAdvice = passwordAdvice;
        this.place = place;
        this.subject = subject;
        if (!isNull(node)) {
            add(node);
        }
    }

    static boolean isNull(Node node) {
        return node.getTag().equals(Tag.NULL);
    }

    private void add(Node node) {
        if (!(node instanceof MappingNode mapping)) {
            throw placeOf(node)
                    .error(subject + " must consist of 'key: value' entries, with a space after each colon"
                            + (node instanceof SequenceNode ? " and no leading hyphens" : ""));
        }
        Map<String, NodeTuple> own = new LinkedHashMap<>();
        List<Node> merged = new ArrayList<>();
        for (NodeTuple entry : mapping.getValue()) {
            if (!(entry.getKeyNode() instanceof ScalarNode key)) {
                throw placeOf(entry.getKeyNode()).error("a key in " + subject + " is not a name; remove its brackets");
            }
            if (key.getTag().equals(Tag.MERGE)) {
                Node value = entry.getValueNode();
                merged.addAll(value instanceof SequenceNode list ? list.getValue() : List.of(value));
                continue;
            }
            NodeTuple first = own.putIfAbsent(key.getValue(), entry);
            if (first != null) {
                throw placeOf(key)
                        .error(shown(key.getValue()) + " appears twice in " + subject + ", first in line "
                                + placeOf(first.getKeyNode()).line() + "; rename or remove one, or merge them");
            }
        }
        own.forEach(entries::putIfAbsent);
        for (Node other : merged) {
            if (++merges > MERGES_MAX) {
                throw place.error(subject + " merges itself, or more than " + MERGES_MAX + " mappings; remove a <<");
            }
            add(other);
        }
    }

    /** Quotes a key. Without a space after its colon, a key includes its value, which could be a password. */
    public static String shown(String key) {
        return "'" + key.replaceFirst("(?s)([:=]).+", "$1...") + "'";
    }

    /** Makes {@link #allow} accept this key too, without suggesting it in its message. */
    public YamlMapping allowUnlisted(String key) {
        unlisted.add(key);
        return this;
    }

    /** Rejects all other keys. */
    public YamlMapping allow(String... known) {
        for (String key : entries.keySet()) {
            if (List.of(known).contains(key) || unlisted.contains(key)) {
                continue;
            }
            if (PASSWORD_KEY.matcher(key).matches()) {
                throw place(key).error("passwords are not accepted in this file; " + passwordAdvice);
            }
            throw place(key)
                    .error("unknown key " + shown(key) + " in " + subject + "; "
                            + (key.contains(":")
                                    ? "put a space after the colon"
                                    : "check its spelling and indentation. The keys are " + String.join(", ", known)));
        }
        return this;
    }

    public List<String> keys() {
        return List.copyOf(entries.keySet());
    }

    /** Returns the keys, which are names that the user has chosen, and so are checked like values. */
    public List<String> dataKeys() {
        for (String key : entries.keySet()) {
            if (key.contains(":") && isNull(entry(key).getValueNode())) {
                throw place(key).error(shown(key) + " has no value; put a space after the colon");
            }
            text("a name in " + subject, entry(key).getKeyNode());
        }
        return keys();
    }

    public boolean has(String key) {
        return entries.containsKey(key);
    }

    public Place place() {
        return place;
    }

    public Place place(String key) {
        return placeOf(entry(key).getKeyNode());
    }

    /** Returns the mapping under a key that exists. */
    public YamlMapping mapping(String key, String itsSubject) {
        return new YamlMapping(place(key), itsSubject, entry(key).getValueNode(), passwordAdvice);
    }

    public String required(String key) {
        return text(key)
                .orElseThrow(() -> place.error(subject + " has no " + key + "; add it, indented below the name"));
    }

    public Optional<String> text(String key) {
        return Optional.ofNullable(entries.get(key)).map(entry -> text(key, entry.getValueNode()));
    }

    public Optional<Boolean> flag(String key) {
        return text(key).map(text -> switch (text.toLowerCase(Locale.ROOT)) {
            case "true", "yes", "on" -> true;
            case "false", "no", "off" -> false;
            default -> throw place(key).error(key + " must be true or false");
        });
    }

    public Optional<String[]> names(String key) {
        return Optional.ofNullable(entries.get(key)).map(entry -> {
            if (!(entry.getValueNode() instanceof SequenceNode list)) {
                throw place(key).error(key + " must be a list, such as [id, name]");
            }
            return list.getValue().stream().map(name -> text(key, name)).toArray(String[]::new);
        });
    }

    /** Parses each item of an optional list, and adds the item's line if the parser rejects it. */
    public <T> List<T> list(String key, Function<String, T> parser) {
        if (!has(key)) {
            return List.of();
        }
        if (!(entry(key).getValueNode() instanceof SequenceNode list)) {
            throw place(key).error(key + " must be a list; put its values in brackets, or write [] for none");
        }
        return list.getValue().stream()
                .map(item -> checked(placeOf(item), key, () -> parser.apply(text(key, item))))
                .toList();
    }

    /**
     * Applies an optional setting to an immutable definition, and adds the line if the definition rejects it.
     *
     * @param reader one of this mapping's methods
     */
    public <V, T> T apply(T definition, String key, Function<String, Optional<V>> reader, Function<V, T> setter) {
        return reader.apply(key)
                .map(value -> checked(place(key), key, () -> setter.apply(value)))
                .orElse(definition);
    }

    public static <T> T checked(Place place, String what, Supplier<T> creator) {
        try {
            return creator.get();
        } catch (IllegalArgumentException | InvalidRequestException e) {
            throw place.error(what + ": " + e.getMessage());
        }
    }

    private String text(String key, Node node) {
        Place at = placeOf(node);
        if (!(node instanceof ScalarNode scalar)) {
            throw at.error(key + " has a list or mapping where a single value belongs; remove the brackets or hyphens,"
                    + " or put the value in quotes");
        }
        boolean isBlock =
                scalar.getScalarStyle() == ScalarStyle.LITERAL || scalar.getScalarStyle() == ScalarStyle.FOLDED;
        String text = isBlock ? scalar.getValue().strip() : scalar.getValue();
        if (isNull(node) || text.isBlank()) {
            throw at.error(key + " has no value; add one or remove the key. A name such as null needs quotes");
        }
        if (!TEXT_TAGS.contains(node.getTag())) {
            throw at.error(key + " has a YAML tag, which is not supported; write the value itself, in quotes");
        }
        if (text.contains("${") || text.contains("{{")) {
            throw at.error(key + " contains a variable, which kvctl does not expand; write the value itself");
        }
        boolean isWrapped = scalar.isPlain()
                && node.getEndMark().getLine() > node.getStartMark().getLine()
                && text.contains(" ");
        if (isWrapped || text.chars().anyMatch(Character::isISOControl)) {
            throw at.error(key + " continues in the next line or has a control character; write it in one line, and"
                    + " check the indentation of the next");
        }
        if (!key.equals("url") && text.startsWith("jdbc:")) {
            throw at.error(key + " cannot be a URL; a URL belongs in the url of an entry under databases");
        }
        return text;
    }

    private NodeTuple entry(String key) {
        return requireNonNull(entries.get(key), key);
    }

    private Place placeOf(Node node) {
        return new Place(place.file(), node.getStartMark().getLine() + 1);
    }
}
