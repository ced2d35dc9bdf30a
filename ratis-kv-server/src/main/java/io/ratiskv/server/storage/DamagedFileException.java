package io.ratiskv.server.storage;

import java.io.IOException;

/** Signals that a file of RocksDB does not match the checksums that it contains. The message names the file. */
public final class DamagedFileException extends IOException {
    private static final long serialVersionUID = 1L;

    DamagedFileException(String message, Throwable cause) {
        super(message, cause);
    }
}
