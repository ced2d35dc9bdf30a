package io.ratiskv.spring.internal.listener;

import io.ratiskv.client.AccessControl;
import io.ratiskv.client.Binding;
import io.ratiskv.client.Grant;
import io.ratiskv.client.Grant.Verb;
import io.ratiskv.client.InvalidArgumentException;
import io.ratiskv.client.InvalidRequestException;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.PermissionDeniedException;
import io.ratiskv.client.QueueInfo;
import io.ratiskv.client.QueueNotFoundException;
import io.ratiskv.client.QueueSpec;
import io.ratiskv.client.Queues;
import io.ratiskv.client.internal.local.QueueProtections;
import io.ratiskv.client.internal.support.Refusals;
import io.ratiskv.spring.KvProperties;
import io.ratiskv.spring.KvQueueProperties;
import io.ratiskv.spring.KvSetupException;
import io.ratiskv.spring.internal.support.ManagedResources;
import io.ratiskv.spring.internal.support.QueueDeclarations;
import io.ratiskv.spring.internal.support.StartupOutage;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.context.SmartLifecycle;
import org.springframework.util.function.SingletonSupplier;

/**
 * Creates the queues and bindings that the application declares as beans or properties. It never changes or removes
 * what exists. If the cluster is unreachable at startup, it retries in the background. Thread-safe.
 */
public final class KvDeclarations implements QueueDeclarations, SmartLifecycle {
    private static final Logger LOG = LoggerFactory.getLogger(KvDeclarations.class);

    private record Declared(Map<String, QueueSpec> queues, Set<Binding> bindings) {
        boolean isEmpty() {
            return queues.isEmpty() && bindings.isEmpty();
        }
    }

    private final BeanFactory beans;
    private final KvProperties properties;
    private final Supplier<KvListeners> listeners;
    private final SingletonSupplier<Declared> declared = SingletonSupplier.of(this::collect);
    private final ManagedResources resources = ManagedResources.inBackground("declarations");
    private volatile boolean done;

    KvDeclarations(BeanFactory beans, KvProperties properties, Supplier<KvListeners> listeners) {
        this.beans = beans;
        this.properties = properties;
        this.listeners = listeners;
    }

    /** The declared settings of a queue, or else the defaults. */
    private QueueSpec spec(String queue) {
        return declared.obtain().queues().getOrDefault(queue, QueueSpec.of(queue));
    }

    /**
     * Returns when everything has been declared once. Concurrent callers do not wait for each other: each step is
     * idempotent, and during an outage they would each wait for the deadlines of the others.
     */
    @Override
    public void ensure() {
        if (done || !isNeeded()) {
            return;
        }
        KvClient client = beans.getBeanProvider(KvClient.class).getIfUnique();
        if (client == null) {
            LOG.warn("Queues and bindings are not declared: there are several KvClient beans, and none is primary");
        } else if (client.queues() != null) { // Null if the client is a mock in a test.
            // Their listeners create these, with a lease.
            Set<String> temporary = listeners.get().queues(QueueListener::isTemporary);
            Set<String> visited = new HashSet<>(temporary);
            temporary.forEach(queue -> visited.add(queue + ".dead"));
            declared.obtain().queues().values().forEach(spec -> declare(client, spec, visited));
            declared.obtain().bindings().stream()
                    .filter(binding -> !temporary.contains(binding.queue()))
                    .forEach(binding -> bind(client, binding));
        }
        done = true;
    }

    /** Creates a temporary queue with the settings and bindings that are declared for it. */
    void declareTemporary(Queues queues, String queue, long lease) {
        if (declared.obtain().queues().containsKey(queue + ".dead")) {
            queues.declare(spec(queue + ".dead").withLease(lease));
        }
        queues.declare(spec(queue).withLease(lease));
        declared.obtain().bindings().stream()
                .filter(binding -> binding.queue().equals(queue))
                .forEach(binding -> queues.bind(binding.topic(), queue, binding.pattern()));
    }

    /** Creates a listener's queue. One that exists needs no permission to create it. */
    void requireQueue(Queues queues, String queue) {
        Optional<QueueInfo> present = queues.find(queue);
        if (present.isPresent()) {
            requireProtections(spec(queue), present.get());
        } else {
            queues.declare(spec(queue));
        }
    }

    private static void requireProtections(QueueSpec declared, QueueInfo present) {
        try {
            QueueProtections.require(declared, present.spec());
        } catch (InvalidArgumentException lacking) {
            throw new KvSetupException(
                    "The queue '" + declared.name() + "' lacks a declared setting: " + lacking.getMessage() + ".",
                    "Change the queue with that command, or remove the setting from the declaration.",
                    lacking);
        }
    }

    /** Creates a binding. One that exists is repeated if permitted, because that releases a withheld queue. */
    static void requireBinding(KvClient client, Binding binding) {
        Queues queues = client.queues();
        if ((lacks(client, Verb.MANAGE, binding.queue()) || lacks(client, Verb.RECEIVE, binding.topic()))
                && queues.bindings().contains(binding)) {
            return;
        }
        queues.bind(binding.topic(), binding.queue(), binding.pattern());
    }

    /** Whether the user is known not to have this grant. The request may still succeed, until roles are enforced. */
    private static boolean lacks(KvClient client, Verb verb, String name) {
        AccessControl access = client.accessControl(); // Null if the client is a mock in a test.
        return access != null
                && !access.isGranted(Grant.of(verb, KeyRange.key(name))).orElse(true);
    }

    private boolean isNeeded() {
        return properties.declarations().enabled() && !declared.obtain().isEmpty();
    }

    private void declare(KvClient client, QueueSpec spec, Set<String> visited) {
        if (!visited.add(spec.name())) {
            return;
        }
        // The dead-letter queue is created first; otherwise the cluster would create it implicitly, with the defaults.
        QueueSpec deadLetters = declared.obtain()
                .queues()
                .get(spec.deadLetterQueue().isEmpty() ? spec.name() + ".dead" : spec.deadLetterQueue());
        if (deadLetters != null) {
            declare(client, deadLetters, visited);
        }
        try {
            Queues queues = client.queues();
            boolean lacksManage = lacks(client, Verb.MANAGE, spec.name());
            // Reading needs fewer permissions than declaring. The list needs none, and is complete until roles are
            // enforced.
            Optional<QueueInfo> present = (lacksManage && lacks(client, Verb.RECEIVE, spec.name()))
                    ? queues.list().stream()
                            .filter(queue -> queue.name().equals(spec.name()))
                            .findFirst()
                    : queues.find(spec.name());
            present.ifPresent(queue -> requireProtections(spec, queue));
            boolean exists = present.isPresent();
            if (!exists && lacksManage && client.accessControl().status().required()) {
                LOG.warn("The queue '{}' is not declared: the user lacks the permission manage", spec.name());
            } else if (!exists && queues.declare(spec)) {
                LOG.info("Created the queue '{}'", spec.name());
            } else if (!spec.equals(QueueSpec.of(spec.name()))) {
                LOG.info("The queue '{}' exists and keeps its settings", spec.name());
            }
        } catch (PermissionDeniedException denied) {
            if (Refusals.isOfTokenSupplier(denied)) {
                throw denied;
            }
            // A sender may share its declarations with the consumer. If the queue is missing, each use of it fails.
            LOG.warn("The queue '{}' is not declared: {}", spec.name(), denied.getMessage());
        }
    }

    private void bind(KvClient client, Binding binding) {
        if (listeners.get().queues(QueueListener::declares).contains(binding.queue())) {
            requireQueue(client.queues(), binding.queue());
        }
        try {
            requireBinding(client, binding);
        } catch (QueueNotFoundException missing) {
            throw new KvSetupException(
                    "There is no queue '" + binding.queue() + "' to bind to the topic '" + binding.topic() + "'.",
                    "Declare the queue with a QueueSpec bean or under ratis-kv.queues, or correct the binding.",
                    missing);
        }
    }

    private Declared collect() {
        Declared all = new Declared(new LinkedHashMap<>(), new LinkedHashSet<>());
        beans.getBeanProvider(QueueSpec.class).forEach(spec -> add(all, spec));
        beans.getBeanProvider(Binding.class).forEach(all.bindings()::add);
        properties.queues().forEach((queue, settings) -> {
            try {
                if (settings.declare()) {
                    add(all, specOf(queue, settings));
                }
            } catch (InvalidRequestException invalid) {
                throw new KvSetupException(
                        "ratis-kv.queues." + queue + " has an invalid setting: " + invalid.getMessage(),
                        "Correct the property.",
                        invalid);
            }
            all.bindings().addAll(bindingsOf(queue, settings));
        });
        return all;
    }

    private static QueueSpec specOf(String queue, KvQueueProperties settings) {
        // Only what differs from an absent property is stated.
        QueueSpec spec = QueueSpec.of(queue);
        spec = settings.messagesMax() == 0 ? spec : spec.messagesMax(settings.messagesMax());
        spec = settings.bytesMax().toBytes() == 0
                ? spec
                : spec.bytesMax(settings.bytesMax().toBytes());
        spec = settings.failuresMax() == 0 ? spec : spec.failuresMax(settings.failuresMax());
        spec = settings.handlerTime().isZero() ? spec : spec.handlerTime(settings.handlerTime());
        spec = settings.dedupeTime().isZero() ? spec : spec.dedupeTime(settings.dedupeTime());
        spec = settings.deadLetterQueue().isEmpty() ? spec : spec.deadLetterQueue(settings.deadLetterQueue());
        spec = settings.overflow() == null ? spec : spec.overflow(settings.overflow());
        spec = settings.keepsExpired() ? spec.keepingExpired() : spec;
        spec = settings.holdsGroups() == null ? spec : spec.holdingGroups(settings.holdsGroups());
        KvQueueProperties.Backoff backoff = settings.backoff();
        spec = backoff == null ? spec : spec.backoff(backoff.first(), backoff.max(), backoff.multiplier());
        return settings.timeToLive() == null ? spec : spec.timeToLive(settings.timeToLive());
    }

    private static List<Binding> bindingsOf(String queue, KvQueueProperties settings) {
        return settings.bindings().entrySet().stream()
                .flatMap(topic -> (topic.getValue().isEmpty() ? List.of(Binding.ALL) : topic.getValue())
                        .stream().map(pattern -> new Binding(topic.getKey(), queue, pattern)))
                .toList();
    }

    /** A declaration without settings only names the queue, so one with settings takes precedence. */
    private static void add(Declared all, QueueSpec spec) {
        QueueSpec defaults = QueueSpec.of(spec.name());
        all.queues().merge(spec.name(), spec, (first, second) -> {
            if (!first.equals(second) && !first.equals(defaults) && !second.equals(defaults)) {
                throw new KvSetupException(
                        "The queue '" + spec.name() + "' is declared several times with different settings.",
                        "Keep its settings in one QueueSpec bean, or under ratis-kv.queues.",
                        null);
            }
            return first.equals(defaults) ? second : first;
        });
    }

    @Override
    public void start() {
        if (isNeeded()) {
            ManagedResources.Resource all =
                    new ManagedResources.Resource("The declaration of queues and bindings", () -> {
                        ensure();
                        return null;
                    });
            resources.start(List.of(all), StartupOutage.of(beans));
        }
    }

    /** Before web servers, schedulers and the application's own lifecycle beans, which may send. */
    @Override
    public int getPhase() {
        return -1;
    }

    @Override
    public void stop() {
        resources.stop();
    }

    @Override
    public boolean isRunning() {
        return resources.isRunning();
    }
}
