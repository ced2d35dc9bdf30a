/**
 * Tests the guarantees of the client library, one test per guarantee. Start with
 * {@link io.ratiskv.jepsen.contract.KvContract}, which runs against one real member and against three.
 *
 * <p>Invariant: a test writes only below its own prefix, so that all tests can share one cluster.
 *
 * <p>Not here: process and network faults (see the parent package), and anything that a user cannot observe.
 */
@NullMarked
package io.ratiskv.jepsen.contract;

import org.jspecify.annotations.NullMarked;
