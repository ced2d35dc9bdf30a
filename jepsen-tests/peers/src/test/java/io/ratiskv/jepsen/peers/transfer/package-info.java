/** Tests of the parts of the transfer benchmark. */
@NullMarked
package io.ratiskv.jepsen.peers.transfer;

import org.jspecify.annotations.NullMarked;
