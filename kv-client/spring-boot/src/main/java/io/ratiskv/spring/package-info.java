/**
 * The starter for Spring Boot 3 and 4. This package contains the types that applications use, and the
 * auto-configurations. Start with {@link io.ratiskv.spring.KvAutoConfiguration}.
 *
 * <p>The implementation is in the packages below {@code io.ratiskv.spring.internal}, which are not API. Dependencies
 * run one way: auto-configurations and facades use the internal packages, which use only the annotations, properties
 * and other types of this package that need no internal package themselves.
 *
 * <p>Invariant: a class that exists in only one of the two Spring Boot versions is loaded only behind a condition on
 * that class.
 */
@NullMarked
package io.ratiskv.spring;

import org.jspecify.annotations.NullMarked;
