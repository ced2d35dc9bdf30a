@NullMarked
package io.ratiskv.server.failover;

import org.jspecify.annotations.NullMarked;
