package io.ratiskv.server.apply;

import io.ratiskv.protocol.Error;
import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.Response;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Placeholders for the responses to commands that were executed before this member restarted. No client is waiting for
 * them.
 */
final class LostResponses {
    private LostResponses() {}

    /** A list of {@code count} placeholders, to which the entry's other responses may be added. */
    static List<byte[]> of(int count) {
        byte[] lost = Response.newBuilder()
                .setError(Error.newBuilder()
                        .setCode(ErrorCode.OUTCOME_UNKNOWN)
                        .setMessage("was applied before this member was restarted; ask again with the same write id"))
                .build()
                .toByteArray();
        return new ArrayList<>(Collections.nCopies(count, lost));
    }
}
