package io.ratiskv.cli.bulk;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Merges the documents of one settings file. Conditions on profiles are evaluated as in Spring Boot, and any other
 * condition is rejected. A single document is taken as it is, or rejected if it does not apply.
 */
final class SpringDocuments {
    // Names in the form of canonical().
    private static final String CONDITIONS = "spring.config.activate.";
    private static final String ON_PROFILE = CONDITIONS + "onprofile";
    /** The form of {@link #ON_PROFILE} before Spring Boot 2.4. */
    private static final String PROFILES = "spring.profiles";

    private static final String ACTIVE = "spring.profiles.active";
    private static final String DEFAULT = "spring.profiles.default";
    private static final String INCLUDE = "spring.profiles.include";
    private static final String GROUP = "spring.profiles.group.";
    private static final Pattern OUTSIDE_BRACKETS = Pattern.compile("(?:^|])[^\\[]+");

    private final String separator;
    private final Set<String> given;
    private final List<List<Setting>> documents = new ArrayList<>();
    private final List<String> notes = new ArrayList<>();

    /**
     * Creates an empty set of documents.
     *
     * @param separator separates the parts of a setting's name
     * @param given the profiles of the command line, or else {@code default} is active. The file's own choice is usually
     *     that for a developer's machine, so it must not reach a cluster unasked
     */
    SpringDocuments(String separator, Set<String> given) {
        this.separator = separator;
        this.given = given;
    }

    void begin() {
        documents.add(new ArrayList<>());
    }

    /** Adds a setting to the current document. */
    void add(String name, String value, long line) {
        documents.get(documents.size() - 1).add(new Setting(name, value, line));
    }

    /** Returns the settings that apply. Call it once, after the last setting was added. */
    List<Setting> settings() throws BadRowException {
        if (documents.size() == 1 && !hasConditions()) {
            return documents.get(0);
        }
        Set<String> active = hasConditions() ? activeProfiles() : Set.of();
        // Only a condition shows that the file is Spring's.
        UnaryOperator<String> identity = hasConditions() ? this::relaxed : UnaryOperator.identity();
        Set<String> leftOut = new LinkedHashSet<>();
        List<List<Setting>> applied = new ArrayList<>();
        for (List<Setting> document : documents) {
            List<String> expressions = expressions(document);
            boolean applies = expressions.isEmpty();
            for (String expression : expressions) {
                applies |= ProfileExpression.matches(expression, active);
            }
            if (applies) {
                requireEvaluated(document, !expressions.isEmpty());
                applied.add(document);
            } else {
                leftOut.addAll(expressions);
            }
        }
        if (applied.isEmpty() && !leftOut.isEmpty()) {
            throw new BadRowException("all settings are for other profiles (" + String.join(", ", leftOut)
                    + "): name the profile with --profile, or remove the condition");
        }
        if (!leftOut.isEmpty()) {
            notes.add("skipped the settings for these profiles: " + String.join(", ", leftOut)
                    + "; --profile selects others");
        }
        return documents.size() == 1 ? documents.get(0) : merged(applied, identity);
    }

    /** Returns what the user should know about the result of {@link #settings}. */
    List<String> notes() {
        return notes;
    }

    boolean hasConditions() {
        return documents.stream().flatMap(List::stream).anyMatch(this::isCondition);
    }

    /** Finds the active profiles. Only documents without a condition can select them. */
    private Set<String> activeProfiles() throws BadRowException {
        Map<String, List<String>> common = new HashMap<>();
        Deque<String> pending = new ArrayDeque<>();
        for (List<Setting> document : documents) {
            if (expressions(document).isEmpty()) {
                Map<String, List<String>> lists = profileLists(document);
                common.putAll(lists);
                pending.addAll(lists.getOrDefault(INCLUDE, List.of()));
            }
        }
        for (String choice : List.of(ACTIVE, DEFAULT)) {
            List<String> chosen = common.getOrDefault(choice, List.of());
            if (given.isEmpty() && !chosen.stream().allMatch("default"::equals)) {
                throw new BadRowException(choice + " is " + String.join(",", chosen) + ", which may be meant only for a"
                        + " developer's machine: name the profiles with --profile, or write --profile default");
            }
        }
        pending.addAll(given.isEmpty() ? Set.of("default") : given);
        pending.removeIf(String::isBlank);
        Set<String> active = new LinkedHashSet<>();
        while (!pending.isEmpty()) {
            String profile = pending.remove().strip();
            if (hasVariable(profile)) {
                throw new BadRowException("the profile '" + profile + "' has a variable, which kvctl does not expand:"
                        + " write its value, or remove it and name the profile with --profile");
            }
            if (active.add(profile)) {
                pending.addAll(common.getOrDefault(GROUP + profile, List.of()));
            }
        }
        if (!active.equals(given) && !active.equals(Set.of("default"))) {
            notes.add("the active profiles are: " + String.join(", ", active));
        }
        return active;
    }

    /** Returns the profile expressions of a document, which applies if there is none or if one of them matches. */
    private List<String> expressions(List<Setting> document) throws BadRowException {
        Map<String, List<String>> lists = profileLists(document);
        List<String> expressions = new ArrayList<>(lists.getOrDefault(ON_PROFILE, List.of()));
        expressions.addAll(lists.getOrDefault(PROFILES, List.of()));
        for (String expression : expressions) {
            if (hasVariable(expression)) {
                throw new BadRowException("the profile '" + expression
                        + "' has a variable, which kvctl does not expand: write its value");
            }
        }
        return expressions;
    }

    /** Rejects a document that would be loaded although a part of it, which decides what applies, was ignored. */
    private void requireEvaluated(List<Setting> document, boolean isConditional) throws BadRowException {
        for (Setting setting : document) {
            String name = canonical(setting);
            boolean isUnknown = name.startsWith(CONDITIONS)
                    && !name.equals(ON_PROFILE)
                    && !setting.value().isEmpty();
            if (isUnknown) {
                throw new BadRowException("the condition " + setting.name() + " cannot be evaluated outside the"
                        + " application: replace it with spring.config.activate.on-profile, or remove its document");
            }
            if (isConditional && (name.equals(INCLUDE) || name.startsWith(GROUP))) {
                throw new BadRowException(setting.name() + " is in a document for a profile, which Spring Boot"
                        + " rejects: move it to a document without a condition");
            }
        }
    }

    /** Reads the settings that name profiles, by canonical name. Each is a value with commas or has numbered elements. */
    private Map<String, List<String>> profileLists(List<Setting> document) {
        Map<String, Map<String, String>> elements = new HashMap<>();
        for (Setting setting : document) {
            String name = canonical(setting);
            if (name.startsWith(PROFILES) || name.equals(ON_PROFILE)) {
                // The last of two lines with the same name wins.
                elements.computeIfAbsent(name, _ -> new LinkedHashMap<>())
                        .put(setting.name().substring(setting.root().length()), setting.value());
            }
        }
        Map<String, List<String>> lists = new HashMap<>();
        elements.forEach((name, byIndex) -> {
            String joined = byIndex.get("");
            lists.put(name, joined == null ? List.copyOf(byIndex.values()) : split(joined));
        });
        return lists;
    }

    private static List<String> split(String joined) {
        return joined.isBlank()
                ? List.of()
                : Stream.of(joined.split(",", -1)).map(String::strip).toList();
    }

    /** Maven replaces {@code @name@}. */
    private static boolean hasVariable(String profile) {
        return profile.contains("${") || profile.matches("@.+@");
    }

    /**
     * A later document replaces a list as a whole, as in Spring Boot. Another spelling of a setting keeps its key, by
     * which it may be read, but gets the later value.
     */
    private List<Setting> merged(List<List<Setting>> applied, UnaryOperator<String> identity) {
        // The documents are read from the last to the first. These hold what the later ones define.
        Set<String> lists = new HashSet<>();
        Map<String, Setting> singles = new HashMap<>();
        List<Setting> merged = new ArrayList<>();
        for (List<Setting> document : applied.reversed()) {
            for (Setting setting : document.reversed()) {
                String root = identity.apply(setting.root());
                if (isCondition(setting) || lists.contains(root) || (setting.isInList() && singles.containsKey(root))) {
                    continue;
                }
                Setting later = singles.getOrDefault(identity.apply(setting.name()), setting);
                merged.add(
                        later.name().equals(setting.name())
                                ? setting
                                : new Setting(setting.name(), later.value(), later.line()));
            }
            for (Setting setting : document.reversed()) {
                if (setting.isInList()) {
                    lists.add(identity.apply(setting.root()));
                } else {
                    singles.putIfAbsent(identity.apply(setting.name()), setting);
                }
            }
        }
        return merged.reversed();
    }

    /** Spring ignores case, hyphens and underscores, except in brackets. */
    private String relaxed(String name) {
        return OUTSIDE_BRACKETS
                .matcher(name.replace(separator, "."))
                .replaceAll(part -> Matcher.quoteReplacement(
                        part.group().toLowerCase(Locale.ROOT).replace("-", "").replace("_", "")));
    }

    private boolean isCondition(Setting setting) {
        String name = canonical(setting);
        return name.startsWith(CONDITIONS) || name.equals(PROFILES);
    }

    /** Returns the relaxed name without an index. The name of a group keeps its spelling. */
    private String canonical(Setting setting) {
        String name = setting.root().replace("[]", "").replace(separator, ".");
        String relaxed = relaxed(name);
        return relaxed.startsWith(GROUP) ? GROUP + name.split("\\.", 4)[3] : relaxed;
    }
}
