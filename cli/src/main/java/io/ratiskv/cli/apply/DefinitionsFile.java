package io.ratiskv.cli.apply;

import io.ratiskv.cli.session.UsageException;
import io.ratiskv.cli.text.TextInput;
import io.ratiskv.cli.yaml.Place;
import io.ratiskv.cli.yaml.YamlMapping;
import io.ratiskv.cli.yaml.YamlText;
import io.ratiskv.client.Binding;
import io.ratiskv.client.Grant;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.Quota;
import io.ratiskv.client.TokenSubject;
import io.ratiskv.client.Unrouted;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import org.yaml.snakeyaml.nodes.Node;

/** The file of {@code kvctl apply}, or several as one, validated as far as that is possible without a cluster. */
public final class DefinitionsFile {
    /** The limit of the YAML parser. */
    private static final int BYTES_MAX = 3 << 20;

    // The members' limits, which would otherwise stop a run halfway.
    private static final int GRANTS_MAX = 1_000;
    private static final int ROLES_MAX = 32;
    private static final int SUBJECTS_MAX = 100;

    private static final List<Grant.Verb> CLUSTER_VERBS =
            List.of(Grant.Verb.OBSERVE, Grant.Verb.OPERATE, Grant.Verb.BACKUP, Grant.Verb.ADMIN);

    final Definitions wanted = new Definitions();
    final Map<TokenSubject, String> usersBySubject = new HashMap<>();
    private final Map<String, YamlMapping> entries = new HashMap<>();
    private final List<String> skipped = new ArrayList<>();

    private boolean hasContent;

    private DefinitionsFile() {}

    /**
     * Reads a file.
     *
     * @throws UsageException with the line of the first mistake
     */
    public static DefinitionsFile read(String name, InputStream in) throws IOException {
        DefinitionsFile file = new DefinitionsFile();
        file.add(name, in);
        return file.requireContent();
    }

    /** Reads files as one. No two may define the same name. */
    public static DefinitionsFile read(Map<String, Path> pathsByName) throws IOException {
        DefinitionsFile file = new DefinitionsFile();
        for (Map.Entry<String, Path> path : pathsByName.entrySet()) {
            try (InputStream in = Files.newInputStream(path.getValue())) {
                file.add(path.getKey(), in);
            }
        }
        return file.requireContent();
    }

    private DefinitionsFile requireContent() {
        if (!hasContent) {
            throw empty(skipped.get(0));
        }
        return this;
    }

    private static UsageException empty(String name) {
        return new UsageException(name + " is empty; 'kvctl export' prints a file to start from");
    }

    /** Returns the names of the files that have only comments. */
    public List<String> skipped() {
        return skipped;
    }

    /** Returns the token subjects of all users. */
    public List<TokenSubject> subjects() {
        return wanted.users.values().stream()
                .flatMap(user -> user.subjects().stream())
                .toList();
    }

    private void add(String name, InputStream in) throws IOException {
        byte[] bytes = in.readNBytes(BYTES_MAX + 1);
        if (bytes.length > BYTES_MAX) {
            throw new UsageException(name + " is larger than 3 MiB; split it into several files");
        }
        String text;
        try {
            text = TextInput.readAll(new ByteArrayInputStream(bytes), Optional.empty());
        } catch (TextInput.UndecodableException e) {
            throw new UsageException(name + ", " + e.getMessage());
        }
        Optional<Node> parsed = YamlText.parse(name, text);
        // A file without even a comment may be the output of a generator that has failed.
        if (parsed.isEmpty() && text.contains("#")) {
            skipped.add(name);
            return;
        }
        Node document = parsed.orElseThrow(() -> empty(name));
        // The key defaults has no effect; see DefinitionsExport.HEADER.
        YamlMapping root = new YamlMapping(new Place(name, 1), "the file", document, "use 'kvctl user password'")
                .allowUnlisted("defaults")
                .allow("roles", "users", "queues", "topics", "bindings");
        hasContent = true;
        section(root, "role", this::role);
        section(root, "user", this::user);
        section(root, "queue", this::queue);
        section(root, "topic", this::topic);
        section(root, "binding", this::bindings);
    }

    /** Returns an error at a key of an entry such as "user ann", or at the entry if it lacks that key. */
    UsageException error(String subject, String key, String problem) {
        YamlMapping entry = Objects.requireNonNull(entries.get(subject), subject);
        return (entry.has(key) ? entry.place(key) : entry.place()).error(problem);
    }

    private void section(YamlMapping root, String kind, BiConsumer<String, YamlMapping> reader) {
        if (root.has(kind + "s")) {
            YamlMapping section = root.mapping(kind + "s", "the section " + kind + "s");
            for (String key : section.dataKeys()) {
                String name = name(section, key);
                YamlMapping entry = section.mapping(key, kind + " " + key);
                YamlMapping first = entries.put(kind + " " + name, entry);
                if (first != null) {
                    throw entry.place()
                            .error(kind + " " + name + " appears twice, first in " + first.place()
                                    + "; rename one, or merge the entries");
                }
                reader.accept(name, entry);
            }
        }
    }

    private static String name(YamlMapping mapping, String key) {
        return YamlMapping.checked(mapping.place(key), key, () -> Syntax.name(key));
    }

    private void role(String name, YamlMapping entry) {
        entry.allow("read", "write", "read-write", "send", "receive", "manage", "cluster", "quota");
        List<Grant> grants = new ArrayList<>();
        for (Grant.Verb verb : Grant.Verb.values()) {
            grants.addAll(entry.list(Syntax.word(verb), text -> Grant.of(verb, Syntax.range(text))));
        }
        for (KeyRange range : entry.list("read-write", Syntax::range)) {
            grants.addAll(List.of(Grant.of(Grant.Verb.READ, range), Grant.of(Grant.Verb.WRITE, range)));
        }
        grants.addAll(entry.list("cluster", text -> Grant.of(Syntax.oneOf(CLUSTER_VERBS, text))));
        wanted.roles.put(name, distinct(entry, grants, GRANTS_MAX, "grants"));
        quota(Quota.Holder.role(name), entry);
    }

    private void user(String name, YamlMapping entry) {
        entry.allow("roles", "service-accounts", "subjects", "quota");
        List<TokenSubject> subjects =
                new ArrayList<>(entry.list("service-accounts", text -> claim(name, Syntax.serviceAccount(text))));
        if (entry.has("subjects")) {
            YamlMapping issuers = entry.mapping("subjects", "the subjects of user " + name);
            for (String key : issuers.dataKeys()) {
                String issuer = name(issuers, key);
                subjects.addAll(issuers.list(key, text -> claim(name, new TokenSubject(issuer, Syntax.name(text)))));
            }
        }
        List<String> roles = distinct(entry, entry.list("roles", Syntax::name), ROLES_MAX, "roles");
        wanted.users.put(name, new Definitions.User(roles, distinct(entry, subjects, SUBJECTS_MAX, "subjects")));
        quota(Quota.Holder.user(name), entry);
    }

    private TokenSubject claim(String user, TokenSubject subject) {
        String first = usersBySubject.computeIfAbsent(subject, any -> user);
        Syntax.require(first.equals(user), "user " + first + " has this subject too; a token identifies one user");
        return subject;
    }

    private static <T> List<T> distinct(YamlMapping entry, List<T> items, int max, String what) {
        List<T> distinct = items.stream().distinct().toList();
        if (distinct.size() > max) {
            throw entry.place().error("this entry has " + distinct.size() + " " + what + "; the limit is " + max);
        }
        return distinct;
    }

    private void quota(Quota.Holder holder, YamlMapping entry) {
        if (entry.has("quota")) {
            YamlMapping limits =
                    entry.mapping("quota", "the quota of " + holder).allow("bytes", "messages", "rate");
            for (String key : limits.keys()) {
                long limit = limits.apply(
                        0L,
                        key,
                        limits::text,
                        text -> key.equals("bytes") ? Syntax.size(text) : Syntax.count(text, Long.MAX_VALUE));
                wanted.quotas.add(new Quota(holder, Syntax.oneOf(List.of(Quota.Resource.values()), key), limit));
            }
        }
    }

    private void queue(String name, YamlMapping entry) {
        wanted.queues.put(name, QueueEntry.parse(name, entry));
        wanted.bindingsByQueue.putIfAbsent(name, List.of());
    }

    private void topic(String name, YamlMapping entry) {
        entry.allow("unrouted");
        List<Unrouted> actions = List.of(Unrouted.values());
        wanted.topics.put(
                name, entry.apply(Unrouted.REPORT, "unrouted", entry::text, text -> Syntax.oneOf(actions, text)));
    }

    private void bindings(String queue, YamlMapping topics) {
        Set<Binding> bindings = new LinkedHashSet<>();
        for (String key : topics.dataKeys()) {
            List<String> patterns = topics.list(key, Syntax::pattern);
            if (patterns.isEmpty()) {
                throw topics.place(key).error(key + " has no pattern; write ['#'] for all messages, or remove it");
            }
            patterns.forEach(pattern -> bindings.add(new Binding(name(topics, key), queue, pattern)));
        }
        wanted.bindingsByQueue.put(queue, List.copyOf(bindings));
    }
}
