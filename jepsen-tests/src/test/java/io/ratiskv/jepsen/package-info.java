/**
 * Tests real members under real faults. Start with {@link io.ratiskv.jepsen.CoreFaultsIT}. Long tests are tagged
 * {@code soak}.
 *
 * <p>Invariant: a test shows that its fault happened, for example by a higher term, an exited process or a proxy's
 * counter.
 */
@NullMarked
package io.ratiskv.jepsen;

import org.jspecify.annotations.NullMarked;
