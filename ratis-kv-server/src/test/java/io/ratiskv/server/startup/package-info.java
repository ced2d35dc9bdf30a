@NullMarked
package io.ratiskv.server.startup;

import org.jspecify.annotations.NullMarked;
