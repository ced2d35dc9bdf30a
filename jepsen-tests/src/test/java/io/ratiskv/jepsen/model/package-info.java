/** Checks the Spin models in {@code jepsen-tests/models}. */
@NullMarked
package io.ratiskv.jepsen.model;

import org.jspecify.annotations.NullMarked;
