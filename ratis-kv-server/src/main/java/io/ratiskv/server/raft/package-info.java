/**
 * Connects a member to Apache Ratis, which only this package and its subpackages use. Start with
 * {@link KvStateMachine}, which receives committed entries. {@link RatisLog} is the interface to the higher packages.
 *
 * <p>Invariant: an acknowledged write is in the fsynced log of a majority and has been applied here. A local fault
 * halts the process, so that the member never continues in an uncertain state.
 *
 * <p>Not here: what a command means ({@code apply}), who may send it ({@code transport}).
 *
 * <p>Files and snapshots are in {@code raft.disk}. What exists only because of a quirk of Ratis 3.3.1 is in
 * {@code raft.workaround}; {@code docs/internals/ratis.md} lists these quirks.
 *
 * <p><b>What is durable when.</b> A restart depends on these files. "Names" are directory entries, which Ratis itself
 * never syncs.
 *
 * <table>
 * <caption>Below the data directory; {@code current/}, {@code sm/} and {@code tmp/} are in
 * {@code raft/<group>/}</caption>
 * <tr><th>what</th><th>content synced</th><th>names synced</th><th>before</th></tr>
 * <tr><td>{@code member.properties}</td><td>{@link MemberFile}</td><td>{@link MemberFile}</td> <td>Raft starts under
 * this incarnation</td></tr>
 * <tr><td>{@code raft/}, its group and what is in that</td><td></td><td>{@link SnapshotArchive}</td> <td>Raft responds
 * to any request</td></tr>
 * <tr><td>{@code current/log_*}</td><td>Ratis, every flush; {@link LogDurability} what an earlier process left</td>
 * <td>{@link DurableNames}, before the flush counts</td><td>an entry is acknowledged, or committed by its
 * leader</td></tr>
 * <tr><td>{@code current/raft-meta}: term and vote</td><td>Ratis; {@link LogDisk} a term that Ratis could not
 * write</td><td>{@code TermWrites}</td> <td>a vote or an acknowledgement is sent, or a leader sends anything
 * ({@link PeerRequests}, {@link RatisTransport})</td></tr>
 * <tr><td>{@code current/raft-meta.conf}: the configuration</td><td>Ratis; {@link ConfigurationFile} what Ratis did not
 * write</td> <td>{@link DurableNames}</td><td>a snapshot is published, and so before the log that holds it is
 * dropped</td></tr>
 * <tr><td>{@code configuration/}: its copy with a checksum</td><td>{@link ConfigurationFile}</td>
 * <td>{@link ConfigurationFile}</td><td>a snapshot is published</td></tr>
 * <tr><td>{@code raft-meta.conf} in a received snapshot</td><td>{@link ConfigurationFile}</td>
 * <td>{@link ReceivedSnapshots}</td><td>the snapshot replaces the log</td></tr>
 * <tr><td>{@code committed}</td><td></td><td></td><td>nothing: {@link CommitMark} is a lower bound</td></tr>
 * <tr><td>{@code outdated}, {@code contradicted}</td><td>{@link DiskFinding}</td><td>{@link DiskFinding}</td>
 * <td>the member stops</td></tr>
 * <tr><td>{@code sm/snapshot.*}, taken here</td><td>{@code SnapshotManifests}, the manifest last</td>
 * <td>{@link SnapshotArchive}</td><td>older ones and the log that it covers are dropped</td></tr>
 * <tr><td>{@code tmp/}, then {@code sm/}: a received snapshot</td><td>{@link ReceivedSnapshots}</td>
 * <td>{@link ReceivedSnapshots}, in {@code tmp/}; a start finds it there, too</td> <td>older ones and the log are
 * dropped, or the leader learns that it is here</td></tr>
 * <tr><td>{@code tmp/}: an interrupted transfer</td><td></td><td></td><td>nothing: {@link KeptTables} verifies each
 * table before it is used</td></tr>
 * <tr><td>{@code restored/}: the first state of a restored cluster</td><td>{@code SnapshotManifests}</td>
 * <td>{@link NewMemberDisk}</td><td>{@code member.properties} makes the directory valid</td></tr>
 * <tr><td>{@code store/}</td><td>RocksDB</td><td>RocksDB</td> <td>nothing: it is rebuilt from snapshot and log
 * ({@link StateLoader})</td></tr>
 * </table>
 */
@NullMarked
package io.ratiskv.server.raft;

import io.ratiskv.server.raft.disk.CommitMark;
import io.ratiskv.server.raft.disk.ConfigurationFile;
import io.ratiskv.server.raft.disk.DiskFinding;
import io.ratiskv.server.raft.disk.DurableNames;
import io.ratiskv.server.raft.disk.KeptTables;
import io.ratiskv.server.raft.disk.LogDurability;
import io.ratiskv.server.raft.disk.MemberFile;
import io.ratiskv.server.raft.disk.NewMemberDisk;
import io.ratiskv.server.raft.disk.ReceivedSnapshots;
import io.ratiskv.server.raft.disk.SnapshotArchive;
import io.ratiskv.server.raft.workaround.PeerRequests;
import org.jspecify.annotations.NullMarked;
