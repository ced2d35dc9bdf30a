package io.ratiskv.server.membership;

import io.ratiskv.protocol.Member;
import io.ratiskv.server.consensus.MemberId;

/**
 * A current or prospective member of the group.
 *
 * @param raftAddress {@code host:port}; host names are resolved for every connection attempt
 * @param clientAddress {@code host:port}
 */
public record GroupMember(MemberId id, String raftAddress, String clientAddress) {
    public String name() {
        return id.name();
    }

    static GroupMember of(Member message) {
        return new GroupMember(
                new MemberId(message.getId(), message.getIncarnation()),
                message.getRaftAddress(),
                message.getClientAddress());
    }

    public Member toMessage() {
        return Member.newBuilder()
                .setId(id.name())
                .setIncarnation(id.incarnation())
                .setRaftAddress(raftAddress)
                .setClientAddress(clientAddress)
                .build();
    }

    GroupMember as(MemberId other) {
        return new GroupMember(other, raftAddress, clientAddress);
    }

    boolean isAt(GroupMember other) {
        return raftAddress.equals(other.raftAddress) && clientAddress.equals(other.clientAddress);
    }
}
