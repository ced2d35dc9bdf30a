/** Tests of the comparison with the planner's predictions. */
@NullMarked
package io.ratiskv.jepsen.peers.scaling;

import org.jspecify.annotations.NullMarked;
