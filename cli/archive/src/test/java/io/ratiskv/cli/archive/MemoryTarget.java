package io.ratiskv.cli.archive;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;

/** Keeps an archive in memory, and can fail like a network. */
final class MemoryTarget implements ArchiveTarget {
    final NavigableMap<String, byte[]> objects = new ConcurrentSkipListMap<>();
    String location = "memory";
    boolean overwrites;
    /** Runs before and after every change; it may throw, or do what another process does meanwhile. */
    volatile Hook hook = name -> {};
    /** Runs before every read. */
    volatile Hook readHook = name -> {};

    interface Hook {
        void at(String name) throws IOException;
    }

    @Override
    public boolean create(String name, byte[] content) throws IOException {
        hook.at(name);
        boolean isCreated = objects.putIfAbsent(name, content) == null || overwrites;
        hook.at(name);
        return isCreated;
    }

    @Override
    public Optional<byte[]> read(String name) throws IOException {
        readHook.at(name);
        return Optional.ofNullable(objects.get(name));
    }

    @Override
    public List<String> list(String folder, String after) {
        return objects.tailMap(after, false).keySet().stream()
                .filter(name -> name.startsWith(folder))
                .toList();
    }

    @Override
    public void delete(String name) throws IOException {
        hook.at(name);
        objects.remove(name);
        hook.at(name);
    }

    void flipBit(String name, int bit) {
        byte[] object = objects.get(name).clone();
        object[bit / 8 % object.length] ^= (byte) (1 << (bit % 8));
        objects.put(name, object);
    }

    @Override
    public String location() {
        return location;
    }

    @Override
    public Duration pieceInterval() {
        return Duration.ofMillis(1);
    }
}
