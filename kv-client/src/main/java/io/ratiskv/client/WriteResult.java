package io.ratiskv.client;

/** The result of a write that was applied. */
public sealed interface WriteResult
        permits PutResult,
                DeleteResult,
                TxnResult,
                CommitResult,
                CompactResult,
                GrantResult,
                RevokeResult,
                ProtectResult,
                QueueChangeResult,
                AccessResult {
    /** Returns the store revision after the write, or 0 for writes that are documented to create no revision. */
    long revision();
}
