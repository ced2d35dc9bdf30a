/** The differences between operating systems that matter to members, clients and {@code kvctl}. */
@NullMarked
package io.ratiskv.protocol.platform;

import org.jspecify.annotations.NullMarked;
