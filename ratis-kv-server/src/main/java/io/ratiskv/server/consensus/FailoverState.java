package io.ratiskv.server.consensus;

import io.ratiskv.server.command.LogPosition;

/**
 * What a member reports to another one that suspects the leader has crashed.
 *
 * @param lastEntry the end of its log
 * @param reachesLeader whether it is the leader, or has an open connection to the leader; false from builds that do not
 *     report it
 */
public record FailoverState(LogPosition lastEntry, boolean reachesLeader) {}
