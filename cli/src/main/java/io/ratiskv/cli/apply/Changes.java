package io.ratiskv.cli.apply;

import io.ratiskv.cli.session.UsageException;
import io.ratiskv.client.AccessControl;
import io.ratiskv.client.AccessStatus;
import io.ratiskv.client.Binding;
import io.ratiskv.client.BindingOwner;
import io.ratiskv.client.Grant;
import io.ratiskv.client.KeyRange;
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
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Computes the requests that make a cluster match a file. After each of them, a user or token subject has only grants
 * that it had before or has at the end. Otherwise additions come first, so that replacing a grant or binding refuses no
 * request and loses no message, and the cluster always has an administrator.
 */
public final class Changes {
    /**
     * One difference, and the request that removes it.
     *
     * @param action add, change or remove
     * @param object such as "role orders"
     * @param detail the affected part of the object; empty for the object itself
     */
    public record Change(String action, String object, String detail, Runnable request, Optional<String> addedUser) {
        @Override
        public String toString() {
            return String.join(" ", action, object, detail).strip();
        }
    }

    private enum Phase {
        ADD,
        /** Users other than administrators lose roles, or are removed. */
        LEAVE,
        /** Roles get the grants that those users must not have. */
        WIDEN,
        REMOVE,
        /** Users get the roles that had too many grants for them, and then their token subjects. */
        JOIN,
        /** Removing the subject of the caller's own token closes its connection. */
        LOG_OUT
    }

    private static final Grant ADMIN = Grant.of(Grant.Verb.ADMIN);

    /** The Helm chart creates each of them with a role of the same name. */
    private static final Set<String> CHART_USERS = Set.of("backup", "monitoring");

    private final DefinitionsFile file;
    private final Definitions wanted;
    private final Definitions present;
    private final AccessControl access;
    private final Queues queues;
    private final Consumer<String> notes;
    private final Map<Phase, List<Change>> phases = new EnumMap<>(Phase.class);

    // What the cluster has afterwards.
    private final Map<String, Definitions.User> users = new TreeMap<>();
    private final Map<String, List<Grant>> roles = new TreeMap<>();

    private Changes(
            DefinitionsFile file, Definitions present, AccessControl access, Queues queues, Consumer<String> notes) {
        this.file = file;
        this.wanted = file.wanted;
        this.present = present;
        this.access = access;
        this.queues = queues;
        this.notes = notes;
    }

    /**
     * Reads the cluster, and returns the changes in the order in which they must be made.
     *
     * @param access makes the changes of users and roles
     * @param prune whether to remove the users and roles that the file omits
     * @param byToken whether the caller has logged in with a signed token
     * @throws UsageException if the file does not fit the cluster
     */
    public static List<Change> of(
            DefinitionsFile file,
            KvClient db,
            AccessControl access,
            boolean prune,
            boolean byToken,
            Consumer<String> notes) {
        boolean withAccess = prune || !file.wanted.users.isEmpty() || !file.wanted.roles.isEmpty();
        Changes changes = new Changes(file, Definitions.of(db, withAccess), access, db.queues(), notes);
        AccessStatus status = access.status();
        String caller = status.isMember() ? "" : status.self();
        changes.chooseUsersAndRoles(prune);
        changes.requireAdministrator(caller);
        if (byToken) {
            changes.requireLogin(caller);
        }
        changes.removedSubjects(caller);
        changes.queuesAndTopics();
        changes.present.owners.forEach((binding, owner) -> changes.existingBinding(binding, owner, prune));
        changes.usersAndRoles();
        return changes.phases.values().stream().flatMap(List::stream).toList();
    }

    private void chooseUsersAndRoles(boolean prune) {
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
        List<String> before = administrators(present.users.keySet(), this::grantsBefore);
        List<String> after = administrators(users.keySet(), this::grantsAfter);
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

    private List<String> administrators(Set<String> names, Function<String, List<Grant>> grants) {
        return names.stream()
                .filter(name -> grants.apply(name).contains(ADMIN) && !present.disabledUsers.contains(name))
                .toList();
    }

    private void requireLogin(String caller) {
        List<TokenSubject> lost =
                without(before(caller).subjects(), after(caller).subjects());
        if (lost.stream().anyMatch(file.usersBySubject::containsKey)
                || (!lost.isEmpty() && lost.equals(before(caller).subjects()))) {
            throw new UsageException("the file would move a token subject of " + caller + " or remove the last one,"
                    + " which can lock out this command, so nothing was changed; apply it with another login");
        }
    }

    private Definitions.User before(String user) {
        return present.users.getOrDefault(user, Definitions.User.NONE);
    }

    private Definitions.User after(String user) {
        return users.getOrDefault(user, Definitions.User.NONE);
    }

    private List<Grant> grantsBefore(String user) {
        return grants(before(user), present.roles);
    }

    private List<Grant> grantsAfter(String user) {
        return grants(after(user), roles);
    }

    private static List<Grant> grants(Definitions.User user, Map<String, List<Grant>> byRole) {
        return user.roles().stream()
                .flatMap(role -> byRole.getOrDefault(role, List.of()).stream())
                .toList();
    }

    private boolean mayHave(String user, List<Grant> grants) {
        Set<Grant> either = new HashSet<>(grantsBefore(user));
        either.addAll(grantsAfter(user));
        return either.contains(ADMIN) || either.containsAll(grants);
    }

    private Phase leaving(String user) {
        return grantsBefore(user).contains(ADMIN) ? Phase.REMOVE : Phase.LEAVE;
    }

    private void queuesAndTopics() {
        Set<String> known = new HashSet<>(present.queues.keySet());
        wanted.queues.forEach((name, entry) -> {
            String object = "queue " + name;
            QueueSpec before = present.queues.get(name);
            QueueSpec spec = QueueEntry.complete(entry, before);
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
                plan(
                        Phase.ADD,
                        before == null ? "add" : "change",
                        object,
                        detail.toString(),
                        () -> queues.define(spec));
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
                plan(
                        Phase.ADD,
                        "add",
                        "queue " + queue,
                        text(one),
                        () -> queues.bind(one.topic(), queue, one.pattern()));
            }
        });
        wanted.topics.forEach((name, unrouted) -> {
            Unrouted before = present.topics.getOrDefault(name, Unrouted.REPORT);
            if (before != unrouted) {
                String detail = "unrouted " + Syntax.word(before) + " -> " + Syntax.word(unrouted);
                plan(Phase.ADD, "change", "topic " + name, detail, () -> queues.defineTopic(name, unrouted));
            }
        });
    }

    /**
     * Removes only the caller's bindings, and only of queues that the file names. The administrators' bindings of other
     * queues may come from 'kvctl topic bind' or from other files, and those queues would miss messages without them.
     */
    private void existingBinding(Binding binding, BindingOwner owner, boolean prune) {
        List<Binding> listed = wanted.bindingsByQueue.get(binding.queue());
        boolean isOmitted = listed == null ? prune : !listed.contains(binding);
        boolean isOrphan =
                owner.kind() == BindingOwner.Kind.USER && !users.isEmpty() && !users.containsKey(owner.user());
        String object = "queue " + binding.queue();
        if (!isOmitted) {
            if (isOrphan && listed != null) {
                notes.accept("warning: " + object + " has a " + text(binding) + ", whose owner is removed; its readers"
                        + " need receive over the topic until you repeat the binding with 'kvctl topic bind'");
            }
        } else if (owner.isCaller() && listed == null) {
            notes.accept("warning: " + object + " keeps its " + text(binding) + ", because no file names the queue; add"
                    + " the binding to the file, or remove it with 'kvctl topic unbind' or by listing the queue under"
                    + " bindings with the value {}");
        } else if (owner.isCaller()) {
            remove(object, text(binding), () -> queues.unbind(binding.topic(), binding.queue(), binding.pattern()));
        } else if (owner.kind() != BindingOwner.Kind.USER) {
            notes.accept("warning: " + object + " keeps its " + text(binding) + ", whose owner is " + text(owner)
                    + "; add it to the file, or remove it with 'kvctl topic unbind'");
        } else if (isOrphan) {
            notes.accept("warning: " + object + " keeps its " + text(binding) + ", whose owner is removed; once the"
                    + " queue is full, it blocks the topic, so remove the binding with 'kvctl topic unbind'");
        }
    }

    private void removedSubjects(String caller) {
        present.users.forEach((name, user) -> {
            for (TokenSubject subject : user.subjects()) {
                String next = file.usersBySubject.get(subject);
                if (!after(name).subjects().contains(subject)) {
                    Phase phase = name.equals(caller) && next == null ? Phase.LOG_OUT : Phase.ADD;
                    plan(
                            phase,
                            "remove",
                            "user " + name,
                            text(subject),
                            () -> access.removeTokenSubject(name, subject));
                } else if (next != null && !next.equals(name)) {
                    throw file.error(
                            "user " + next,
                            "",
                            "user " + name + " has the " + text(subject) + "; to move it, list that user too");
                }
            }
        });
    }

    private void usersAndRoles() {
        wanted.roles.forEach(this::role);
        wanted.users.forEach(this::user);
        for (String name : without(present.users.keySet(), users.keySet())) {
            prunedUser(name);
        }
        for (String name : without(present.roles.keySet(), roles.keySet())) {
            remove("role " + name, "", () -> access.removeRole(name));
        }
    }

    private void prunedUser(String name) {
        if (present.disabledUsers.contains(name)) {
            notes.accept("user " + name + " stays without roles or subjects, so that it remains disabled");
            user(name, Definitions.User.NONE);
            return;
        }
        if (present.usersWithPassword.contains(name)) {
            notes.accept("warning: user " + name + " is removed with its password, which no file can restore");
        }
        plan(leaving(name), "remove", "user " + name, "", () -> access.removeUser(name));
    }

    private void role(String name, List<Grant> grants) {
        String object = "role " + name;
        if (grants.isEmpty() && !present.roles.containsKey(name)) {
            // Only a grant creates a role. An interruption can leave this one, so it is for an unused key.
            List<Grant> any = List.of(Grant.of(Grant.Verb.READ, KeyRange.key("\0kvctl apply")));
            plan(Phase.ADD, "add", object, "", () -> {
                access.grant(name, any);
                access.revoke(name, any);
            });
        }
        List<Grant> before = present.roles.getOrDefault(name, List.of());
        List<String> leavers = present.users.keySet().stream()
                .filter(user -> before(user).roles().contains(name)
                        && !after(user).roles().contains(name))
                .toList();
        for (Grant one : without(grants, before)) {
            Phase phase = leavers.stream().allMatch(user -> mayHave(user, List.of(one))) ? Phase.ADD : Phase.WIDEN;
            plan(phase, "add", object, text(one), () -> access.grant(name, List.of(one)));
        }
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
            plan(Phase.ADD, new Change("add", object, "", () -> access.addUser(name, List.of()), Optional.of(name)));
        }
        quotas(Quota.Holder.user(name));
        Definitions.User before = before(name);
        for (String role : without(user.roles(), before.roles())) {
            Phase phase = mayHave(name, present.roles.getOrDefault(role, List.of())) ? Phase.ADD : Phase.JOIN;
            plan(phase, "add", object, "role " + role, () -> access.addRoles(name, List.of(role)));
        }
        for (String role : without(before.roles(), user.roles())) {
            plan(leaving(name), "remove", object, "role " + role, () -> access.removeRoles(name, List.of(role)));
        }
        for (TokenSubject subject : without(user.subjects(), before.subjects())) {
            plan(Phase.JOIN, "add", object, text(subject), () -> access.addTokenSubject(name, subject));
        }
    }

    private void quotas(Quota.Holder holder) {
        Map<Quota.Resource, Quota> before = new EnumMap<>(Quota.Resource.class);
        present.quotasOf(holder).forEach(quota -> before.put(quota.resource(), quota));
        for (Quota quota : wanted.quotasOf(holder)) {
            Quota old = before.remove(quota.resource());
            if (!quota.equals(old)) {
                String detail = old == null ? text(quota) : text(old) + " -> " + Syntax.text(quota);
                plan(
                        Phase.ADD,
                        old == null ? "add" : "change",
                        holder.toString(),
                        detail,
                        () -> access.setQuota(quota));
            }
        }
        before.forEach((kind, quota) -> remove(holder.toString(), text(quota), () -> access.removeQuota(holder, kind)));
    }

    private void plan(Phase phase, String action, String object, String detail, Runnable request) {
        plan(phase, new Change(action, object, detail, request, Optional.empty()));
    }

    private void plan(Phase phase, Change change) {
        phases.computeIfAbsent(phase, any -> new ArrayList<>()).add(change);
    }

    private void remove(String object, String detail, Runnable request) {
        plan(Phase.REMOVE, "remove", object, detail, request);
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

    private static String text(BindingOwner owner) {
        return switch (owner.kind()) {
            case UNKNOWN -> "unknown";
            case ADMINISTRATOR -> "an administrator";
            case USER -> owner.user().isEmpty() ? "another user" : "user " + owner.user();
        };
    }

    private static String text(TokenSubject subject) {
        return "subject " + subject.subject() + " of " + subject.issuer();
    }

    private static String text(Quota quota) {
        return "quota " + Syntax.word(quota.resource()) + " " + Syntax.text(quota);
    }
}
