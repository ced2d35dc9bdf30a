package io.ratiskv.cli.apply;

import io.ratiskv.client.AccessStatus;
import io.ratiskv.client.Binding;
import io.ratiskv.client.BindingOwner;
import io.ratiskv.client.Grant;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.QueueSpec;
import io.ratiskv.client.Quota;
import io.ratiskv.client.TokenSubject;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.stream.Collectors;

/** Writes the definitions of a cluster as a {@link DefinitionsFile}. Equal definitions give equal text. */
public final class DefinitionsExport {
    /** Keeps the file safe after a rollback, although this release ignores the key. */
    private static final String HEADER =
            "defaults: \"0.7\" # without this line, kvctl 0.8 would remove the bindings of services\n";

    private DefinitionsExport() {}

    /** Omits the bindings of other users, which applying the file could take over. */
    public static String of(KvClient db) {
        AccessStatus status = db.accessControl().status();
        Definitions all = Definitions.of(db, status.users() + status.roles() > 0);
        Map<String, List<QueueSpec>> sources =
                all.queues.values().stream().collect(Collectors.groupingBy(QueueSpec::deadLetterQueue));
        all.queues.values().removeIf(queue -> isImplicit(queue, sources.getOrDefault(queue.name(), List.of())));

        all.owners.values().removeIf(owner -> owner.kind() == BindingOwner.Kind.USER && !owner.isCaller());
        all.bindingsByQueue.values().forEach(bindings -> bindings.retainAll(all.owners.keySet()));
        all.bindingsByQueue.values().removeIf(List::isEmpty);
        Map<String, Object> file = new LinkedHashMap<>();
        file.put("roles", section(all.roles, (name, grants) -> withQuota(role(grants), all, Quota.Holder.role(name))));
        file.put("users", section(all.users, (name, user) -> withQuota(user(user), all, Quota.Holder.user(name))));
        file.put("queues", section(all.queues, (name, queue) -> QueueEntry.exported(queue)));
        file.put("topics", section(all.topics, (name, unrouted) -> Map.of("unrouted", Syntax.word(unrouted))));
        file.put("bindings", section(all.bindingsByQueue, (name, bindings) -> bindings(bindings)));
        StringBuilder text = new StringBuilder(HEADER);
        write(file, "", text);
        return text.toString();
    }

    /** A definition would turn a dead-letter queue into an ordinary one, unless its name has the usual suffix. */
    private static boolean isImplicit(QueueSpec queue, List<QueueSpec> sources) {
        return queue.deadLetterQueue().isEmpty()
                && (!queue.name().endsWith(QueueEntry.DEAD)
                        || (sources.size() == 1 && QueueEntry.isImplied(queue, sources.get(0))));
    }

    private static <T> Map<String, Object> section(Map<String, T> items, BiFunction<String, T, Object> entry) {
        Map<String, Object> section = new LinkedHashMap<>();
        items.forEach((name, item) -> section.put(Syntax.text(name), entry.apply(name, item)));
        return section;
    }

    private static Map<String, ?> role(List<Grant> grants) {
        Map<String, Set<String>> entry = new TreeMap<>();
        for (Grant grant : grants) {
            String verb = Syntax.word(grant.verb());
            KeyRange range = grant.range().orElse(null);
            if (range == null) {
                add(entry, "cluster", verb);
            } else {
                List<Grant> both = List.of(Grant.of(Grant.Verb.READ, range), Grant.of(Grant.Verb.WRITE, range));
                add(entry, both.contains(grant) && grants.containsAll(both) ? "read-write" : verb, Syntax.text(range));
            }
        }
        return entry;
    }

    private static Map<String, ?> user(Definitions.User user) {
        Map<String, Set<String>> lists = new TreeMap<>();
        Map<String, Set<String>> issuers = new TreeMap<>();
        user.roles().forEach(role -> add(lists, "roles", Syntax.text(role)));
        for (TokenSubject subject : user.subjects()) {
            String account = subject.subject().replaceFirst("^system:serviceaccount:(.*):", "$1/");
            if (Syntax.SERVICE_ACCOUNT.matcher(account).matches()
                    && Syntax.serviceAccount(account).equals(subject)) {
                add(lists, "service-accounts", account);
            } else {
                add(issuers, Syntax.text(subject.issuer()), Syntax.text(subject.subject()));
            }
        }
        return with(lists, "subjects", issuers);
    }

    private static Map<String, ?> bindings(List<Binding> bindings) {
        Map<String, Set<String>> topics = new TreeMap<>();
        bindings.forEach(binding -> add(topics, Syntax.text(binding.topic()), Syntax.text(binding.pattern())));
        return topics;
    }

    private static Map<String, ?> withQuota(Map<String, ?> entry, Definitions all, Quota.Holder holder) {
        Map<String, String> limits = new TreeMap<>();
        all.quotasOf(holder).forEach(quota -> limits.put(Syntax.word(quota.resource()), Syntax.text(quota)));
        return with(entry, "quota", limits);
    }

    private static Map<String, ?> with(Map<String, ?> entry, String key, Map<String, ?> value) {
        Map<String, Object> extended = new LinkedHashMap<>(entry);
        if (!value.isEmpty()) {
            extended.put(key, value);
        }
        return extended;
    }

    private static void add(Map<String, Set<String>> lists, String key, String item) {
        lists.computeIfAbsent(key, any -> new TreeSet<>()).add(item);
    }

    private static void write(Map<?, ?> mapping, String indent, StringBuilder text) {
        mapping.forEach((key, value) -> {
            text.append(indent).append(scalar(key)).append(':');
            if (value instanceof Map<?, ?> inner) {
                text.append(inner.isEmpty() && !indent.isEmpty() ? " {}\n" : "\n");
                write(inner, indent + "  ", text);
            } else if (value instanceof Set<?> items) {
                text.append(
                        items.stream().map(DefinitionsExport::scalar).collect(Collectors.joining(", ", " [", "]\n")));
            } else {
                text.append(' ').append(scalar(value)).append('\n');
            }
        });
    }

    private static String scalar(Object value) {
        String text = value.toString();
        return text.matches("(?i)(?!null$)\\w[\\w./*-]*") ? text : "'" + text.replace("'", "''") + "'";
    }
}
