package io.ratiskv.client;

import java.util.List;

/**
 * The status, metrics and readiness of one member.
 *
 * @param metrics the metrics in the Prometheus text format; empty if the member is too busy or its version does not
 *     send them
 * @param unready the reasons why the member is not ready, each as {@code name: detail}; empty if it is ready
 */
public record MemberFigures(MemberStatus status, String metrics, List<String> unready) {}
