/**
 * Serves copies of the store, which clients fetch in pieces, and the committed log, which archivers read.
 * Start with {@link BackupService}.
 *
 * <p>Invariants: a copy never changes, so a client can resume after a lost connection. An idle copy is deleted soon.
 *
 * <p>Not here: the content of a copy ({@code apply}), creating a new cluster from it ({@code restore}).
 */
@NullMarked
package io.ratiskv.server.backup;

import org.jspecify.annotations.NullMarked;
