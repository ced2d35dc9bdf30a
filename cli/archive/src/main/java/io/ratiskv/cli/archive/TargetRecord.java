package io.ratiskv.cli.archive;

import io.ratiskv.client.BackupException;
import io.ratiskv.client.KvException;
import io.ratiskv.client.Member;
import io.ratiskv.protocol.platform.Sha256;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;

/**
 * Records with the members that a location holds an archive or backups of their cluster, and asks them whether it did.
 * Without this, an unmounted file system looks like a first start. Each member keeps its own list, and every use tells
 * all of them, so the record survives their replacement. Needs only the permission {@code backup}. Thread-safe.
 */
public final class TargetRecord {
    private static final String ARCHIVE = "archive-";
    private static final int DIGEST_BYTES = 16;

    private final ArchivedCluster cluster;
    private final String prefix;

    /** What the cluster knows about the location of an archive. */
    enum Use {
        NO_ARCHIVE,
        ELSEWHERE,
        /** The cluster has an archive whose location was not recorded, as by release 0.8. */
        POSSIBLY_HERE,
        HERE
    }

    private record Known(Set<String> names, Set<String> archiveIds) {}

    private TargetRecord(ArchivedCluster cluster, String kind, String location) {
        // Links are not resolved, because their targets can be missing too.
        String normal = location.contains("://")
                ? location.replaceFirst("/+$", "")
                : Path.of(location).normalize().toString();
        this.cluster = cluster;
        this.prefix = kind + HexFormat.of().formatHex(Sha256.of(normal), 0, DIGEST_BYTES) + "-";
    }

    static TargetRecord ofArchive(ArchivedCluster cluster, ArchiveTarget target) {
        return new TargetRecord(cluster, ARCHIVE, target.location());
    }

    public static TargetRecord ofBackups(ArchivedCluster cluster, Path directory) {
        return new TargetRecord(cluster, "backups-", directory.toAbsolutePath().toString());
    }

    /** @param archiveId empty for backups */
    public void recordAt(Member member, String archiveId) {
        exchange(member, List.of(prefix + archiveId));
    }

    /** Needs responses from a majority of the members. */
    public boolean isUsed() {
        return isIn(ask());
    }

    /** Needs responses from a majority of the members. */
    Use ofArchives() {
        Known known = ask();
        List<String> archives =
                known.names().stream().filter(name -> name.startsWith(ARCHIVE)).toList();
        if (isIn(known)) {
            return Use.HERE;
        }
        if (known.archiveIds().stream().anyMatch(id -> archives.stream().noneMatch(name -> name.endsWith("-" + id)))) {
            return Use.POSSIBLY_HERE;
        }
        return archives.isEmpty() ? Use.NO_ARCHIVE : Use.ELSEWHERE;
    }

    private boolean isIn(Known known) {
        return known.names().stream().anyMatch(name -> name.startsWith(prefix));
    }

    private Known ask() {
        Known known = new Known(new HashSet<>(), new HashSet<>());
        List<Member> members = cluster.members();
        KvException failure = null;
        int responses = 0;
        for (Member member : members) {
            try {
                if (!member.clientAddress().isEmpty()) {
                    // In this order, because an archiver records its location before its position.
                    known.archiveIds().addAll(cluster.source().archives(member.clientAddress()));
                    known.names().addAll(exchange(member, List.of()));
                    responses++;
                }
            } catch (KvException e) {
                failure = e;
            }
        }
        if (failure != null && responses <= members.size() / 2) {
            throw failure;
        }
        return known;
    }

    private List<String> exchange(Member member, List<String> used) {
        try {
            return cluster.source().targets(member.clientAddress(), used);
        } catch (BackupException e) {
            if (e.reason() != BackupException.Reason.MALFORMED) {
                throw e;
            }
            return List.of(); // A member of release 0.8 has no list.
        }
    }
}
