/** Tests of how the other stores are configured and called. */
@NullMarked
package io.ratiskv.jepsen.peers.store;

import org.jspecify.annotations.NullMarked;
