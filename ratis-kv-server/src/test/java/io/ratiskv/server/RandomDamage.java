package io.ratiskv.server;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Damages one random file of a data directory in a random way. Each kind of file is equally likely. */
final class RandomDamage {
    private static final int BLOCK_BYTES = 4_096;
    private static final Pattern NEVER_READ = Pattern.compile("/LOG|\\.md5$|/damaged\\.|^earlier");

    private final Random random;
    /** The content of each file at the previous call. */
    private final Map<Path, byte[]> previous = new HashMap<>();

    enum Kind {
        FLIPPED_BIT,
        ZEROED_BLOCK,
        RANDOM_BLOCK,
        ZEROED_TAIL,
        TRUNCATED,
        EXTENDED,
        EMPTIED,
        DELETED,
        LOST_WRITES
    }

    RandomDamage(Random random) {
        this.random = random;
    }

    /** Returns a description of the damage. */
    String inflict(Path directory) throws IOException {
        List<Path> files = filesIn(directory);
        Map<String, List<Path>> byKind = files.stream()
                .collect(Collectors.groupingBy(
                        file -> directory.relativize(file).toString().replaceAll("\\d+", ""),
                        TreeMap::new,
                        Collectors.toList()));
        Path file = oneOf(oneOf(List.copyOf(byKind.values())));
        Kind kind = oneOf(List.of(Kind.values()));
        byte[] earlier = previous.getOrDefault(file, new byte[0]);
        previous.clear();
        for (Path each : files) {
            previous.put(each, Files.readAllBytes(each));
        }
        return inflict(directory, file, kind, random.nextInt(writtenLength(Files.readAllBytes(file))), earlier);
    }

    /** Damages the middle of the largest file whose path matches, whatever other files exist at the moment. */
    String inflict(Path directory, String pathRegex, Kind kind) throws IOException {
        Path file = filesIn(directory).stream()
                .filter(each -> directory.relativize(each).toString().matches(pathRegex))
                .max(Comparator.comparingLong(each -> each.toFile().length()))
                .orElseThrow(() -> new AssertionError("no file matches " + pathRegex));
        return inflict(directory, file, kind, writtenLength(Files.readAllBytes(file)) / 2, new byte[0]);
    }

    private static List<Path> filesIn(Path directory) throws IOException {
        try (Stream<Path> tree = Files.walk(directory)) {
            return tree.filter(
                            file -> Files.isRegularFile(file) && file.toFile().length() > 0)
                    .filter(file -> !NEVER_READ
                            .matcher(directory.relativize(file).toString())
                            .find())
                    .sorted()
                    .toList();
        }
    }

    private String inflict(Path directory, Path file, Kind kind, int at, byte[] earlier) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        if (kind == Kind.DELETED) {
            Files.delete(file);
        } else {
            // In place, so that it also affects the other links to a table.
            Files.write(file, damaged(kind, bytes, at, earlier));
        }
        return kind + " at byte " + at + " of " + directory.relativize(file);
    }

    private byte[] damaged(Kind kind, byte[] bytes, int at, byte[] earlier) {
        int blockEnd = Math.min(bytes.length, at + 1 + random.nextInt(BLOCK_BYTES));
        return switch (kind) {
            case FLIPPED_BIT -> {
                bytes[at] = (byte) (bytes[at] ^ (1 << random.nextInt(Byte.SIZE)));
                yield bytes;
            }
            case ZEROED_BLOCK, ZEROED_TAIL -> {
                Arrays.fill(bytes, at, kind == Kind.ZEROED_TAIL ? bytes.length : blockEnd, (byte) 0);
                yield bytes;
            }
            case RANDOM_BLOCK -> randomized(bytes, at, blockEnd);
            case TRUNCATED -> Arrays.copyOf(bytes, at);
            case EXTENDED -> {
                int length = bytes.length + blockEnd - at;
                yield randomized(Arrays.copyOf(bytes, length), bytes.length, length);
            }
            case EMPTIED, DELETED -> new byte[0];
            case LOST_WRITES -> earlier;
        };
    }

    private byte[] randomized(byte[] bytes, int from, int to) {
        byte[] block = new byte[to - from];
        random.nextBytes(block);
        System.arraycopy(block, 0, bytes, from, block.length);
        return bytes;
    }

    /** Without the zeros that Ratis preallocates; at least 1. */
    private static int writtenLength(byte[] bytes) {
        int end = bytes.length;
        while (end > 1 && bytes[end - 1] == 0) {
            end--;
        }
        return end;
    }

    private <T> T oneOf(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
