package io.ratiskv.spring;

import io.ratiskv.spring.internal.config.ImportConfiguration;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.context.annotation.Import;

/**
 * Keeps the settings of {@code spring.config.import=ratis-kv:} up to date, and reports their state as metrics and in
 * the health endpoint.
 *
 * <p>The health status is always UP, and the details contain the state. Every instance rejects the same invalid change,
 * so a DOWN status would remove all of them from the load balancer at the same moment although they still work.
 */
@AutoConfiguration
@Import(ImportConfiguration.class)
public class KvConfigAutoConfiguration {}
