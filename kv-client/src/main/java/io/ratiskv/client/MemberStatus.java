package io.ratiskv.client;

import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;

/**
 * The status of one member.
 *
 * @param leaderId the leader as far as this member knows; empty if there is none
 * @param compactRevision the oldest revision that can still be read
 * @param storeBytes the size of the live store's files on disk
 * @param snapshotIndex the log index of the latest snapshot
 * @param sessions the number of open sessions
 * @param logTime the cluster's clock, by which leases and sessions expire
 * @param keysEstimate the approximate number of keys
 * @param snapshotTime how long the last snapshot took
 * @param snapshotPause how long the last snapshot paused the applying of entries
 * @param members the cluster's configuration
 * @param alarms the reasons why the member is not serving requests, if any
 * @param space the member's storage use
 * @param epoch a number that changes when the cluster is restored or a standby is promoted, and once more with the
 *     first log entry after that; 0 if the cluster was never restored. Empty if the member has no state at present
 * @param differences the differences between members that this member knows of
 * @param history the member's history; {@link History#UNKNOWN} if it does not report one
 * @param otherHistories the members of other clusters of this name that have been in contact with this one within the
 *     last half minute
 */
public record MemberStatus(
        String clusterId,
        String memberId,
        String version,
        MemberRole role,
        long term,
        String leaderId,
        long commitIndex,
        long appliedIndex,
        long revision,
        long compactRevision,
        long storeBytes,
        long snapshotIndex,
        long sessions,
        long keysEstimate,
        Duration logTime,
        Duration uptime,
        Duration snapshotTime,
        Duration snapshotPause,
        List<Member> members,
        List<String> alarms,
        MemberSpace space,
        OptionalLong epoch,
        List<MemberDifference> differences,
        History history,
        List<OtherHistory> otherHistories) {}
