/** Tests of the command line. */
@NullMarked
package io.ratiskv.jepsen.command;

import org.jspecify.annotations.NullMarked;
