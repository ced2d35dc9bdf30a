/** The command line of {@code bin/jepsen}. Start with {@link Jepsen}. No other package depends on this one. */
@NullMarked
package io.ratiskv.jepsen.command;

import org.jspecify.annotations.NullMarked;
