@NullMarked
package io.ratiskv.server.jwt;

import org.jspecify.annotations.NullMarked;
