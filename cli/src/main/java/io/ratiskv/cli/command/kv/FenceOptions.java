package io.ratiskv.cli.command.kv;

import io.ratiskv.cli.session.UsageException;
import io.ratiskv.client.Bytes;
import io.ratiskv.client.Fence;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.Kv;
import java.util.List;
import picocli.CommandLine.Option;

/** The option that attaches fencing tokens to a write. */
final class FenceOptions {
    @Option(
            names = "--fence",
            paramLabel = "[START=]TOKEN",
            description =
                    "Fencing token from 'kvctl lock'; the write fails unless that lock is still held. With START, it is"
                            + " presented only to the protected range that starts at that key. May be repeated.")
    private List<String> typed = List.of();

    /** Whether a token is given for this protected range. */
    boolean covers(KeyRange range) {
        return typed.stream()
                .map(text -> fence(text).range())
                .anyMatch(start -> start.isEmpty() || start.equals(range.start()));
    }

    /** Returns a view of the store that attaches the tokens to every write. */
    Kv on(Kv db) {
        return typed.isEmpty()
                ? db
                : db.withFences(typed.stream().map(FenceOptions::fence).toArray(Fence[]::new));
    }

    private static Fence fence(String typed) {
        int equals = typed.lastIndexOf('=');
        try {
            long token = Long.parseLong(typed.substring(equals + 1));
            if (token > 0) {
                return new Fence(Bytes.of(typed.substring(0, Math.max(0, equals))), token);
            }
        } catch (NumberFormatException malformed) {
            throw new UsageException("--fence: '" + typed + "' is not TOKEN or START=TOKEN");
        }
        throw new UsageException("--fence: the token must be positive, is '" + typed + "'");
    }
}
