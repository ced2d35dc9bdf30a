/** Tests of the output formats. */
@NullMarked
package io.ratiskv.jepsen.peers.report;

import org.jspecify.annotations.NullMarked;
