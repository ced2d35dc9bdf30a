package io.ratiskv.server.explorer;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/**
 * Stalls and fails the members' writes to Raft's files.
 *
 * <p>Thread: any.
 */
final class Disks {
    /** Longer than the longest election timeout. */
    private static final int STALL_MILLIS_MAX = 900;

    private static final int IN_FIRST_ENTRY = 20;

    private final Map<String, Rules<File, Effect>> rules = new ConcurrentHashMap<>();
    private final Set<String> failed = ConcurrentHashMap.newKeySet();
    private final Random random;
    private final Counts counts;

    enum File {
        TERM,
        CONFIGURATION,
        LOG,
        /** One that is being received. */
        SNAPSHOT
    }

    enum Effect {
        /** Each write takes a random time. */
        SLOW,
        /** The first write returns when the fault ends; others overtake it. */
        FIRST_HANGS,
        /** Every write returns when the fault ends. */
        HANGS,
        /** Each file that is opened for writing reports an error. */
        FAILS
    }

    record Write(String member, File file) {}

    Disks(Random random, Counts counts) {
        this.random = random;
        this.counts = counts;
    }

    Fault disturb(String member, Predicate<File> files, Effect effect, long millis) {
        return rulesOf(member).add(files, effect, millis);
    }

    /** Changes a byte in the first entry of every closed segment in the directory of a member's log. */
    void damageLog(String member, Path log) throws IOException {
        failed.add(member);
        try (DirectoryStream<Path> segments = Files.newDirectoryStream(log, "log_*-*")) {
            for (Path segment : segments) {
                try (FileChannel file = FileChannel.open(segment, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
                    ByteBuffer one = ByteBuffer.allocate(1);
                    file.read(one, IN_FIRST_ENTRY);
                    file.write(ByteBuffer.wrap(new byte[] {(byte) ~one.get(0)}), IN_FIRST_ENTRY);
                    counts.add("segments damaged");
                } catch (NoSuchFileException purged) {
                    counts.add("segments purged before their damage");
                }
            }
        }
    }

    void heal() {
        rules.values().forEach(Rules::endAll);
    }

    /** Whether a write of this member has failed since its disk was last repaired. */
    boolean hasFailed(String member) {
        return failed.contains(member);
    }

    /** Ends the faults of one disk, so that its member can stop. The member may still halt over an earlier failure. */
    void release(String member) {
        rulesOf(member).endAll();
    }

    /** Ends the faults of one disk and forgets its failures, as an operator does before starting its member. */
    void repair(String member) {
        release(member);
        failed.remove(member);
    }

    /** Called after a file was opened and before anything is written to it. */
    void opened(Write write) throws IOException {
        counts.add("files opened: " + write.file());
        Rules.Rule<File, Effect> rule = find(write).orElse(null);
        if (rule != null && rule.effect() == Effect.FAILS) {
            rule.fault().hit();
            failed.add(write.member());
            counts.add("writes failed: " + write.file());
            throw new IOException("injected failure of " + write);
        }
        stall(write);
    }

    /** Called before entries are synced. */
    void syncingLog(String member) {
        stall(new Write(member, File.LOG));
    }

    private Rules<File, Effect> rulesOf(String member) {
        return rules.computeIfAbsent(member, absent -> new Rules<>());
    }

    private Optional<Rules.Rule<File, Effect>> find(Write write) {
        return rulesOf(write.member()).find(write.file());
    }

    private void stall(Write write) {
        find(write).filter(rule -> rule.effect() != Effect.FAILS).ifPresent(rule -> {
            boolean first = rule.fault().hit();
            if (first || rule.effect() != Effect.FIRST_HANGS) {
                counts.add("writes stalled: " + write.file());
                rule.fault().block(rule.effect() == Effect.SLOW ? random.nextInt(STALL_MILLIS_MAX) : Long.MAX_VALUE);
            }
        });
    }
}
