package io.ratiskv.server.backup;

import io.ratiskv.protocol.platform.Platform;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.regex.Pattern;

/**
 * Lists the targets to which archivers and backup schedules have written, so that they can tell a lost target from a
 * first start. The list is not part of the replicated state, because a restored cluster must begin without it.
 *
 * <p>Thread: any; {@link #add} blocks.
 */
final class UsedTargets {
    /** Beyond this, the oldest name is forgotten until its next use. */
    static final int NAMES_MAX = 256;

    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9-]{1,128}");

    private final Path home;
    private final Path file;

    UsedTargets(Path home) {
        this.home = home;
        this.file = home.resolve("targets");
    }

    /** Records the names durably, and returns all. */
    synchronized List<String> add(List<String> used) throws IOException {
        if (!used.stream().allMatch(NAME.asMatchPredicate())) {
            throw BackupRefused.malformed("a target's name is 1 to 128 letters, digits and dashes");
        }
        SequencedSet<String> names = new LinkedHashSet<>();
        if (Files.exists(file)) {
            Files.readAllLines(file, StandardCharsets.ISO_8859_1).stream()
                    .filter(NAME.asMatchPredicate())
                    .forEach(names::add);
        }
        if (names.addAll(used)) {
            while (names.size() > NAMES_MAX) {
                names.removeFirst();
            }
            Files.createDirectories(home);
            Path draft = Files.write(home.resolve("targets.tmp"), names);
            Platform.syncFile(draft);
            Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE);
            Platform.CURRENT.syncDirectory(home);
            Platform.CURRENT.syncDirectory(home.resolve(".."));
        }
        return List.copyOf(names);
    }
}
