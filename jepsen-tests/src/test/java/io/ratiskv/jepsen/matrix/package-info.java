/** Tests of the kill matrix. */
@NullMarked
package io.ratiskv.jepsen.matrix;

import org.jspecify.annotations.NullMarked;
