package io.ratiskv.server.membership;

import io.ratiskv.server.consensus.LogStatus;
import io.ratiskv.server.consensus.MemberId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The operations on the Raft group that membership changes need. Implemented by {@code raft}. Thread: any; never
 * blocks.
 */
public interface Group {
    /**
     * The group's configuration.
     *
     * @param changing between two configurations: {@code members} are those of the new one
     */
    record Configuration(List<GroupMember> members, boolean changing) {
        public Configuration {
            members = List.copyOf(members);
        }

        Optional<GroupMember> named(String name) {
            return members.stream().filter(m -> m.name().equals(name)).findFirst();
        }

        public boolean contains(MemberId id) {
            return members.stream().anyMatch(m -> m.id().equals(id));
        }
    }

    /** This member's id. */
    MemberId self();

    LogStatus status();

    Configuration configuration();

    /**
     * Changes the configuration, provided that it is still {@code from}. New members catch up before they count towards
     * a majority. Completes when the new configuration is committed; otherwise fails with the reason as its message.
     */
    CompletableFuture<Void> change(List<GroupMember> from, List<GroupMember> to);

    /** Transfers leadership. Fails if the target starts no election within this time and that of its syncs. */
    CompletableFuture<Void> transferLeadership(MemberId to, Duration atMost);

    /** Bytes of the newest snapshot here, which a new member is sent; 0 if there is none. */
    long snapshotBytes();
}
