package io.ratiskv.jepsen.system;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Builds the file for {@code kvctl apply}. Each user has a role of the same name. */
final class AccessFile {
    private final Map<String, Map<String, List<String>>> roles = new TreeMap<>();
    private final Map<String, String> issuers = new TreeMap<>();

    /** Adds a grant in the words of {@link Cluster#addUser}. */
    void grant(String user, String grant) {
        List<String> words = List.of(grant.split(" "));
        boolean isOfCluster = words.size() == 1;
        String target = isOfCluster ? grant : words.get(1) + (words.contains("--prefix") ? "*" : "");
        roles.computeIfAbsent(user, name -> new TreeMap<>())
                .computeIfAbsent(isOfCluster ? "cluster" : words.get(0), action -> new ArrayList<>())
                .add("'" + target + "'");
    }

    /** Binds the issuer's subject that has the user's name. */
    void bind(String user, String issuer) {
        issuers.put(user, issuer);
    }

    List<String> boundUsers() {
        return List.copyOf(issuers.keySet());
    }

    String text() {
        List<String> lines = new ArrayList<>(List.of("roles:"));
        roles.forEach((role, grants) -> {
            lines.add("  " + role + ":");
            grants.forEach((action, targets) -> lines.add("    " + action + ": " + targets));
        });
        lines.add("users:");
        for (String user : roles.keySet()) {
            lines.add("  " + user + ":");
            lines.add("    roles: [" + user + "]");
            if (issuers.containsKey(user)) {
                lines.add("    subjects: {" + issuers.get(user) + ": [" + user + "]}");
            }
        }
        return String.join("\n", lines) + "\n";
    }
}
