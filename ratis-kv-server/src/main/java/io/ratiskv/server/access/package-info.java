/**
 * Authorization: callers, users, roles and grants. Start with {@link Caller}.
 *
 * <p>Invariants: permissions are additive, and there are no deny rules. A range that is only partly granted is refused
 * as a whole.
 *
 * <p>Not here: authentication ({@code tls}, {@code transport}); executing requests ({@code apply}).
 */
@NullMarked
package io.ratiskv.server.access;

import org.jspecify.annotations.NullMarked;
