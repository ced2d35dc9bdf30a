package io.ratiskv.gateway.etcd;

import java.util.Collection;
import java.util.HashSet;
import java.util.Set;

/**
 * A request for the progress of a whole stream. Clients resume every watch after the revision in the answer, so all
 * events up to it must precede the answer, and all later ones must follow it. Later ones are held back meanwhile.
 */
final class ProgressRequest {
    final long revision;
    final Set<Watcher> behind = new HashSet<>();

    ProgressRequest(long revision, Collection<Watcher> watchers) {
        this.revision = revision;
        watchers.stream().filter(watcher -> watcher.position() < revision).forEach(behind::add);
    }
}
