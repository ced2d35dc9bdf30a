package io.ratiskv.server.consensus;

import io.ratiskv.server.command.LogPosition;

/**
 * What a member reports to another one that suspects the leader has crashed.
 *
 * @param term its current term
 * @param lastEntry the end of its log
 * @param reachesLeader whether it is the leader, or receives both responses from the leader's client port and its
 *     heartbeats
 */
public record FailoverState(long term, LogPosition lastEntry, boolean reachesLeader) {}
