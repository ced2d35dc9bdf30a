/**
 * Makes a cluster's users, roles, queues and topics match a file, and exports them. Start with {@link Changes}.
 *
 * <p>Invariant: the changes depend only on the file and the cluster's present state, so a second run completes an
 * interrupted one. No change deletes a queue or a message.
 */
@NullMarked
package io.ratiskv.cli.apply;

import org.jspecify.annotations.NullMarked;
