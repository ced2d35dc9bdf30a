/**
 * Names the parts of Spring, Hibernate and MyBatis that the starter reaches by reflection. Not API.
 *
 * <p>Invariant: a safeguard looks such a name up only through {@link FrameworkName}, whose names are checked at startup.
 */
@NullMarked
package io.ratiskv.spring.internal.frameworks;

import org.jspecify.annotations.NullMarked;
