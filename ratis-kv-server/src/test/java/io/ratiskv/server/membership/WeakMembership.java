package io.ratiskv.server.membership;

import io.ratiskv.server.consensus.LogStatus;
import io.ratiskv.server.consensus.MemberId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Mutants in which members have the wrong identity, or count towards a majority too soon. */
public final class WeakMembership {
    private WeakMembership() {}

    /** A member that lost its disk takes itself for the one that it was. */
    public static MembershipParts sameIncarnationForEver() {
        return new MembershipParts() {
            @Override
            public MemberId newIncarnation(String name) {
                return new MemberId(name, "0");
            }
        };
    }

    /** A member that starts while the others do not respond forms its own cluster. */
    public static MembershipParts formingAlone() {
        return new MembershipParts() {
            @Override
            public Optional<Formation.Decision> round(Formation formation) {
                Optional<Formation.Decision> decided = formation.round();
                // There is a proposal as soon as all have responded.
                return decided.isPresent() || !formation.proposal().isEmpty()
                        ? decided
                        : Optional.of(new Formation.Decision(List.of(formation.self())));
            }
        };
    }

    /** A change is called done as soon as it has begun: a new member is not filled yet, and does not count. */
    public static MembershipParts doneTooSoon() {
        return new MembershipParts() {
            @Override
            public Group group(Group ofRaft) {
                return new Hasty(ofRaft);
            }
        };
    }

    private static final class Hasty implements Group {
        private final Group group;
        private volatile List<GroupMember> claimed = List.of();

        @SuppressWarnings("unused") // the result is not awaited
        private volatile CompletableFuture<Void> running = CompletableFuture.completedFuture(null);

        private Hasty(Group group) {
            this.group = group;
        }

        @Override
        public MemberId self() {
            return group.self();
        }

        @Override
        public LogStatus status() {
            return group.status();
        }

        @Override
        public Configuration configuration() {
            List<GroupMember> soon = claimed;
            return soon.isEmpty() ? group.configuration() : new Configuration(soon, false);
        }

        @Override
        public CompletableFuture<Void> change(List<GroupMember> from, List<GroupMember> to) {
            claimed = to;
            running = group.change(from, to).whenComplete((done, failed) -> claimed = List.of());
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public CompletableFuture<Void> transferLeadership(MemberId to, Duration atMost) {
            return group.transferLeadership(to, atMost);
        }

        @Override
        public void cancelChange(String why) {
            group.cancelChange(why);
        }

        @Override
        public Optional<Stall> stall() {
            return group.stall();
        }

        @Override
        public long snapshotBytes() {
            return group.snapshotBytes();
        }
    }
}
