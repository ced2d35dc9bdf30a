/**
 * The backup file format. A client writes it and a server restores from it, so it is a contract between them like the
 * wire protocol. Start with {@link BackupFileReader}.
 *
 * <pre>
 * "RATISKVB", version of the file format (4 bytes)
 * record: length of its body (4 bytes), CRC-32C of length and body (4 bytes), body: a BackupRecord
 *   manifest, then the pieces of its files in order and without gaps, then the trailer, then nothing
 * </pre>
 *
 * <p>Invariant: a file that is read to its end without an exception is byte for byte a completed backup.
 *
 * <p>Not here: the meaning of the files inside a backup.
 */
@NullMarked
package io.ratiskv.protocol.backup;

import org.jspecify.annotations.NullMarked;
