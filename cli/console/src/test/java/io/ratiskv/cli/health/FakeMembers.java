package io.ratiskv.cli.health;

import io.ratiskv.client.Admin;
import io.ratiskv.client.AsyncAdmin;
import io.ratiskv.client.AsyncKvClient;
import io.ratiskv.client.ErrorDetail;
import io.ratiskv.client.Member;
import io.ratiskv.client.MemberRole;
import io.ratiskv.client.MemberStatus;
import io.ratiskv.client.PermissionDeniedException;
import io.ratiskv.client.UnavailableException;
import io.ratiskv.client.memory.MemoryAdmin;
import io.ratiskv.client.memory.MemoryKv;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** Fake members n1, n2 and so on, at ports from 7101. Each has a role, or a reason why it does not respond. */
public final class FakeMembers extends MemoryKv {
    public static final String REFUSED = "cannot connect: Connection refused";
    public static final String DENIED = "permission denied";
    public static final String LATE = "asked 4999 ms ago, no answer yet";

    private final Map<String, MemberRole> roles = new TreeMap<>();
    private final Map<String, String> silent = new TreeMap<>();
    private final Map<String, String> namesakes = new TreeMap<>();
    private final List<Member> members = new ArrayList<>();
    private final String leader;
    /** The members that were asked for a snapshot. */
    public final List<String> snapshots = new ArrayList<>();

    /**
     * Creates the members.
     *
     * @param leader the leader that they report; empty for none
     * @param states for each member, its role or the reason why it does not respond
     */
    public FakeMembers(String leader, Object... states) {
        this.leader = leader;
        for (int i = 0; i < states.length; i++) {
            String endpoint = "127.0.0.1:" + (7101 + i);
            members.add(new Member("n" + (i + 1), "127.0.0.1:" + (7201 + i), endpoint));
            if (states[i] instanceof MemberRole role) {
                roles.put(endpoint, role);
            } else {
                silent.put(endpoint, (String) states[i]);
            }
        }
    }

    /** Adds a process that has the name of a member, and has not joined the cluster. */
    public FakeMembers withNamesake(String id, String endpoint) {
        namesakes.put(endpoint, id);
        return this;
    }

    @Override
    public AsyncKvClient async() {
        AsyncAdmin admin = only(AsyncAdmin.class, "status", arguments -> statusOf((String) arguments[0]));
        return only(AsyncKvClient.class, "admin", nothing -> admin);
    }

    @Override
    public Admin admin() {
        return only(Admin.class, "snapshot", arguments -> {
            snapshots.add((String) arguments[0]);
            return 40L + snapshots.size();
        });
    }

    private CompletableFuture<MemberStatus> statusOf(String endpoint) {
        String namesake = namesakes.get(endpoint);
        if (namesake != null) {
            return CompletableFuture.completedFuture(MemoryAdmin.status(namesake, MemberRole.STARTING, "", List.of()));
        }
        MemberRole role = roles.get(endpoint);
        if (role == null) {
            String why = silent.get(endpoint);
            if (DENIED.equals(why)) {
                return CompletableFuture.failedFuture(new PermissionDeniedException(why, null));
            }
            return CompletableFuture.failedFuture(new UnavailableException(
                    "the member cannot serve [" + why + "]",
                    List.of(new UnavailableException.Tried(
                            endpoint,
                            String.valueOf(why),
                            REFUSED.equals(why)
                                    ? ErrorDetail.of(ErrorDetail.Kind.NOT_LISTENING, "")
                                    : ErrorDetail.NONE)),
                    null));
        }
        String id = members.stream()
                .filter(member -> member.clientAddress().equals(endpoint))
                .findFirst()
                .orElseThrow()
                .id();
        return CompletableFuture.completedFuture(MemoryAdmin.status(id, role, leader, members));
    }
}
