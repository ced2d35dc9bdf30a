@NullMarked
package io.ratiskv.server.transport.auth;

import org.jspecify.annotations.NullMarked;
