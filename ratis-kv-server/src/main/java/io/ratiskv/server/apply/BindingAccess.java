package io.ratiskv.server.apply;

import io.ratiskv.protocol.AccessResponse;
import io.ratiskv.protocol.AffectedBinding;
import io.ratiskv.protocol.Grant.Verb;
import io.ratiskv.protocol.shell.BindCommand;
import io.ratiskv.server.access.Permissions;
import io.ratiskv.server.queue.OwnedBinding;
import io.ratiskv.server.queue.QueueTable;
import io.ratiskv.server.work.EntryWork;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Applies one change of access to the topic bindings that users have made, and reports those that it affects. */
final class BindingAccess {
    private static final Logger LOG = LoggerFactory.getLogger(BindingAccess.class);

    /** Keeps the response at about 1 MiB. */
    private static final int REPORTED_MAX = 1_000;

    private final QueueTable queues;
    private final Permissions before;
    private final Permissions now;
    private final RollingHash hash;
    private final AccessResponse.Builder report = AccessResponse.newBuilder();

    BindingAccess(QueueTable queues, Permissions before, Permissions now, RollingHash hash) {
        this.queues = queues;
        this.before = before;
        this.now = now;
        this.hash = hash;
    }

    /**
     * From log format 7 on: keeps all bindings. While the user of a binding lacks the grant for its topic, the queue is
     * withheld from every user who lacks it too.
     */
    AccessResponse keep() {
        queues.work().charge(EntryWork.ROW_READ * queues.view().bindingCount());
        for (OwnedBinding binding : queues.view().ownedBindings()) {
            long owner = binding.owner();
            if (before.isGone(owner)) {
                // Its removal has withheld the queue, unless a restore has reset all users.
                continue;
            }
            boolean isGranted = now.grantsReceive(owner, binding.topic());
            boolean loses = !isGranted && before.grantsReceive(owner, binding.topic());
            if (loses || (!isForbidden(before, binding) && isForbidden(now, binding))) {
                report(binding, false);
            }
            if (isGranted || now.areRequired() || now.isGone(owner)) {
                queues.withhold(binding, !isGranted);
            }
        }
        return report.build();
    }

    /** Below log format 7: deletes the bindings whose user may no longer receive from the topic. */
    AccessResponse deleteForbidden() {
        // A restore that resets all users leaves owners that no longer exist, and their bindings must stay. A removed
        // user's bindings therefore end with the removal, even while permissions are not required.
        List<OwnedBinding> forbidden = queues.view().ownedBindings().stream()
                .filter(binding -> !before.isGone(binding.owner()) && isForbidden(now, binding))
                .toList();
        for (OwnedBinding binding : forbidden) {
            queues.unbind(binding.topic(), binding.queue(), binding.pattern());
            report(binding, true);
            LOG.warn(
                    "A change of access has deleted a binding of user {}; to restore it, run: {}",
                    before.nameOf(binding.owner()),
                    BindCommand.of(binding.topic(), binding.queue(), binding.pattern()));
        }
        if (!forbidden.isEmpty()) {
            hash.add(forbidden.size());
        }
        return report.build();
    }

    private static boolean isForbidden(Permissions permissions, OwnedBinding binding) {
        return permissions.isGone(binding.owner())
                || (permissions.areRequired() && !permissions.allow(binding.owner(), Verb.RECEIVE, binding.topic()));
    }

    private void report(OwnedBinding binding, boolean deleted) {
        if (report.getBindingsCount() == REPORTED_MAX) {
            report.setBindingsOmitted(report.getBindingsOmitted() + 1);
            return;
        }
        report.addBindings(AffectedBinding.newBuilder()
                .setTopic(binding.topic())
                .setQueue(binding.queue())
                .setPattern(binding.pattern())
                .setUser(before.nameOf(binding.owner()))
                .setDeleted(deleted));
    }
}
