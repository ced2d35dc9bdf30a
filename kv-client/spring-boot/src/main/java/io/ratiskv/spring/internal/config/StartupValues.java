package io.ratiskv.spring.internal.config;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName.Form;

/** Tracks the changes that have no effect although their beans were updated, because a value was used only once. */
final class StartupValues {
    private static final String BOOT = "org.springframework.boot.";

    /** The sources of Spring Boot and Spring Cloud, which do not derive their values from an import. */
    private static final Predicate<String> IS_INDEPENDENT = Pattern.compile(
                    "commandLineArgs|system(Properties|Environment)"
                            + "|spring.application.json|servlet.*|jndiProperties|server.ports|manager|decrypted.*|bootstrapProperties.*"
                            + "|ratis-kv:.*|Config (resource|tree) .*|applicationConfig: .*|configserver:.*|.* Test Properties")
            .asMatchPredicate();

    private final Map<PropertiesBean, Map<ConfigurationPropertyName, String>> ofBoot = new HashMap<>();
    private final Map<String, String> imported = new HashMap<>();

    /** Records a change of a running bean. */
    void changed(PropertiesBean bean, EnvironmentSnapshot before) {
        if (bean.type().getName().startsWith(BOOT)
                && ofBoot.keySet().stream().noneMatch(known -> known.name().equals(bean.name()))) {
            ofBoot.put(bean, before.under(bean.prefix()));
        }
    }

    /** Records an applied change. Returns the beans and properties that need a restart, with the reason. */
    Map<String, String> outdated(EnvironmentSnapshot before, EnvironmentSnapshot after) {
        Map<String, String> outdated = new TreeMap<>();
        ofBoot.forEach((bean, held) -> EnvironmentSnapshot.differences(held, after.under(bean.prefix())).stream()
                .filter(name -> BeanProperty.of(
                                bean.type(), name.getElement(bean.prefix().getNumberOfElements(), Form.UNIFORM))
                        .exists())
                .sorted()
                .findFirst()
                .ifPresent(name -> outdated.put(bean.name(), "Spring Boot uses " + name + " only at startup")));
        Set<String> changed = EnvironmentSnapshot.differences(before.imported(), after.imported());
        changed.retainAll(before.imported().keySet());
        changed.forEach(name -> imported.putIfAbsent(name, before.imported().get(name)));
        imported.forEach((name, held) -> after.sourceBeforeImports(name)
                .filter(IS_INDEPENDENT.negate())
                .filter(source -> !held.equals(after.imported().get(name)))
                .ifPresent(source -> outdated.put(
                        name, "the property source '" + source + "' precedes the import, and may have copied it")));
        return outdated;
    }
}
