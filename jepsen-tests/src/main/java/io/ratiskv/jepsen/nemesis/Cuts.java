package io.ratiskv.jepsen.nemesis;

import io.ratiskv.jepsen.cluster.Host;
import io.ratiskv.jepsen.cluster.Hosts;
import java.util.HashMap;
import java.util.Map;

/**
 * Reference-counts one-way cuts between hosts, because overlapping partitions may need the same cut. A cut heals when
 * the last partition releases it.
 *
 * <p>Used only by the schedule's thread.
 */
final class Cuts {
    private final Map<Cut, Integer> users = new HashMap<>();

    /** A host that receives no packets from another. */
    record Cut(Host deaf, Host from) {}

    void cut(Cut cut) {
        if (users.merge(cut, 1, Integer::sum) == 1) {
            cut.deaf.dropFrom(cut.from.address());
        }
    }

    /** Releases the cut and returns the number of packets that it has dropped. */
    long mend(Cut cut) {
        long dropped = cut.deaf.droppedFrom(cut.from.address());
        int left = users.merge(cut, -1, Integer::sum);
        if (left <= 0) {
            users.remove(cut);
            cut.deaf.acceptFrom(cut.from.address());
        }
        return dropped;
    }

    /** Removes all cuts. */
    void mendAll(Hosts hosts) {
        users.clear();
        hosts.all().forEach(Host::open);
    }
}
