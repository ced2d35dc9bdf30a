/**
 * Names the parts of Spring, Hibernate and MyBatis that the starter reaches by reflection. Not API.
 *
 * <p>Invariant: {@link FrameworkName} lists each such name that a safeguard needs, and all are checked at startup.
 */
@NullMarked
package io.ratiskv.spring.internal.frameworks;

import org.jspecify.annotations.NullMarked;
