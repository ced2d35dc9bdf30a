package io.ratiskv.gateway.cluster;

import io.ratiskv.client.Member;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Gives the URL of each member's gateway, which clients use to discover the others. Unless it is configured, it has
 * the host of the member's client address, and a port that is as far from the member's as this gateway's is from its
 * own member's.
 *
 * @param port the port of this gateway
 * @param advertised the configured URLs, by member name
 */
public record ClientUrls(String scheme, int port, Map<String, URI> advertised) {
    private static final int PORT_MAX = 65_535;

    /** Returns the URL of a member's gateway; empty if the member's address is unknown. */
    public Optional<String> of(Member member, List<Member> members, String ownMember) {
        URI configured = advertised.get(member.id());
        if (configured != null) {
            return Optional.of(configured.toString());
        }
        String address = member.clientAddress();
        if (address.isEmpty()) {
            return Optional.empty();
        }
        int derived = members.stream()
                .filter(own ->
                        own.id().equals(ownMember) && !own.clientAddress().isEmpty())
                .map(own -> portOf(address) + port - portOf(own.clientAddress()))
                .filter(shifted -> shifted > 0 && shifted <= PORT_MAX)
                .findFirst()
                .orElse(port);
        return Optional.of(scheme + "://" + address.substring(0, address.lastIndexOf(':') + 1) + derived);
    }

    private static int portOf(String address) {
        return Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
    }
}
