package io.ratiskv.jepsen.fault;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * A small program for testing preloaded libraries. It reads one command per line and prints one line in response. Its
 * argument is the file that it writes.
 */
public final class Program {
    private Program() {}

    /** Starts; ends with its input. */
    public static void main(String[] args) throws IOException {
        BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        try (FileChannel file = FileChannel.open(
                Path.of(args[0]), StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            String line;
            while ((line = in.readLine()) != null) {
                System.out.println(answer(line, file, Path.of(args[0])));
            }
        }
    }

    private static String answer(String line, FileChannel file, Path path) {
        try {
            if (line.startsWith("rename ")) {
                Files.move(path, path.resolveSibling(line.substring(7)));
                return "ok";
            }
            if (line.startsWith("write ")) {
                file.write(ByteBuffer.wrap(line.substring(6).getBytes(StandardCharsets.UTF_8)));
                return "ok";
            }
            if (line.startsWith("read ")) {
                ByteBuffer one = ByteBuffer.allocate(1);
                file.read(one, Long.parseLong(line.substring(5)));
                return Character.toString(one.get(0));
            }
            return switch (line) {
                case "sync" -> {
                    file.force(false);
                    yield "ok";
                }
                case "sync names" -> {
                    try (FileChannel directory = FileChannel.open(path.getParent())) {
                        directory.force(true);
                    }
                    yield "ok";
                }
                case "rewrite" -> {
                    file.write(ByteBuffer.wrap("X".getBytes(StandardCharsets.UTF_8)), 0);
                    yield "ok";
                }
                case "wall" -> Long.toString(System.currentTimeMillis());
                case "nano" -> Long.toString(System.nanoTime());
                default -> {
                    LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(200));
                    yield "parked";
                }
            };
        } catch (IOException e) {
            return e.getMessage();
        }
    }
}
