package io.ratiskv.server.mvcc;

/** Whether {@link WriteTxn#READ_BYTES_MAX} applies to the commands of an entry. */
public enum ReadBound {
    /** Below log format 5: reads are bounded in keys only. */
    NONE,
    /** From log format 5 on: a command that reads more is rejected. */
    ENFORCED
}
