package io.ratiskv.server.access;

import io.ratiskv.protocol.Error;
import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.Fence;
import io.ratiskv.protocol.ProtectRequest;
import io.ratiskv.server.command.Command;
import io.ratiskv.server.command.LogFormat;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a writer from defeating a protected range. The rules are checked when a command is applied, from
 * {@link LogFormat#OWNED_GRANTS} on.
 */
public final class FenceRules {
    private FenceRules() {}

    /**
     * Refuses a token that no lock can have issued. Tokens are revisions, and a range that accepted a future one would
     * refuse every lock holder until the store reaches it.
     *
     * @param revision the store's newest revision
     * @return null if the command has no such token
     */
    public static @Nullable Error unissuedToken(Command command, long revision) {
        for (int i = 0; i < command.getFencesCount(); i++) {
            Fence fence = command.getFences(i);
            if (fence.getToken() > revision) {
                return Error.newBuilder()
                        .setCode(ErrorCode.FENCE_REQUIRED)
                        .setKey(fence.getKey())
                        .setReason(Error.Reason.UNISSUED_FENCE)
                        .setSubject(Long.toString(fence.getToken()))
                        .setMessage("nothing was changed: no lock of this cluster has issued the fencing token "
                                + fence.getToken() + ", which is greater than the newest revision")
                        .build();
            }
        }
        return null;
    }

    /** The refusal of a token that no current holder has, from {@link LogFormat#HELD_FENCES} on. */
    public static Error releasedToken(Fence fence) {
        return Error.newBuilder()
                .setCode(ErrorCode.FENCE_STALE)
                .setKey(fence.getKey())
                .setReason(Error.Reason.RELEASED_FENCE)
                .setSubject(Long.toString(fence.getToken()))
                .setMessage("nothing was changed: no lock is held with the fencing token " + fence.getToken()
                        + "; if the lock was released or lost, acquire it again and use the new token")
                .build();
    }

    /** The refusal for a writer who tries to lift a protection that has no owner. */
    public static Error liftNeedsAdmin(ProtectRequest request) {
        return Error.newBuilder()
                .setCode(ErrorCode.PERMISSION_DENIED)
                .setField("admin")
                .setKey(request.getKey())
                .setMessage("only an administrator may lift a protection that an administrator has set, or that was set"
                        + " before log format " + LogFormat.OWNED_GRANTS)
                .build();
    }
}
