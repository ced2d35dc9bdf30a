package io.ratiskv.cli.bulk;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Merges the documents of one settings file. As in Spring Boot, if there are several, a document that names a profile
 * applies only if that profile is active. Otherwise the last profile's values would override the defaults.
 */
final class SpringDocuments {
    private static final String CONDITION = "spring\\.(config\\.activate\\.on-profile|profiles)(\\[\\d+])?";

    private final String separator;
    private final Set<String> active;
    private final List<List<Setting>> documents = new ArrayList<>();
    private final Set<String> leftOut = new LinkedHashSet<>();

    /**
     * Creates an empty set of documents.
     *
     * @param separator separates the parts of a setting's name
     * @param active the active profiles; if empty, the profile {@code default} is active
     */
    SpringDocuments(String separator, Set<String> active) {
        this.separator = separator;
        this.active = active.isEmpty() ? Set.of("default") : active;
    }

    void begin() {
        documents.add(new ArrayList<>());
    }

    /** Adds a setting to the current document. */
    void add(String name, String value, long line) {
        documents.get(documents.size() - 1).add(new Setting(name, value, line));
    }

    List<Setting> settings() {
        if (documents.size() == 1) {
            return documents.get(0);
        }
        List<Setting> settings = new ArrayList<>();
        for (List<Setting> document : documents) {
            List<String> profiles = document.stream()
                    .filter(this::isCondition)
                    .flatMap(condition -> Arrays.stream(condition.value().split(",")))
                    .map(String::strip)
                    .toList();
            if (profiles.isEmpty() || profiles.stream().anyMatch(this::isActive)) {
                removeOverriddenLists(settings, document);
                document.stream().filter(setting -> !isCondition(setting)).forEach(settings::add);
            } else {
                leftOut.addAll(profiles);
            }
        }
        return settings;
    }

    /** A later document replaces a list as a whole, as in Spring Boot. */
    private static void removeOverriddenLists(List<Setting> earlier, List<Setting> document) {
        Set<String> roots = document.stream().map(Setting::root).collect(Collectors.toSet());
        Set<String> lists =
                document.stream().filter(Setting::isInList).map(Setting::root).collect(Collectors.toSet());
        earlier.removeIf(setting -> (setting.isInList() ? roots : lists).contains(setting.root()));
    }

    /** Returns the profiles whose documents were skipped. */
    Set<String> leftOut() {
        return leftOut;
    }

    private boolean isCondition(Setting setting) {
        return setting.name().replace(separator, ".").matches(CONDITION);
    }

    private boolean isActive(String profile) {
        return profile.startsWith("!") ? !active.contains(profile.substring(1)) : active.contains(profile);
    }
}
