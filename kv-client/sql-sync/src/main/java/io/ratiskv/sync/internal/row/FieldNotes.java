package io.ratiskv.sync.internal.row;

import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Collects the fields and columns whose data a follower does not copy exactly, for its notes. Thread-safe. */
public final class FieldNotes {
    /** Values can have any number of different fields, with names of any length. */
    private static final int NAMES_MAX = 50;

    private static final int NAME_CHARACTERS_MAX = 100;

    public enum Topic {
        IGNORED("ignored fields: "),
        ROUNDED("columns with rounded numbers, which block the next load or repair until their type is wider: ");

        private final String introduction;

        Topic(String introduction) {
            this.introduction = introduction;
        }
    }

    private final Map<Topic, Set<String>> names = new EnumMap<>(Topic.class);
    private final Set<String> remarks = new TreeSet<>();
    private List<?> subject = List.of();

    /** Forgets the notes if they were made for another table or source. */
    public synchronized void concern(List<?> newSubject) {
        if (!subject.equals(newSubject)) {
            subject = newSubject;
            names.clear();
            remarks.clear();
        }
    }

    public synchronized void add(Topic topic, String name) {
        Set<String> known = names.computeIfAbsent(topic, key -> new TreeSet<>());
        if (known.size() < NAMES_MAX) {
            known.add(shortened(name));
        }
    }

    public synchronized void addSentence(String sentence) {
        remarks.add(sentence);
    }

    public static String shortened(String name) {
        return name.length() > NAME_CHARACTERS_MAX ? name.substring(0, NAME_CHARACTERS_MAX) + "..." : name;
    }

    public synchronized List<String> sentences() {
        Stream<String> lists = names.entrySet().stream()
                .map(topic -> topic.getKey().introduction
                        + String.join(", ", topic.getValue())
                        + (topic.getValue().size() == NAMES_MAX ? " and possibly more" : ""));
        return Stream.concat(lists, remarks.stream()).toList();
    }
}
