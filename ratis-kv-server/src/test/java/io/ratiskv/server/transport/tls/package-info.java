@NullMarked
package io.ratiskv.server.transport.tls;

import org.jspecify.annotations.NullMarked;
