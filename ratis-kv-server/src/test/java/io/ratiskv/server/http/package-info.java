@NullMarked
package io.ratiskv.server.http;

import org.jspecify.annotations.NullMarked;
