package io.ratiskv.spring.internal.diagnostics;

import io.ratiskv.spring.KvSetupException;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.AbstractBindHandler;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.UnboundConfigurationPropertiesException;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.IterableConfigurationPropertySource;

/**
 * Exempts the properties that select nothing from the rejection of unknown ones, so that one configuration serves this
 * release and the previous one. It refuses a value that asks for a behavior that does not exist.
 */
public final class RetiredProperties extends AbstractBindHandler {
    private static final ConfigurationPropertyName ROOT = ConfigurationPropertyName.of("ratis-kv");

    private static final List<Retired> ALL = List.of(
            new Retired("defaults", null),
            new Retired("cache.legacy-keys", null),
            new Retired(
                    "transactions.jta",
                    "An application with ratis-kv.transactions.group always uses the starter's JTA manager; follow"
                            + " \"Switching to the JTA manager\" in the upgrade guide."),
            new Retired("transactions.strict-startup", "Then correct each problem that the startup reports."),
            new Retired(
                    "transactions.refuse-dual-writes",
                    "Call separately() on KvTemplate or Sagas where a write must survive the rollback of its"
                            + " transaction."),
            new Retired(
                    "transactions.refuse-unjoined-writes",
                    "Set ratis-kv.transactions.join=true if this service takes part in its callers' transactions."
                            + " Otherwise call it without the header Ratis-Kv-Transaction."),
            new Retired(
                    "outbox.require-binding",
                    "Let a topic without a binding discard its messages with 'kvctl topic define TOPIC --unrouted"
                            + " discard'."),
            new Retired(
                    "sync.follows.*.strict",
                    "A follower never stores a value inexactly; accept particular fields and columns with ignore,"
                            + " optional or base64."),
            new Retired(
                    "sagas.endless-retries",
                    "Undos and steps after the pivot are retried until they succeed; use 'kvctl saga stop' to stop"
                            + " one."));

    /**
     * @param pattern the name below {@code ratis-kv}, in which one {@code *} can stand for the key of a map
     * @param stepIfFalse what to do instead of setting it to false, or null if every value is accepted
     */
    private record Retired(String pattern, @Nullable String stepIfFalse) {
        Stream<ConfigurationPropertyName> names(BindContext context) {
            String[] parts = pattern.split("\\.\\*\\.", 2);
            ConfigurationPropertyName head = ROOT.append(parts[0]);
            if (parts.length == 1) {
                return Stream.of(head);
            }
            return StreamSupport.stream(context.getSources().spliterator(), false)
                    .flatMap(source ->
                            source instanceof IterableConfigurationPropertySource all ? all.stream() : Stream.empty())
                    .filter(head::isAncestorOf)
                    .map(name -> name.chop(head.getNumberOfElements() + 1).append(parts[1]))
                    .distinct();
        }
    }

    public RetiredProperties(BindHandler parent) {
        super(parent);
    }

    @Override
    public <T> @Nullable Bindable<T> onStart(ConfigurationPropertyName name, Bindable<T> target, BindContext context) {
        if (name.equals(ROOT)) {
            ALL.forEach(retired -> refuseFalse(retired, context));
        }
        return super.onStart(name, target, context);
    }

    private static void refuseFalse(Retired retired, BindContext context) {
        if (retired.stepIfFalse() == null) {
            return;
        }
        for (ConfigurationPropertyName name : retired.names(context).toList()) {
            if (!context.getBinder().bind(name, Bindable.of(Boolean.class)).orElse(true)) {
                throw new KvSetupException(
                        name + "=false is not supported.", "Remove the property. " + retired.stepIfFalse(), null);
            }
        }
    }

    @Override
    public void onFinish(
            ConfigurationPropertyName name, Bindable<?> target, BindContext context, @Nullable Object result)
            throws Exception {
        try {
            super.onFinish(name, target, context, result);
        } catch (UnboundConfigurationPropertiesException unbound) {
            Set<ConfigurationPropertyName> accepted =
                    ALL.stream().flatMap(retired -> retired.names(context)).collect(Collectors.toSet());
            Set<ConfigurationProperty> unknown = new TreeSet<>(unbound.getUnboundProperties());
            unknown.removeIf(property -> accepted.contains(property.getName()));
            if (!unknown.isEmpty()) {
                throw new UnboundConfigurationPropertiesException(unknown);
            }
        }
    }
}
