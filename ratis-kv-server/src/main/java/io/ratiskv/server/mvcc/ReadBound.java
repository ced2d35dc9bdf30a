package io.ratiskv.server.mvcc;

import io.ratiskv.server.work.EntryWork;

/** Selects what limits the reads of the commands of an entry. */
public enum ReadBound {
    /** Below log format 5: reads are bounded in keys only. */
    NONE,
    /** In log formats 5 to 8: a command that reads more than {@link WriteTxn#READ_BYTES_MAX} is rejected. */
    ENFORCED,
    /** From log format 9 on: only {@link EntryWork} limits what a command reads and changes. */
    WORK
}
