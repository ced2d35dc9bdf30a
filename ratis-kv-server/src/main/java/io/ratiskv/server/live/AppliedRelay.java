package io.ratiskv.server.live;

import io.ratiskv.server.access.Permissions;
import io.ratiskv.server.apply.ReplicatedState;
import io.ratiskv.server.raft.AppliedListener;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Forwards notifications about applied entries, so that Raft can start before the read and watch services exist. */
public final class AppliedRelay implements AppliedListener {
    public final EventRelay events = new EventRelay();
    private volatile Consumer<Permissions> usable = permissions -> {};
    private volatile Runnable afterEntry = () -> {};
    private long index;
    private long revision;
    private @Nullable AppliedListener reads;

    /**
     * Sets a check that runs on every state before it is used. The first state is checked before the Raft port opens.
     *
     * @param check throws if this member must not serve a state with these permissions
     */
    public void openWith(Consumer<Permissions> check) {
        usable = check;
    }

    @Override
    public void opened(ReplicatedState state) {
        usable.accept(state.access().permissions());
        events.opened(state);
    }

    @Override
    public synchronized void applied(long appliedIndex, long appliedRevision) {
        index = appliedIndex;
        revision = appliedRevision;
        if (reads != null) {
            reads.applied(appliedIndex, appliedRevision);
        }
        afterEntry.run();
    }

    /** Sets an action that runs on the apply thread after each entry. It must not block. */
    public void whenApplied(Runnable action) {
        afterEntry = action;
    }

    public synchronized void relayTo(AppliedListener listener) {
        reads = listener;
        listener.applied(index, revision);
    }
}
