package io.ratiskv.cli.archive;

import io.ratiskv.client.Admin;
import io.ratiskv.client.ArchiveSource;
import io.ratiskv.client.Member;
import java.util.List;

/** The cluster as an archiver sees it. Thread-safe. */
public interface ArchivedCluster {
    String id();

    /** The current members; needs a majority. */
    List<Member> members();

    /** The id of the cluster's history; empty if the members do not report one. Needs a majority. */
    default String historyId() {
        return "";
    }

    ArchiveSource source();

    /** Adapts a client. */
    static ArchivedCluster of(Admin admin) {
        return new ArchivedCluster() {
            @Override
            public String id() {
                return admin.clusterId();
            }

            @Override
            public List<Member> members() {
                return admin.members();
            }

            @Override
            public String historyId() {
                return admin.history().id();
            }

            @Override
            public ArchiveSource source() {
                return admin.archiveSource();
            }
        };
    }
}
