/**
 * The starter for Spring Boot 4. This package contains the types that applications use, and the
 * auto-configurations. Start with {@link io.ratiskv.spring.KvAutoConfiguration}.
 *
 * <p>The implementation is in the packages below {@code io.ratiskv.spring.internal}, which are not API. They use the
 * types of this package. In the other direction, only entry points use internal packages: the auto-configurations,
 * {@link io.ratiskv.spring.KvTemplate} and {@link io.ratiskv.spring.KvCacheManager}. No other class depends on an entry
 * point.
 *
 * <p>Invariant: a class that exists in only one of the two Spring Boot versions is loaded only behind a condition on
 * that class.
 */
@NullMarked
package io.ratiskv.spring;

import org.jspecify.annotations.NullMarked;
