package io.ratiskv.server.apply;

import io.ratiskv.protocol.Error;
import io.ratiskv.protocol.Fence;
import io.ratiskv.protocol.ProtectRequest;
import io.ratiskv.protocol.ProtectResponse;
import io.ratiskv.server.access.FenceRules;
import io.ratiskv.server.access.Permissions;
import io.ratiskv.server.command.Command;
import io.ratiskv.server.lease.FenceTable;
import io.ratiskv.server.lease.FenceToken;
import io.ratiskv.server.lease.ProtectedRange;
import io.ratiskv.server.mvcc.KeyChange;
import java.util.List;

/**
 * Checks the fencing tokens of commands. The tokens that ranges have seen are added to the hash, because no response
 * contains them.
 */
final class FenceCommands {
    private final FenceTable fences;
    private final HeldTokens held;
    private final AccessCommands access;

    FenceCommands(Tables tables, AccessCommands access) {
        this.fences = tables.fences();
        this.held = tables.heldTokens();
        this.access = access;
    }

    ProtectResponse protect(ProtectRequest request, RollingHash hash) {
        boolean changed = request.getRemove() ? lift(request) : add(request, hash);
        return ProtectResponse.newBuilder().setChanged(changed).build();
    }

    private boolean add(ProtectRequest request, RollingHash hash) {
        long owner = access.owner();
        if (owner != Permissions.NOBODY) {
            hash.add(owner);
        }
        return fences.protect(
                request.getKey().toByteArray(),
                request.getRangeEnd().toByteArray(),
                owner > Permissions.MEMBER ? owner : ProtectedRange.NO_OWNER);
    }

    private boolean lift(ProtectRequest request) {
        byte[] key = request.getKey().toByteArray();
        byte[] rangeEnd = request.getRangeEnd().toByteArray();
        ProtectedRange range = fences.find(key, rangeEnd);
        if (range != null
                && range.owner() == ProtectedRange.NO_OWNER
                && access.recordsOwners()
                && !access.mayUse(Permissions.NOBODY)) {
            throw new Rejection(FenceRules.liftNeedsAdmin(request));
        }
        return fences.lift(key, rangeEnd);
    }

    /** Rejects the running command if it has a token that is greater than the store's revision. */
    void requireIssued(Command command, long revision) {
        Error unissued = access.recordsOwners() ? FenceRules.unissuedToken(command, revision) : null;
        if (unissued != null) {
            throw new Rejection(unissued);
        }
    }

    /** Rejects the running command if it has the token of a lock that was not held when it began. */
    void requireHeld(Command command) {
        for (Fence fence : command.getFencesList()) {
            if (!held.contains(fence.getToken())) {
                throw new Rejection(FenceRules.releasedToken(fence));
            }
        }
    }

    /**
     * Rejects the running command if a key that it changed needs a newer token. Returns the ranges to {@link #advance}
     * if the command commits.
     */
    List<ProtectedRange> check(List<Fence> shown, List<KeyChange> changes) {
        return fences.check(
                shown.stream()
                        .map(fence -> new FenceToken(fence.getKey().toByteArray(), fence.getToken()))
                        .toList(),
                changes.stream().map(KeyChange::key).toList());
    }

    void advance(List<ProtectedRange> seen, RollingHash hash) {
        fences.advance(seen);
        seen.forEach(range -> hash.add(range.newestToken()));
    }

    boolean isEmpty() {
        return fences.isEmpty();
    }
}
