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

    /**
     * The time since a new member last received an entry or a part of a snapshot.
     *
     * @param cause the probable one, if this lasts
     */
    record Stall(String member, Duration duration, boolean isSilent, String cause) {
        /** Longer than the pauses of a member that is catching up, and shorter than the timeout of a silent one. */
        private static final Duration LASTING = Duration.ofSeconds(10);

        private static final Duration SILENT = Duration.ofSeconds(2);

        /** Whether the member's address may be wrong, so that the change gives way to one with another address. */
        boolean isCorrectable() {
            return isLasting() || (isSilent && duration.compareTo(SILENT) >= 0);
        }

        /** Whether an operator should know of it. */
        public boolean isLasting() {
            return duration.compareTo(LASTING) >= 0;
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

    /**
     * Makes the change in progress fail with this reason shortly, provided that its new member is still catching up.
     * Once its configuration entry has been appended, the change continues.
     */
    void cancelChange(String why);

    /** Empty unless this leader has a change in progress that has a new member. */
    Optional<Stall> stall();

    /** Transfers leadership. Fails if the target starts no election within this time and that of its syncs. */
    CompletableFuture<Void> transferLeadership(MemberId to, Duration atMost);

    /** Bytes of the newest snapshot here, which a new member is sent; 0 if there is none. */
    long snapshotBytes();
}
