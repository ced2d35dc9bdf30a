package io.ratiskv.server.storage;

import java.io.IOException;

/** Reports the free space on the store's disk. */
@FunctionalInterface
interface FreeSpace {
    long bytes() throws IOException;
}
