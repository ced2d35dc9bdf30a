/** Tests of the run that measures the performance page. */
@NullMarked
package io.ratiskv.jepsen.peers.page;

import org.jspecify.annotations.NullMarked;
