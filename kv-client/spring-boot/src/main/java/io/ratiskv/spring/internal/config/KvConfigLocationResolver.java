package io.ratiskv.spring.internal.config;

import io.ratiskv.spring.KvProperties;
import io.ratiskv.spring.KvSetupException;
import java.util.List;
import java.util.regex.Pattern;
import org.springframework.boot.context.config.ConfigDataLocation;
import org.springframework.boot.context.config.ConfigDataLocationResolver;
import org.springframework.boot.context.config.ConfigDataLocationResolverContext;
import org.springframework.core.Ordered;

/** Resolves {@code ratis-kv:PREFIX} in {@code spring.config.import}. */
final class KvConfigLocationResolver implements ConfigDataLocationResolver<KvConfigResource>, Ordered {
    static final String SCHEME = "ratis-kv:";

    /** Includes misspellings, which Boot would take for a directory and, after {@code optional:}, ignore. */
    private static final Pattern SIMILAR_SCHEME = Pattern.compile("(?i)ratis[-_. ]?(kv)?:");

    /** Runs before the resolver for files, which accepts every location. */
    @Override
    public int getOrder() {
        return -1;
    }

    @Override
    public boolean isResolvable(ConfigDataLocationResolverContext context, ConfigDataLocation location) {
        return SIMILAR_SCHEME.matcher(location.getValue()).lookingAt();
    }

    @Override
    public List<KvConfigResource> resolve(ConfigDataLocationResolverContext context, ConfigDataLocation location) {
        if (!location.hasPrefix(SCHEME)) {
            throw new KvSetupException(
                    "spring.config.import=" + location + " is misspelled.",
                    "Start the location with " + SCHEME + ", for example ratis-kv:config/shop/.",
                    null);
        }
        String prefix = location.getNonPrefixedValue(SCHEME);
        if (prefix.isEmpty()) {
            throw new KvSetupException(
                    "spring.config.import=ratis-kv: has no key prefix.",
                    "Add the prefix of the keys to import, for example ratis-kv:config/shop/.",
                    null);
        }
        List<KvPropertySource> running = KvConfigInitializer.runningImports(context.getBinder());
        KvProperties properties = running.isEmpty()
                ? context.getBinder().bindOrCreate("ratis-kv", KvProperties.class)
                : running.get(0).connection();
        KvPropertySource same = running.stream()
                .filter(source -> source.prefix().equals(prefix))
                .findFirst()
                .orElse(null);
        return List.of(new KvConfigResource(prefix, properties, location.isOptional(), same));
    }
}
