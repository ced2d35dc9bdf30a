package io.ratiskv.spring.internal.support;

import io.ratiskv.client.internal.defaults.Defaults;
import io.ratiskv.spring.KvSetupException;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

/** Reads {@code ratis-kv.defaults}, also before any bean exists. */
public final class ChosenDefaults {
    private ChosenDefaults() {}

    public static Defaults of(Environment environment) {
        try {
            return Defaults.parse(Binder.get(environment)
                    .bind("ratis-kv.defaults", String.class)
                    .orElse(""));
        } catch (IllegalArgumentException invalid) {
            throw new KvSetupException(
                    "ratis-kv.defaults has an invalid value: " + invalid.getMessage(),
                    "Correct ratis-kv.defaults. In YAML, put it in quotes, because 0.10 is otherwise read as 0.1.",
                    invalid);
        }
    }

    /** Returns the value of a setting, or else whether the chosen defaults select its change. */
    public static boolean isOn(
            String setting, Defaults.Change change, Environment environment, ObjectProvider<Defaults> defaults) {
        return Binder.get(environment)
                .bind(setting, Boolean.class)
                .orElseGet(() -> defaults.getIfAvailable(() -> of(environment)).selects(change, setting));
    }
}
