package io.ratiskv.client;

/**
 * The result of protecting or unprotecting a range, which creates no revision.
 *
 * @param changed whether the protection changed
 */
public record ProtectResult(boolean changed) implements WriteResult {
    /** Returns 0, because the change creates no revision. */
    @Override
    public long revision() {
        return 0;
    }
}
