/**
 * Derives the statements that create the tables of a set's target from the tables of its source. Start with
 * {@code SetDdl}.
 *
 * <p>Invariant: no constraint is stricter than the source's, and a note names each type that cannot hold all present
 * values. The statements of both styles are released output, on which the readers of a copy depend.
 */
@NullMarked
package io.ratiskv.sync.internal.set.ddl;

import org.jspecify.annotations.NullMarked;
