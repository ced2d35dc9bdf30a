/**
 * Measures and limits the work of applying one log entry. Start with {@link EntryWork}.
 *
 * <p>Invariant: a charge depends only on the log. It never depends on what a member has cached, compacted or cooled, or
 * on the steps in which it writes an entry, because charges decide the outcome of commands.
 *
 * <p>Not here: the limits of entries below log format 9, which stand beside the code that they limit.
 */
@NullMarked
package io.ratiskv.server.work;

import org.jspecify.annotations.NullMarked;
