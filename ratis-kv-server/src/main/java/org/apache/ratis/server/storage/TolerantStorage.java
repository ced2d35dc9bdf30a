package org.apache.ratis.server.storage;

import java.io.File;
import java.io.IOException;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ratis' storage without two writes on which a member must not depend. It is in Ratis' package because the constructor
 * of its superclass is not public. {@code OwnStorage} installs it, and names its test.
 */
@NullMarked
public final class TolerantStorage extends RaftStorageImpl {
    private static final Logger LOG = LoggerFactory.getLogger(TolerantStorage.class);

    /** @param group the directory of the group, which {@link #initialize} creates or recovers, and locks */
    public TolerantStorage(File group, RaftProperties properties) {
        super(
                group,
                RaftServerConfigKeys.storageFreeSpaceMin(properties),
                StartupOption.RECOVER,
                RaftServerConfigKeys.Log.corruptionPolicy(properties));
    }

    /**
     * Every term begins with a configuration entry, so an exception would stop a member with a full disk at each
     * election. {@code ConfigurationFile} keeps the log until it has repeated the write.
     */
    @Override
    public void writeRaftConfiguration(LogEntryProto entry) {
        try {
            super.writeRaftConfiguration(entry);
        } catch (IOException e) {
            LOG.error(
                    "The configuration of entry {} could not be stored. This is retried before the next snapshot.",
                    entry.getIndex(),
                    e);
        }
    }

    /**
     * The founders are in {@code member.properties}. Ratis' copy has no checksum, becomes empty on a full disk, and
     * stops every later start if it is empty or differs.
     */
    @Override
    public void writeBootstrapConfiguration(RaftConfiguration founders) {}
}
