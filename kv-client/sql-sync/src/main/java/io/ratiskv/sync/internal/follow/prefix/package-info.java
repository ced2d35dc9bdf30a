/**
 * Keeps the keys of a prefix in a table. Start with {@code PrefixFollower}.
 *
 * <p>Invariant: except during a load, the table equals the prefix at the revision of its bookmark, apart from
 * the columns that the source has no field for, which are never changed.
 */
@NullMarked
package io.ratiskv.sync.internal.follow.prefix;

import org.jspecify.annotations.NullMarked;
