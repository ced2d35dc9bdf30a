/** Runs a whole system through the procedures of the manual. */
@NullMarked
package io.ratiskv.jepsen.system;

import org.jspecify.annotations.NullMarked;
