package io.ratiskv.server.restore;

import io.ratiskv.protocol.platform.FileErrors;
import io.ratiskv.server.apply.RestoredStateInit.Option;
import io.ratiskv.server.apply.StateLimits;
import io.ratiskv.server.config.ClusterMember;
import io.ratiskv.server.raft.disk.DataDirectoryException;
import io.ratiskv.server.raft.disk.MemberAddresses;
import io.ratiskv.server.raft.disk.NewMemberDisk;
import io.ratiskv.server.raft.disk.StoredAddresses;
import io.ratiskv.server.raft.disk.SurvivorDisk;
import io.ratiskv.server.storage.NativeCode;
import io.ratiskv.server.storage.StoreConfig;
import io.ratiskv.server.storage.StoreException;
import io.ratiskv.server.storage.UnknownFormatException;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * The process that works on backups and data directories for {@code kvctl}, which presents the results to the user. It
 * prints lines of tab-separated fields on standard output: {@code progress WHAT BYTES TOTAL}, {@code done FIELDS…},
 * {@code refused REASON SENTENCE}, {@code failed SENTENCE}. The commands that read a {@link ReplicaFeed} from standard
 * input also print its answers, and {@code salvage} prints {@code work DIRECTORY} and {@code applying INDEX}.
 *
 * <pre>
 * verify FILE WORK-DIRECTORY
 * restore FILE CLUSTER REVISIONS-FORWARD same|other keep|refuse MEMBER=DIRECTORY…
 * restore-reset-access … the same, without the users and roles of the backup
 * from-archive restore… with the old cluster's name in place of FILE
 * from-standby restore… the same, for one member
 * standby DIRECTORY
 * temporary PARENT-DIRECTORY
 * position DIRECTORY
 * salvage DIRECTORY FILE [LAST-INDEX]
 * relocate DIRECTORY PEERS
 * </pre>
 */
public final class RestoreMain {
    /** This program has no settings. Its write buffer and its limit for sorting are twice a member's defaults. */
    private static final StateLimits LIMITS = new StateLimits(
            new StoreConfig(128L << 20, 128L << 20, 1_000, 2, Duration.ofSeconds(10)), 32L << 20, 64L << 20, 32L << 20);

    /** As "restore", but without users and roles. */
    private static final String RESET_ACCESS = "restore-reset-access";

    private static final String FROM_ARCHIVE = "from-archive";
    private static final String FROM_STANDBY = "from-standby";
    private static final long STOP_SECONDS = 8;
    private static final int REFUSED = 3;
    private static final int FAILED = 4;
    private static final long REPORT_EVERY_BYTES = 4 << 20;
    private static final int RESTORE_WORDS_MIN = 7;
    private static final int VERIFY_WORDS = 3;

    private final PrintStream out;
    private String reported = "";
    private long reportedBytes;

    private RestoreMain(PrintStream out) {
        this.out = out;
    }

    public static void main(String[] args) {
        CountDownLatch ended = new CountDownLatch(1);
        if (args.length > 0
                && List.of(FROM_ARCHIVE, FROM_STANDBY, "standby", "temporary").contains(args[0])) {
            // Ctrl-C and service managers signal this process together with kvctl, which then ends the feed in order.
            Runtime.getRuntime().addShutdownHook(new Thread(() -> awaitBriefly(ended), "stop"));
        }
        int code = new RestoreMain(System.out).run(args);
        System.out.flush();
        ended.countDown();
        System.exit(code);
    }

    private static void awaitBriefly(CountDownLatch ended) {
        try {
            if (!ended.await(STOP_SECONDS, TimeUnit.SECONDS)) {
                new RestoreMain(System.out).print("failed", "the server's restore program was stopped by a signal");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private int run(String[] args) {
        try {
            if (args.length == VERIFY_WORDS && args[0].equals("verify")) {
                Restore.verify(Path.of(args[1]), Path.of(args[2]), LIMITS, this::progress);
                print("done");
            } else if (args.length >= RESTORE_WORDS_MIN
                    && (args[0].equals("restore") || args[0].equals(RESET_ACCESS))) {
                restore("", args);
            } else if (args.length > RESTORE_WORDS_MIN
                    && (args[0].equals(FROM_ARCHIVE) || args[0].equals(FROM_STANDBY))) {
                restore(args[0], Arrays.copyOfRange(args, 1, args.length));
            } else if (args.length == 2 && args[0].equals("standby")) {
                Restore.standBy(Path.of(args[1]), feed(), LIMITS);
                print("done");
            } else if (args.length == 2 && args[0].equals("temporary")) {
                Restore.temporarily(Path.of(args[1]), feed(), LIMITS);
                print("done");
            } else if (args.length == 2 && args[0].equals("position")) {
                position(Path.of(args[1]));
            } else if ((args.length == 3 || args.length == 4) && args[0].equals("salvage")) {
                OptionalLong lastIndex =
                        args.length == 3 ? OptionalLong.empty() : OptionalLong.of(Long.parseLong(args[3]));
                salvage(Path.of(args[1]), Path.of(args[2]), lastIndex);
            } else if (args.length == 3 && args[0].equals("relocate")) {
                relocate(Path.of(args[1]), args[2]);
            } else {
                throw new IllegalArgumentException("not one of this program's commands with its arguments");
            }
            return 0;
        } catch (RestoreRefused e) {
            print("refused", e.reason().name(), String.valueOf(e.getMessage()));
            return REFUSED;
        } catch (AccessDeniedException e) {
            print(
                    "failed",
                    "this user has no permission for " + e.getFile() + ": run the command as the member's user");
            return FAILED;
        } catch (UnsatisfiedLinkError e) {
            print("failed", NativeCode.explain(e));
            return FAILED;
        } catch (IOException | RuntimeException e) {
            UnknownFormatException.in(e)
                    .ifPresentOrElse(
                            unknown -> print("refused", "UNKNOWN_LOCAL_FORMAT", String.valueOf(unknown.getMessage())),
                            () -> print("failed", describe(e)));
            return FAILED;
        }
    }

    private static String describe(Exception e) {
        if (e instanceof StoreException) {
            return String.valueOf(e.getMessage()).replace(": " + StoreException.REFILL, "");
        }
        boolean isExpected = e instanceof IOException
                || e instanceof DataDirectoryException
                || e instanceof IllegalArgumentException;
        return isExpected && e.getMessage() != null ? FileErrors.describe(e) : e.toString();
    }

    private ReplicaFeed feed() {
        return new ReplicaFeed(System.in, fields -> print(fields.toArray(String[]::new)));
    }

    private void restore(String source, String[] args) throws IOException, RestoreRefused {
        String clusterId = args[2];
        List<NewMemberDisk> disks = new ArrayList<>();
        Set<Option> options = EnumSet.of(Option.PAUSED);
        if (args[0].equals(RESET_ACCESS)) {
            options.add(Option.RESET_ACCESS);
        }
        for (String word : List.of(args).subList(RESTORE_WORDS_MIN - 1, args.length)) {
            int equals = word.indexOf('=');
            disks.add(new NewMemberDisk(
                    Path.of(word.substring(equals + 1)),
                    clusterId,
                    word.substring(0, equals),
                    source.equals(FROM_STANDBY) ? Restore.STANDBY : ""));
        }
        if (args[5].equals("keep")) {
            for (NewMemberDisk disk : List.copyOf(disks)) {
                if (disk.isOwn()) {
                    disks.remove(disk);
                }
            }
            if (disks.isEmpty()) {
                print("done", "", "0", "0");
                return;
            }
        }
        Restore restore = new Restore(
                clusterId, Long.parseLong(args[3]), args[4].equals("same"), options, LIMITS, this::progress);
        Restore.Made made = switch (source) {
            case FROM_ARCHIVE -> restore.fromArchive(args[1], feed(), disks);
            case FROM_STANDBY -> restore.fromStandby(args[1], feed(), disks.get(0));
            default -> restore.fromFile(Path.of(args[1]), disks);
        };
        print(
                "done",
                made.origin(),
                Long.toString(made.state().state().revision()),
                Long.toString(made.state().keys()),
                Boolean.toString(made.isSecured()));
    }

    private void position(Path directory) throws IOException {
        try (SurvivorDisk disk = SurvivorDisk.open(directory)) {
            SurvivorDisk.Position end = disk.end();
            print(
                    "done",
                    disk.memberFile().clusterId(),
                    disk.memberFile().member().name(),
                    Long.toString(end.term()),
                    Long.toString(end.index()));
        }
    }

    private void salvage(Path directory, Path file, OptionalLong lastIndex) throws IOException, RestoreRefused {
        Salvage.Trail trail = new Salvage.Trail() {
            @Override
            public void workingIn(Path work) {
                print("work", work.toString());
            }

            @Override
            public void applying(long index) {
                print("applying", Long.toString(index));
            }
        };
        try (SurvivorDisk disk = SurvivorDisk.open(directory)) {
            print(
                    "done",
                    new Salvage(disk, lastIndex, LIMITS, this::progress, trail)
                            .into(file)
                            .damage());
        } catch (NoSuchFileException e) {
            throw new IOException(
                    e.getFile()
                            + " does not exist. If the member is running, it may have just replaced the file: repeat the command",
                    e);
        }
    }

    /** Reports the members that the disk knows, each with its name and its two addresses. */
    private void relocate(Path directory, String peers) throws IOException, RestoreRefused {
        List<ClusterMember> members;
        try {
            members = ClusterMember.parseAll(peers);
        } catch (IllegalArgumentException e) {
            throw new RestoreRefused(RestoreRefused.Reason.WRONG_PEERS, "the list of peers " + e.getMessage());
        }
        StoredAddresses.replace(
                directory,
                members.stream()
                        .map(member -> new MemberAddresses(
                                member.id(),
                                member.raft().toString(),
                                member.client().toString()))
                        .toList());
        List<String> fields = new ArrayList<>(List.of("done"));
        StoredAddresses.read(directory)
                .forEach(member -> fields.addAll(List.of(member.id(), member.raftAddress(), member.clientAddress())));
        print(fields.toArray(String[]::new));
    }

    private void progress(String what, long bytes, long total) {
        if (!what.equals(reported) || bytes - reportedBytes >= REPORT_EVERY_BYTES || bytes == total) {
            reported = what;
            reportedBytes = bytes;
            print("progress", what, Long.toString(bytes), Long.toString(total));
        }
    }

    private void print(String... args) {
        List<String> clean = new ArrayList<>();
        for (String word : args) {
            clean.add(word.replaceAll("[\\t\\n\\r]", " "));
        }
        out.println(String.join("\t", clean));
        out.flush();
    }
}
