package io.ratiskv.spring.internal.config;

import io.ratiskv.client.internal.support.ApplicationCode;
import io.ratiskv.spring.KvConfig;
import io.ratiskv.spring.KvConfigChangedEvent;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MutablePropertySources;

/**
 * Applies or rejects each change of the imported settings as a whole, and keeps their state for metrics and health.
 * Thread-safe.
 */
final class ImportedSettings implements KvConfig {
    private static final Logger LOG = LoggerFactory.getLogger(KvConfig.class);

    private final ConfigurableApplicationContext context;
    private final BeanRefresher refresher;

    /** What was rejected last, so that it is checked and logged once. */
    private Map<String, Map<String, String>> rejectedImports = Map.of();

    private volatile @Nullable String rejection;
    private volatile @Nullable String readFailure;
    private volatile Map<String, String> restartRequired = Map.of();

    ImportedSettings(ConfigurableApplicationContext context) {
        this.context = context;
        this.refresher = new BeanRefresher(context);
    }

    @Override
    public <T> Supplier<T> latest(Class<T> type) {
        return refresher.latest(type);
    }

    /** @param imports the values of the imports at this revision, by prefix */
    synchronized void offer(Map<String, Map<String, String>> imports, long revision) {
        if (readFailure != null) {
            LOG.info("The imported settings can be read again");
            readFailure = null;
        }
        Set<String> changed = new TreeSet<>();
        for (KvPropertySource source : sources()) {
            changed.addAll(EnvironmentSnapshot.differences(source.values(), valuesOf(source, imports)));
        }
        if (changed.isEmpty()) {
            accept(imports, revision);
        } else if (!imports.equals(rejectedImports)) {
            change(imports, revision, changed);
        }
    }

    private void change(Map<String, Map<String, String>> imports, long revision, Set<String> changed) {
        BeanRefresher.Checked checked;
        try {
            checked = refresher.check(imports);
        } catch (BeanRefresher.RejectedChangeException rejected) {
            reject(imports, revision, String.valueOf(rejected.getMessage()));
            return;
        } catch (RuntimeException | LinkageError failure) {
            LOG.debug("The changed settings cannot be used", FailureDescriptions.withoutValues(failure));
            reject(imports, revision, FailureDescriptions.describe(failure));
            return;
        }
        Map<String, Map<String, String>> previous = new LinkedHashMap<>();
        sources().forEach(source -> previous.put(source.prefix(), source.values()));
        long previousRevision = revision();
        replace(imports, previousRevision, checked);
        Map<String, String> outdated = refresher.apply(checked);
        Optional<String> refusal = refresher.createScopedBeans(checked);
        if (refusal.isPresent()) {
            BeanRefresher.Checked reversal = refresher.reversal(previous);
            replace(previous, previousRevision, reversal);
            report(refresher.apply(reversal));
            boolean isCausedByChange = refresher.createScopedBeans(reversal).isEmpty();
            // A bean that also fails with the old values may be waiting for another service: the next read tries again.
            reject(isCausedByChange ? imports : Map.of(), revision, refusal.get());
            return;
        }
        accept(imports, revision);
        LOG.info("Applied the settings of revision {}; changed: {}", revision, changed);
        report(outdated);
        ApplicationCode.run(
                () -> context.publishEvent(new KvConfigChangedEvent(this, changed)),
                failure ->
                        LOG.error("A listener of KvConfigChangedEvent failed; the settings remain applied", failure));
    }

    private void report(Map<String, String> outdated) {
        outdated.forEach((bean, reason) -> {
            if (!reason.equals(restartRequired.get(bean))) {
                LOG.warn(
                        "{} '{}' keeps its old settings until the application restarts: {}",
                        context.containsBean(bean) ? "Bean" : "Property",
                        bean,
                        reason);
            }
        });
        restartRequired = outdated;
    }

    /** In this order, no reader sees ciphertext. */
    private void replace(Map<String, Map<String, String>> imports, long revision, BeanRefresher.Checked change) {
        MutablePropertySources all = context.getEnvironment().getPropertySources();
        Map<String, Object> both = Decryption.valuesIn(all);
        both.putAll(change.decrypted());
        Decryption.replace(all, both);
        replace(imports, revision);
        Decryption.replace(all, change.decrypted());
    }

    private void replace(Map<String, Map<String, String>> imports, long revision) {
        sources().forEach(source -> source.replace(valuesOf(source, imports), revision));
    }

    private void accept(Map<String, Map<String, String>> imports, long revision) {
        replace(imports, revision);
        rejectedImports = Map.of();
        rejection = null;
    }

    private void reject(Map<String, Map<String, String>> imports, long revision, String reason) {
        LOG.error(
                "Rejected the settings of revision {}: {}. The application keeps those of revision {} until they are"
                        + " corrected in the store.",
                revision,
                reason,
                revision());
        rejectedImports = imports;
        rejection = "revision " + revision + ": " + reason;
    }

    private static Map<String, String> valuesOf(KvPropertySource source, Map<String, Map<String, String>> imports) {
        return imports.getOrDefault(source.prefix(), source.values());
    }

    /** Rejects a revision whose keys cannot be converted to properties. */
    synchronized void refuse(long revision, String reason) {
        readFailure = null;
        String earlier = rejection;
        if (earlier == null || !earlier.endsWith(reason)) {
            reject(Map.of(), revision, reason);
        }
    }

    /** Returns the imports whose changes cannot reach the application, because another library has copied them. */
    static Set<String> unwatched(ConfigurableEnvironment environment) {
        Set<String> names = new TreeSet<>();
        environment.getPropertySources().forEach(source -> names.add(source.getName()));
        for (String location : Binder.get(environment)
                .bind("spring.config.import", String[].class)
                .orElse(new String[0])) {
            names.addAll(List.of(location.strip().replace("optional:", "").split(";")));
        }
        names.removeIf(name -> !name.startsWith(KvConfigLocationResolver.SCHEME));
        KvPropertySource.in(environment).forEach(source -> names.remove(source.getName()));
        return names;
    }

    void readFailed(RuntimeException failure) {
        if (readFailure == null) {
            LOG.warn("The imported settings cannot be read and may become outdated; retrying: {}", failure.toString());
        }
        readFailure = failure.toString();
    }

    List<KvPropertySource> sources() {
        return KvPropertySource.in(context.getEnvironment());
    }

    /** The revision of the store at which the applied settings were last confirmed; 0 if they were never read. */
    long revision() {
        return sources().stream().mapToLong(KvPropertySource::revision).min().orElse(0);
    }

    boolean isRejected() {
        return rejection != null;
    }

    boolean isUnreachable() {
        return readFailure != null;
    }

    /** The reasons, by bean. */
    Map<String, String> restartRequired() {
        return restartRequired;
    }

    /** For the health endpoint. Contains no values. */
    Map<String, Object> details() {
        Map<String, Object> details = new LinkedHashMap<>();
        details.put("revision", revision());
        Map<String, Integer> keys = new LinkedHashMap<>();
        sources().forEach(source -> keys.put(source.prefix(), source.values().size()));
        details.put("keys", keys);
        details.put("rejected", rejection);
        details.put("unreachable", readFailure);
        Set<String> unwatched = unwatched(context.getEnvironment());
        details.put("unwatched", unwatched.isEmpty() ? null : unwatched);
        Map<String, String> outdated = restartRequired;
        details.put("restartRequired", outdated.isEmpty() ? null : outdated);
        details.values().removeIf(Objects::isNull);
        return details;
    }
}
