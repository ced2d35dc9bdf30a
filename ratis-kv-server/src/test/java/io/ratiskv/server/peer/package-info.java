@NullMarked
package io.ratiskv.server.peer;

import org.jspecify.annotations.NullMarked;
