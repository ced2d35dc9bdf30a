/** Tests of the liveness mode. */
@NullMarked
package io.ratiskv.jepsen.liveness;

import org.jspecify.annotations.NullMarked;
