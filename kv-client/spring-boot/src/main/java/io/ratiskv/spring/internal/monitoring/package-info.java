/**
 * Reports the state of clients and listeners to Spring Boot's health endpoint and to Micrometer. Not API. Start with
 * {@link HealthConfiguration} and {@link MetricsConfiguration}.
 *
 * <p>Invariant: Micrometer and Boot's health API are optional, so their classes are loaded only behind a
 * condition on them.
 *
 * <p>Not here: the metrics and health indicators of caches, imported settings and table sync.
 */
@NullMarked
package io.ratiskv.spring.internal.monitoring;

import org.jspecify.annotations.NullMarked;
