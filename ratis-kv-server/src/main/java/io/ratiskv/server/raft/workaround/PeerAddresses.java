package io.ratiskv.server.raft.workaround;

import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerRpcWithProxy;
import org.apache.ratis.util.PeerProxyMap;
import org.apache.ratis.util.function.CheckedSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Points the gRPC connections, which carry votes and snapshots, at the members' current addresses. Ratis 3.3.1 keeps the
 * first address that it has seen for an id, even that of a failed change or of an old configuration entry that it reads
 * at startup, and has no public method to replace it.
 *
 * <p>Test: {@code PeerAddressesIT}. Can go when {@code PeerProxyMap.addRaftPeers} replaces an address.
 *
 * <p>Thread: any.
 */
public final class PeerAddresses {
    private static final Logger LOG = LoggerFactory.getLogger(PeerAddresses.class);

    private final RaftServer.Division division;

    public PeerAddresses(RaftServer.Division division) {
        this.division = division;
    }

    /** The members of the newest configuration whose connections lead elsewhere. Never blocks. */
    List<RaftPeer> moved() {
        return division.getRaftConf().getAllPeers().stream()
                .filter(this::hasMoved)
                .toList();
    }

    /** Closes the connection to the member if it leads to another address. May block for seconds. */
    public void update(RaftPeer peer) {
        if (!hasMoved(peer)) {
            return;
        }
        LOG.info("Connecting to member {} at its new Raft address {}.", peer.getId(), peer.getAddress());
        CheckedSupplier<? extends Closeable, IOException> former = proxies().computeIfAbsent(peer);
        RatisInternals.replacePeer(proxies(), peer);
        try {
            former.get().close();
        } catch (IOException | RuntimeException e) {
            LOG.debug("There is no connection to the former address of {}", peer.getId(), e);
        }
    }

    private boolean hasMoved(RaftPeer peer) {
        RaftPeer known = RatisInternals.peer(proxies(), peer.getId());
        return known != null && !known.getAddress().equals(peer.getAddress());
    }

    private PeerProxyMap<?> proxies() {
        return ((RaftServerRpcWithProxy<?, ?>) division.getRaftServer().getServerRpc()).getProxies();
    }
}
