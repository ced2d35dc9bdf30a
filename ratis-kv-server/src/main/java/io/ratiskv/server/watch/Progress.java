package io.ratiskv.server.watch;

import io.ratiskv.protocol.WatchResponse.Kind;
import io.ratiskv.server.watch.Watcher.State;
import org.jspecify.annotations.Nullable;

/**
 * Sends progress notifications: when a watch has requested one and has reached that revision, and when it has been idle
 * for long. It never does so in the middle of a revision or a state. A notification is encoded once for all watches at
 * the same revision.
 *
 * <p>Thread: {@code watch}.
 */
final class Progress {
    private final WatchGroups groups;
    private final WatchSender sender;
    private @Nullable Frame newestFrame;
    private long newestFrameRevision;

    Progress(WatchGroups groups, WatchSender sender) {
        this.groups = groups;
        this.sender = sender;
    }

    /** The watch is to be notified as soon as everything that is sealed now was sent to it. */
    void ask(Watcher watcher) {
        watcher.progressRequested = groups.sealed();
    }

    /** Sends it if it was asked for and can be sent. */
    void sendIfRequested(Watcher watcher) {
        if (watcher.progressRequested > 0
                && watcher.canSendProgress()
                && watcher.progressRevision(groups.sealed()) >= watcher.progressRequested
                && sender.isWritable(watcher.connected)) {
            send(watcher);
        }
    }

    /** Sends it if the watch was sent nothing for long. */
    void sendIfIdle(Watcher watcher) {
        if (sender.isSilent(watcher)
                && watcher.state != State.OPENING
                && watcher.canSendProgress()
                && watcher.connected.link.isWritable()) {
            send(watcher);
        }
    }

    private void send(Watcher watcher) {
        long revision = watcher.progressRevision(groups.sealed());
        if (revision >= watcher.progressRequested) {
            watcher.progressRequested = 0;
        }
        watcher.sentRevision = revision;
        sender.send(watcher, frameFor(revision));
    }

    private Frame frameFor(long revision) {
        Frame known = newestFrame;
        if (known != null && newestFrameRevision == revision) {
            return known;
        }
        Frame made = FrameEncoder.withoutEvents(Kind.PROGRESS, revision);
        newestFrame = made;
        newestFrameRevision = revision;
        return made;
    }
}
