package io.ratiskv.spring.internal.config;

import io.ratiskv.client.KvClient;
import io.ratiskv.client.KvException;
import io.ratiskv.client.Range;
import io.ratiskv.client.RangeResult;
import io.ratiskv.spring.KvSetupException;
import java.util.List;
import java.util.Map;
import org.apache.commons.logging.Log;
import org.springframework.boot.context.config.ConfigData;
import org.springframework.boot.context.config.ConfigDataLoader;
import org.springframework.boot.context.config.ConfigDataLoaderContext;
import org.springframework.boot.logging.DeferredLogFactory;

/** Reads an import from the store before the application starts. */
final class KvConfigLoader implements ConfigDataLoader<KvConfigResource> {
    /** Logging is not initialized yet; Boot writes these messages once it is. */
    private final Log log;

    KvConfigLoader(DeferredLogFactory logs) {
        this.log = logs.getLog(KvConfigLoader.class);
    }

    @Override
    public ConfigData load(ConfigDataLoaderContext context, KvConfigResource resource) {
        KvPropertySource running = resource.running();
        return new ConfigData(List.of(running != null ? running : read(resource)));
    }

    private KvPropertySource read(KvConfigResource resource) {
        String prefix = resource.prefix();
        try (KvClient client = KvConfigResource.connect(resource.properties())) {
            RangeResult found = client.range(Range.prefix(prefix));
            Map<String, String> values = KeyLayout.valuesOf(
                    prefix, found.entries(), resource.properties().consulFormat());
            warnOfMisspelling(resource, values);
            return new KvPropertySource(prefix, resource.properties(), values, found.revision());
        } catch (KvException unreachable) {
            String problem = "The settings of spring.config.import=" + resource + " cannot be read from the cluster at"
                    + " ratis-kv.endpoints="
                    + String.join(",", resource.properties().endpoints()) + ": " + unreachable.getMessage();
            if (resource.isOptional()) {
                log.warn(problem + ". The application starts without them and applies them when they can be read.");
                return new KvPropertySource(prefix, resource.properties(), Map.of(), 0);
            }
            throw new KvSetupException(
                    problem,
                    "Start the cluster, correct ratis-kv.endpoints, or write optional:" + resource
                            + " to start without these settings.",
                    unreachable);
        }
    }

    private void warnOfMisspelling(KvConfigResource resource, Map<String, String> values) {
        if (values.isEmpty()) {
            String message = "spring.config.import=" + resource + " matches no key, so the application starts without"
                    + " these settings. Check the prefix; 'kvctl ls' lists the keys.";
            if (resource.isOptional()) {
                log.info(message);
            } else {
                log.warn(message);
            }
        } else if (!resource.prefix().endsWith("/")
                && values.keySet().stream().anyMatch(name -> name.startsWith("/"))) {
            log.warn("spring.config.import=" + resource + " gives property names that begin with '/', and also matches"
                    + " longer prefixes. Write " + resource + "/ instead.");
        } else {
            KeyLayout.nameOfConsul(values)
                    .ifPresent(
                            name -> log.warn(
                                    "spring.config.import=" + resource + " has the key " + name + ", which binds"
                                            + " to no property of a bean. If it comes from Spring Cloud Consul, set ratis-kv.consul-format."));
        }
    }
}
