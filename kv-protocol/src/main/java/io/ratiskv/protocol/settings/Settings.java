package io.ratiskv.protocol.settings;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Holds the value and the source of every declared setting that has a valid value. Immutable. */
public final class Settings {
    private static final String DEFAULT = "default";

    private record Resolved(Object value, String text, String origin) {}

    /** By key, in the order of declaration. */
    private final Map<String, Resolved> values;

    private Settings(Map<String, Resolved> values) {
        this.values = values;
    }

    static Settings none() {
        return new Settings(Map.of());
    }

    /** Returns the defaults of these settings. The required ones have no value. */
    public static Settings defaults(List<Setting<?>> declared) {
        Settings defaults = none();
        for (Setting<?> setting : declared) {
            defaults = defaults.withDefault(setting);
        }
        return defaults;
    }

    Settings withDefault(Setting<?> setting) {
        return setting.defaultValue()
                .map(value -> with(setting, new Resolved(value, setting.defaultText(), DEFAULT)))
                .orElse(this);
    }

    /** Returns these settings with another value for one of them. */
    public <T> Settings with(Setting<T> setting, T value, String origin) {
        return with(setting, new Resolved(value, setting.type().printer().apply(value), origin));
    }

    private Settings with(Setting<?> setting, Resolved value) {
        Map<String, Resolved> changed = new LinkedHashMap<>(values);
        changed.put(setting.key(), value);
        return new Settings(changed);
    }

    /** Returns whether all these settings have valid values, so that a rule between them can be checked. */
    public boolean have(Setting<?>... settings) {
        return Stream.of(settings).map(Setting::key).allMatch(values::containsKey);
    }

    @SuppressWarnings("unchecked") // Only a T is stored for a Setting<T>.
    public <T> T get(Setting<T> setting) {
        return (T) resolved(setting).value();
    }

    /** Returns a setting's value as it is written. */
    public String textOf(Setting<?> setting) {
        return resolved(setting).text();
    }

    /** Describes the source of a setting's value. */
    public String originOf(Setting<?> setting) {
        return resolved(setting).origin();
    }

    public boolean isDefault(Setting<?> setting) {
        return originOf(setting).equals(DEFAULT);
    }

    /** Returns the settings that differ from their defaults, by key, for a single log line. */
    public Map<String, String> changed() {
        Map<String, String> changed = new LinkedHashMap<>();
        values.forEach((key, value) -> {
            if (!value.origin().equals(DEFAULT)) {
                changed.put(key, value.text());
            }
        });
        return changed;
    }

    private Resolved resolved(Setting<?> setting) {
        Resolved resolved = values.get(setting.key());
        if (resolved == null) {
            throw new IllegalStateException(setting.key() + " is not declared or has no valid value");
        }
        return resolved;
    }
}
