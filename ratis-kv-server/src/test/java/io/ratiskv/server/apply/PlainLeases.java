package io.ratiskv.server.apply;

import io.ratiskv.protocol.LeaseGrantRequest;
import io.ratiskv.protocol.LeaseGrantResponse;
import io.ratiskv.protocol.LeaseKeepAliveRequest;
import io.ratiskv.protocol.LeaseKeepAliveResponse;
import io.ratiskv.server.lease.LeaseTable;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** A reference model of lease expiry. The model of the keys records which keys are attached. */
final class PlainLeases {
    private record PlainLease(long grant, long ttl, long deadline) {}

    private final Map<Long, PlainLease> leases = new TreeMap<>();
    private long given = LeaseTable.GIVEN_IDS_FROM - 1;

    List<Long> due(long now) {
        return leases.entrySet().stream()
                .filter(lease -> lease.getValue().deadline <= now)
                .sorted(Comparator.comparingLong((Map.Entry<Long, PlainLease> lease) -> lease.getValue().deadline)
                        .thenComparing(Map.Entry::getKey))
                .map(Map.Entry::getKey)
                .toList();
    }

    Optional<LeaseGrantResponse> grant(LeaseGrantRequest request, boolean numbered, long now) {
        if (exists(request.getId())) {
            return Optional.empty();
        }
        boolean chosen = request.getId() != 0;
        long number = !chosen || numbered ? ++given : 0;
        long id = chosen ? request.getId() : number;
        leases.put(id, new PlainLease(numbered ? number : 0, request.getTtlMs(), now + request.getTtlMs()));
        return Optional.of(LeaseGrantResponse.newBuilder()
                .setId(id)
                .setTtlMs(request.getTtlMs())
                .build());
    }

    LeaseKeepAliveResponse keepAlive(LeaseKeepAliveRequest request, long now) {
        LeaseKeepAliveResponse.Builder response = LeaseKeepAliveResponse.newBuilder();
        for (int i = 0; i < request.getIdsCount(); i++) {
            long id = request.getIds(i);
            PlainLease lease = leases.get(id);
            if (lease == null || !isThere(id, request.getGrantsCount() == 0 ? 0 : request.getGrants(i))) {
                response.addTtlMs(0);
            } else {
                leases.put(id, new PlainLease(lease.grant, lease.ttl, now + lease.ttl));
                response.addTtlMs(lease.ttl);
            }
        }
        return response.build();
    }

    boolean exists(long id) {
        return leases.containsKey(id);
    }

    /** @param grant 0 = any */
    boolean isThere(long id, long grant) {
        PlainLease lease = leases.get(id);
        return lease != null && (grant == 0 || grant == lease.grant);
    }

    void end(long id) {
        leases.remove(id);
    }
}
