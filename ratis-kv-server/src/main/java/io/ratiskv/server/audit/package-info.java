/**
 * Writes the audit log: logins, denied requests, administration and optionally writes, as JSON lines in the member's
 * data directory. Start with {@link AuditLog}.
 *
 * <p>Invariant: events contain no values or secrets, and no request waits for an event to be written.
 *
 * <p>Not here: deciding whether a request is permitted ({@code access}, {@code transport}).
 */
@NullMarked
package io.ratiskv.server.audit;

import org.jspecify.annotations.NullMarked;
