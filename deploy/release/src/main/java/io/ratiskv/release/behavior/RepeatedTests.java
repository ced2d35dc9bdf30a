package io.ratiskv.release.behavior;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Finds the tests that need not run because the checkout or a later release runs the same test. It must see the
 * releases from the newest to the oldest, and only the classes that can run.
 */
final class RepeatedTests {
    private record Key(String artifact, String fingerprint) {}

    private final Map<Key, String> newestVersions = new HashMap<>();

    /**
     * Records the tests of a class, and returns those that a later release repeats. An excluded test replaces no other.
     * Neither does a listed difference, which always runs, so that the list is verified.
     *
     * @param module the directory of the module in this release
     * @param artifact identifies the module in all releases
     * @param fingerprints by {@code CLASS#METHOD}
     */
    List<String> add(Release release, String module, String artifact, Map<String, String> fingerprints) {
        List<String> repeated = new ArrayList<>();
        fingerprints.forEach((method, fingerprint) -> {
            String test = module + " " + method;
            Key key = new Key(artifact, fingerprint);
            if (release.differences().keySet().stream().anyMatch(listed -> (listed + "[").startsWith(test + "["))) {
                return;
            }
            if (!newestVersions.getOrDefault(key, release.version()).equals(release.version())) {
                repeated.add(method);
            } else if (!release.exclusions().containsKey(test)) {
                newestVersions.put(key, release.version());
            }
        });
        return repeated;
    }
}
