/** Tests realistic applications, which combine the client's jar with the library versions that a framework manages. */
@NullMarked
package io.ratiskv.applications;

import org.jspecify.annotations.NullMarked;
