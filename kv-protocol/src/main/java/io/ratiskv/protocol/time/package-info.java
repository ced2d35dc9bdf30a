/**
 * The clock with which clients and members bound the age of data, or its remaining validity.
 *
 * <p>Not here: times that cross the network. The clocks of two machines are never compared.
 */
@NullMarked
package io.ratiskv.protocol.time;

import org.jspecify.annotations.NullMarked;
