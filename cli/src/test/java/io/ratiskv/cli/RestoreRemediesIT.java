package io.ratiskv.cli;

import static io.ratiskv.cli.RunbookSite.ARCHIVE;
import static io.ratiskv.cli.RunbookSite.NEW_DATA;
import static io.ratiskv.cli.RunbookSite.find;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ratiskv.cli.RealKvctl.Run;
import io.ratiskv.cli.RunbookSite.Cluster;
import io.ratiskv.cli.RunbookSite.Service;
import io.ratiskv.cli.archive.Archive;
import io.ratiskv.cli.archive.DirectoryTarget;
import io.ratiskv.cli.archive.Replay;
import io.ratiskv.cli.archive.RestorePoint;
import io.ratiskv.cli.local.ReplicaProcess;
import io.ratiskv.cli.local.RestoreTool;
import io.ratiskv.cli.local.ServerJvm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CancellationException;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Makes restores, promotions and undos fail, and runs the remedy that each prints. */
final class RestoreRemediesIT {
    private static final String MEMBER = " --member n1 --new-cluster-id shop-2 --data-dir ";
    private static final String RESTORE = "snapshot restore " + ARCHIVE + MEMBER;
    private static final String PROMOTE = "standby promote" + MEMBER;
    private static final String POINT = "(--to-index [0-9]+)";

    @TempDir
    Path directory;

    private RunbookSite site;
    private Cluster shop;

    @BeforeEach
    void archive_a_base() throws IOException, InterruptedException {
        site = new RunbookSite(directory);
        shop = site.cluster("shop", 1).start();
        // Exceeds the buffer of the pipe to the restore program.
        byte[] large = new byte[200_000];
        new Random(1).nextBytes(large);
        shop.db().put("large", large);
        shop.db().put("orders/1", "in the base");
        site.archive();
    }

    @AfterEach
    void close() throws IOException, InterruptedException {
        site.close();
    }

    @Test
    void an_interrupted_restore_continues_in_the_base_and_in_the_log_but_not_beyond_its_point() throws Exception {
        String base = find(
                "index ([0-9]+)",
                site.run("archive show archive --max-age 1h").expect(0).err());
        shop.db().put("orders/2", "in the log");
        site.archive();
        shop.stop();

        interrupt("reading the base");
        assertThat(interrupt("applying the log")).contains("files from an earlier attempt");
        RunbookSite.copy(directory.resolve(NEW_DATA), directory.resolve("earlier"));
        Run earlier = site.run(RESTORE + "earlier --to-index " + base).expect(0);
        assertThat(earlier.out()).contains("2 keys", "log index " + base + " ");
        assertThat(earlier.err()).doesNotContain("continuing");

        site.lose(directory.resolve(ARCHIVE).resolve("files"));
        assertThat(site.run(RESTORE + NEW_DATA).expect(0).err()).contains("continuing an earlier restore");
        assertThat(directory.resolve(NEW_DATA).resolve("replay.tmp")).doesNotExist();
        assertThat(site.successor().orders()).containsExactly("1=in the base", "2=in the log");
    }

    @Test
    @Tag("soak")
    void a_standby_is_promoted_to_the_point_before_a_damaged_last_piece() throws Exception {
        loadStandby();
        shop.db().put("orders/2", "intact");
        site.archive();
        List<Path> intact = pieces();
        shop.db().put("orders/3", "damaged");
        site.archive();
        shop.stop();
        for (Path piece : pieces().subList(intact.size(), pieces().size())) {
            Files.delete(piece);
            Files.writeString(piece, "damaged");
        }

        String point = find(POINT, site.run(PROMOTE + NEW_DATA).expect(2).err());
        site.run(PROMOTE + NEW_DATA + " " + point).expect(0);

        assertThat(site.run("archive show archive").expect(1).err()).contains("sealed by a promotion");
        assertThat(site.successor().orders()).containsExactly("1=in the base", "2=intact");
    }

    @Test
    @Tag("soak")
    void each_choice_that_a_refused_promotion_names_works() throws Exception {
        loadStandby();
        Service delayed = site.standby("--delay 1h");
        delayed.awaitOutput("following the archive");
        shop.db().put("orders/2", "delayed");
        site.archive();
        shop.stop();
        String refusal = site.run(PROMOTE + NEW_DATA).expect(2).err();
        assertThat(delayed.exitCode()).isZero();
        for (String copy : List.of("kept", "all", "alone")) {
            RunbookSite.copy(directory.resolve(NEW_DATA), directory.resolve(copy));
        }

        assertThat(site.run(PROMOTE + "kept " + find(POINT, refusal)).expect(0).out())
                .contains("2 keys");
        assertThat(site.run(PROMOTE + "all " + find("(--to-end)", refusal))
                        .expect(0)
                        .out())
                .contains("3 keys");
        assertThat(site.run(PROMOTE + NEW_DATA + " --to-index 0").expect(2).err())
                .contains("already beyond", "kvctl snapshot restore");
        String first =
                find(POINT, site.run(RESTORE + "first --to-index 0").expect(2).err());
        assertThat(site.run(RESTORE + "first " + first).expect(0).out()).contains("2 keys");

        site.lose(directory.resolve(ARCHIVE));
        String without = find(
                "(--without-archive)", site.run(PROMOTE + "alone").expect(2).err());
        assertThat(site.run(PROMOTE + "alone " + without).expect(0).out()).contains("2 keys");
    }

    @Test
    @Tag("soak")
    void the_printed_remedies_for_a_reused_cluster_id_a_used_directory_and_a_refused_undo_work() throws Exception {
        shop.db().put("orders/2", "in the log");
        site.archive();
        String local =
                "snapshot restore archive --dir aside --nodes 1 --new-cluster-id shop --base-port " + site.basePort();
        local += " " + find("(--same-cluster-id)", site.run(local).expect(2).err());
        site.run(local).expect(0);
        site.run(find("'kvctl (down .*)'", site.run(local).expect(2).err())).expect(0);
        site.run(find("'kvctl (up .*)' starts it", site.run(local).expect(0).err()) + " --wait 3m")
                .expect(0);

        List.of("orders/1", "other", "orders/2").forEach(key -> shop.db().put(key, "wrong"));
        String undo = "undo orders/ --prefix --overwrite --apply --source 127.0.0.1:" + site.basePort();
        String remedy = find("kvctl (undo .*--apply)", site.run(undo).expect(2).err());
        assertThat(shop.orders()).containsExactly("1=wrong", "2=wrong");
        site.run(remedy).expect(0);
        assertThat(shop.orders()).containsExactly("1=in the base", "2=in the log");
    }

    private void loadStandby() throws IOException {
        Service standby = site.standby("");
        standby.awaitOutput("loaded the base");
        standby.stop();
    }

    private List<Path> pieces() throws IOException {
        try (Stream<Path> paths = Files.walk(directory.resolve(ARCHIVE).resolve("log"))) {
            return paths.filter(Files::isRegularFile).sorted().toList();
        }
    }

    /** Restores until a phase has read its last object, then closes the pipe as a kill does. Returns the notes. */
    private String interrupt(String phase) throws IOException {
        Archive archive = Archive.open(new DirectoryTarget(directory.resolve(ARCHIVE)), null);
        StringBuilder notes = new StringBuilder();
        Replay.Listener listener = new Replay.Listener() {
            @Override
            public void note(String sentence) {
                notes.append(sentence);
            }

            @Override
            public void at(String what, long done, long total) {
                if (what.equals(phase) && done == total) {
                    throw new CancellationException();
                }
            }
        };
        RestoreTool.NewCluster cluster =
                new RestoreTool.NewCluster("shop-2", 1, false, false, false, Map.of("n1", directory.resolve(NEW_DATA)));
        try (ReplicaProcess replica =
                new RestoreTool(ServerJvm.ofProcess("256m", List.of()), listener::at).replay("shop", cluster)) {
            replica.keepOnlyWhatLeadsTo(archive.id(), RestorePoint.LATEST);
            Replay replay = Replay.resuming(archive, replica, listener);
            assertThatThrownBy(() -> replay.restore(RestorePoint.LATEST)).isInstanceOf(CancellationException.class);
        }
        return notes.toString();
    }
}
