/** Tests of the command line and of the comparison with other stores. */
@NullMarked
package io.ratiskv.jepsen.peers;

import org.jspecify.annotations.NullMarked;
