/**
 * Loads certificates from files and reloads them at runtime, for both clients and members. Start with
 * {@link LiveCertificates}.
 *
 * <p>Invariants: the files of a directory are loaded together or not at all, and a connection uses one set of them.
 *
 * <p>Not here: sockets, threads, and what the holder of a certificate may do.
 */
@NullMarked
package io.ratiskv.protocol.tls;

import org.jspecify.annotations.NullMarked;
