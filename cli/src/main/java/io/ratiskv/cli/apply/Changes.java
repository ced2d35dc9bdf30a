package io.ratiskv.cli.apply;

import io.ratiskv.cli.session.UsageException;
import io.ratiskv.client.AccessControl;
import io.ratiskv.client.AccessStatus;
import io.ratiskv.client.Binding;
import io.ratiskv.client.Grant;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.QueueSpec;
import io.ratiskv.client.Queues;
import io.ratiskv.client.Quota;
import io.ratiskv.client.TokenSubject;
import io.ratiskv.client.Unrouted;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Computes the requests that make a cluster match a file. Grants, roles and bindings are added before any are removed,
 * so that replacing one refuses no request and loses no message, and the cluster always has an administrator.
 */
public final class Changes {
    /**
     * One difference, and the request that removes it.
     *
     * @param action add, change or remove
     * @param object such as "role orders"
     * @param detail the affected part of the object; empty for the object itself
     */
    public record Change(String action, String object, String detail, Runnable request) {}

    /** The Helm chart creates each of them with a role of the same name. */
    private static final Set<String> CHART_USERS = Set.of("backup", "monitoring");

    private final DefinitionsFile file;
    private final Definitions wanted;
    private final Definitions present;
    private final AccessControl access;
    private final Queues queues;
    private final List<Change> early = new ArrayList<>();
    private final List<Change> late = new ArrayList<>();

    // What the cluster has afterwards.
    private final Map<String, Definitions.User> users = new TreeMap<>();
    private final Map<String, List<Grant>> roles = new TreeMap<>();

    private Changes(DefinitionsFile file, Definitions present, AccessControl access, Queues queues) {
        this.file = file;
        this.wanted = file.wanted;
        this.present = present;
        this.access = access;
        this.queues = queues;
    }

    /**
     * Reads the cluster, and returns the changes in the order in which they must be made.
     *
     * @param access makes the changes of users and roles
     * @param prune whether to remove the users and roles that the file does not name
     * @throws UsageException if the file does not fit the cluster
     */
    public static List<Change> of(
            DefinitionsFile file, KvClient db, AccessControl access, boolean prune, Consumer<String> notes) {
        boolean withAccess = prune || !file.wanted.users.isEmpty() || !file.wanted.roles.isEmpty();
        Changes changes = new Changes(file, Definitions.of(db, withAccess), access, db.queues());
        AccessStatus status = access.status();
        String caller = status.isMember() ? "" : status.self();
        changes.chooseUsersAndRoles(prune, notes);
        changes.requireAdministrator(caller);
        changes.queuesAndTopics();
        changes.usersAndRoles(caller);
        return Stream.concat(changes.early.stream(), changes.late.stream()).toList();
    }

    private void chooseUsersAndRoles(boolean prune, Consumer<String> notes) {
        roles.putAll(present.roles);
        users.putAll(present.users);
        if (prune) {
            users.entrySet()
                    .removeIf(user -> wanted.users.containsKey(user.getKey())
                            || !CHART_USERS.contains(user.getKey())
                            || !user.getValue().roles().contains(user.getKey()));
            roles.keySet()
                    .retainAll(users.values().stream()
                            .flatMap(user -> user.roles().stream())
                            .toList());
            users.keySet().forEach(name -> notes.accept("user " + name + " and its roles stay, for the Helm chart"));
        }
        roles.putAll(wanted.roles);
        users.putAll(wanted.users);
    }

    private void requireAdministrator(String caller) {
        List<String> before = administrators(present.users, present.roles);
        List<String> after = administrators(users, roles);
        if (after.isEmpty() && !before.isEmpty()) {
            throw new UsageException("the file would remove the last administrator, so nothing was changed; list an"
                    + " enabled user such as " + before.get(0) + ", and its role with 'cluster: [admin]'");
        }
        if (before.contains(caller) && !after.contains(caller)) {
            throw new UsageException(
                    "the file would take the grant admin from " + caller + ", who needs it to finish,"
                            + " so nothing was changed; apply it as an administrator who stays, or with a member's certificate");
        }
    }

    private List<String> administrators(Map<String, Definitions.User> among, Map<String, List<Grant>> grants) {
        Predicate<String> administers =
                role -> grants.getOrDefault(role, List.of()).contains(Grant.of(Grant.Verb.ADMIN));
        return among.entrySet().stream()
                .filter(user -> user.getValue().roles().stream().anyMatch(administers))
                .map(Map.Entry::getKey)
                .filter(name -> !present.disabledUsers.contains(name))
                .toList();
    }

    private void queuesAndTopics() {
        Set<String> known = new HashSet<>(present.queues.keySet());
        wanted.queues.forEach((name, spec) -> {
            String object = "queue " + name;
            QueueSpec before = present.queues.get(name);
            String letters = QueueEntry.deadLetters(spec, before);
            if (present.temporaryQueues.contains(name) || present.temporaryQueues.contains(letters)) {
                throw file.error(object, "", object + " or its dead-letter queue ends with a lease; use another name");
            }
            Map<String, String> old = before == null ? Map.of() : QueueEntry.settings(before);
            Map<String, String> changed =
                    before == null ? QueueEntry.stated(spec, letters) : QueueEntry.settings(spec, letters);
            old.forEach(changed::remove);
            if (before == null || !changed.isEmpty()) {
                StringJoiner detail = new StringJoiner(", ");
                changed.forEach(
                        (key, value) -> detail.add(key + " " + (before == null ? "" : old.get(key) + " -> ") + value));
                first(before == null ? "add" : "change", object, detail.toString(), () -> queues.define(spec));
                known.addAll(List.of(name, letters));
            }
        });
        wanted.bindingsByQueue.forEach((queue, bindings) -> {
            if (!known.contains(queue)) {
                throw file.error("binding " + queue, "", "there is no permanent queue " + queue + "; add it to queues");
            }
            // Repeating an existing binding would make the caller its owner.
            List<Binding> before = present.bindingsByQueue.getOrDefault(queue, List.of());
            for (Binding one : without(bindings, before)) {
                first("add", "queue " + queue, text(one), () -> queues.bind(one.topic(), queue, one.pattern()));
            }
            for (Binding one : without(before, bindings)) {
                remove("queue " + queue, text(one), () -> queues.unbind(one.topic(), queue, one.pattern()));
            }
        });
        wanted.topics.forEach((name, unrouted) -> {
            Unrouted before = present.topics.getOrDefault(name, Unrouted.REPORT);
            if (before != unrouted) {
                String detail = "unrouted " + Syntax.word(before) + " -> " + Syntax.word(unrouted);
                first("change", "topic " + name, detail, () -> queues.defineTopic(name, unrouted));
            }
        });
    }

    private void usersAndRoles(String caller) {
        // Removing the subject of the caller's own token closes its connection.
        List<Change> last = new ArrayList<>();
        present.users.forEach((name, user) -> {
            List<TokenSubject> kept =
                    users.getOrDefault(name, Definitions.User.NONE).subjects();
            for (TokenSubject subject : user.subjects()) {
                String next = file.usersBySubject.get(subject);
                if (!kept.contains(subject)) {
                    Runnable request = () -> access.removeTokenSubject(name, subject);
                    List<Change> phase = name.equals(caller) && next == null ? last : early;
                    phase.add(new Change("remove", "user " + name, text(subject), request));
                } else if (next != null && !next.equals(name)) {
                    throw file.error(
                            "user " + next,
                            "",
                            "user " + name + " has the " + text(subject) + "; to move it, list that user too");
                }
            }
        });
        wanted.roles.forEach(this::role);
        wanted.users.forEach(this::user);
        for (String name : without(present.users.keySet(), users.keySet())) {
            remove("user " + name, "", () -> access.removeUser(name));
        }
        for (String name : without(present.roles.keySet(), roles.keySet())) {
            remove("role " + name, "", () -> access.removeRole(name));
        }
        late.addAll(last);
    }

    private void role(String name, List<Grant> grants) {
        String object = "role " + name;
        if (grants.isEmpty() && !present.roles.containsKey(name)) {
            // Only a grant creates a role. It has no users yet.
            List<Grant> any = List.of(Grant.of(Grant.Verb.OBSERVE));
            first("add", object, "", () -> {
                access.grant(name, any);
                access.revoke(name, any);
            });
        }
        List<Grant> before = present.roles.getOrDefault(name, List.of());
        without(grants, before).forEach(one -> first("add", object, text(one), () -> access.grant(name, List.of(one))));
        without(before, grants).forEach(one -> remove(object, text(one), () -> access.revoke(name, List.of(one))));
        quotas(Quota.Holder.role(name));
    }

    private void user(String name, Definitions.User user) {
        String object = "user " + name;
        List<String> unknown = without(user.roles(), roles.keySet());
        if (!unknown.isEmpty()) {
            throw file.error(object, "roles", "role " + unknown.get(0) + " is not defined; add it to roles");
        }
        if (!present.users.containsKey(name)) {
            first("add", object, "", () -> access.addUser(name, List.of()));
        }
        quotas(Quota.Holder.user(name));
        Definitions.User before = present.users.getOrDefault(name, Definitions.User.NONE);
        for (String role : without(user.roles(), before.roles())) {
            first("add", object, "role " + role, () -> access.addRoles(name, List.of(role)));
        }
        for (String role : without(before.roles(), user.roles())) {
            remove(object, "role " + role, () -> access.removeRoles(name, List.of(role)));
        }
        for (TokenSubject subject : without(user.subjects(), before.subjects())) {
            first("add", object, text(subject), () -> access.addTokenSubject(name, subject));
        }
    }

    private void quotas(Quota.Holder holder) {
        Map<Quota.Resource, Quota> before = new EnumMap<>(Quota.Resource.class);
        present.quotasOf(holder).forEach(quota -> before.put(quota.resource(), quota));
        for (Quota quota : wanted.quotasOf(holder)) {
            Quota old = before.remove(quota.resource());
            if (!quota.equals(old)) {
                String detail = old == null ? text(quota) : text(old) + " -> " + Syntax.text(quota);
                first(old == null ? "add" : "change", holder.toString(), detail, () -> access.setQuota(quota));
            }
        }
        before.forEach((kind, quota) -> remove(holder.toString(), text(quota), () -> access.removeQuota(holder, kind)));
    }

    private void first(String action, String object, String detail, Runnable request) {
        early.add(new Change(action, object, detail, request));
    }

    private void remove(String object, String detail, Runnable request) {
        late.add(new Change("remove", object, detail, request));
    }

    private static <T> List<T> without(Collection<T> items, Collection<T> others) {
        return items.stream().filter(item -> !others.contains(item)).toList();
    }

    private static String text(Grant grant) {
        return Syntax.word(grant.verb())
                + grant.range().map(range -> " " + Syntax.text(range)).orElse("");
    }

    private static String text(Binding binding) {
        return "binding to topic " + binding.topic() + " with pattern " + binding.pattern();
    }

    private static String text(TokenSubject subject) {
        return "subject " + subject.subject() + " of " + subject.issuer();
    }

    private static String text(Quota quota) {
        return "quota " + Syntax.word(quota.resource()) + " " + Syntax.text(quota);
    }
}
