/**
 * The subpackages implement one database's part of a transaction (a branch). They are not API and may change in any
 * release; applications see only a {@code javax.sql.DataSource}.
 *
 * <p>Dependencies point down this list: {@code jta}; {@code database}; {@code jdbc}; {@code sql}.
 * The build generates {@code records} from {@code decision.proto}, and relocates its library to {@code protobuf}.
 *
 * <p>Not here: the store, and the decision whether to commit.
 */
@NullMarked
package io.ratiskv.transactions.internal;

import org.jspecify.annotations.NullMarked;
