package io.ratiskv.protocol.memory;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Divides a member's memory among its caches, buffers and budgets. Requests and the replicated state are served first,
 * and the caches of keys and blocks get the rest. All sizes are in bytes.
 */
public record MemoryPlan(Limits limits, Demands demands) {
    private static final long MIB = 1L << 20;

    /** The plan for the memory that the chart and the manifests give a member. */
    public static final MemoryPlan USUAL = ofContainer(2048 * MIB);

    /** The smallest container into which the default settings fit, in steps of 256 MiB. */
    public static final long SMALLEST_BYTES = 1536 * MIB;

    /** Threads, connections, gRPC and small caches. */
    public static final long PROCESS_BYTES = 64 * MIB;

    /** The approximate heap that Ratis needs for each entry until a snapshot allows it to purge the log. */
    public static final long ENTRY_BYTES = 350;

    private static final long KEY_CACHE_BYTES_MIN = 64 * MIB;
    private static final long FRAME_BYTES_MAX = 128 * MIB;

    /** A value or page for each read thread, the reservations of transactions, and the console's request bodies. */
    private static final long FIXED_BUDGET_BYTES = (48 + 8 + 16) * MIB;

    /** Classes, compiled code and thread stacks. The collector's tables add a sixteenth of the heap. */
    private static final long JVM_BYTES = 128 * MIB;

    /** Direct memory besides the responses: a slice for each of 10,000 connections, and Raft's buffers. */
    private static final long CONNECTION_BYTES = 192 * MIB;

    /** RocksDB's batches, flushes and compactions, and what the allocator has not returned. */
    private static final long STORE_WORK_BYTES = 96 * MIB;

    private static final long KVCTL_BYTES = 160 * MIB;
    private static final long BLOCK_CACHE_BYTES = 128 * MIB;
    private static final long BLOCK_CACHE_BYTES_MIN = 16 * MIB;
    private static final long WRITE_BUFFER_BYTES = 64 * MIB;

    /**
     * What a process can use.
     *
     * @param containerBytes the limit of its container, or else the machine's memory
     * @param isContained whether it is a container's limit
     */
    public record Limits(long containerBytes, boolean isContained, long heapBytes, long directBytes) {
        /** Those of a process on a machine with this much memory. */
        public Limits(long machineBytes, long heapBytes, long directBytes) {
            this(machineBytes, false, heapBytes, directBytes);
        }

        /** Returns the limits of the image's JVM in a container of this size. */
        public static Limits ofImage(long containerBytes) {
            return new Limits(containerBytes, true, containerBytes / 2, 256 * MIB);
        }
    }

    /**
     * What the settings ask for. The plan chooses the sizes that are empty.
     *
     * @param pendingBytes the limit on writes that are not yet applied
     * @param logBytes the heap for the log, and for changes that wait for the store or for watches
     * @param sortBytes the heap for one sorted range
     * @param clientBytes the heap for connections and watches beyond the default limits
     */
    public record Demands(
            OptionalLong memoryBytes,
            OptionalLong keyCacheBytes,
            OptionalLong blockCacheBytes,
            OptionalLong writeBufferBytes,
            long pendingBytes,
            long logBytes,
            long sortBytes,
            long clientBytes) {
        private static final OptionalLong ANY = OptionalLong.empty();

        /** Those of the default settings. */
        public static final Demands DEFAULTS =
                new Demands(ANY, ANY, ANY, ANY, 64 * MIB, 60 * MIB + 100_512 * ENTRY_BYTES, 16 * MIB, 0);

        /** Returns these demands with a fixed size of the block cache and the write buffer. */
        public Demands withStore(long blockCache, long writeBuffer) {
            return new Demands(
                    memoryBytes,
                    keyCacheBytes,
                    OptionalLong.of(blockCache),
                    OptionalLong.of(writeBuffer),
                    pendingBytes,
                    logBytes,
                    sortBytes,
                    clientBytes);
        }
    }

    /** One row of the plan. */
    public record Part(String name, boolean isHeap, long bytes) {}

    /** Returns the plan of a member with the default settings in a container of this size. */
    public static MemoryPlan ofContainer(long bytes) {
        return new MemoryPlan(Limits.ofImage(bytes), Demands.DEFAULTS);
    }

    /**
     * Returns the one number from which the plan is derived. Unless it is set, a process whose heap is about half of its
     * container has all of it. Any other may have neighbors, and adds only the usual amount to its heap.
     */
    public long memoryBytes() {
        long usual = limits.heapBytes
                + reservedNativeBytes()
                + demands.writeBufferBytes.orElse(WRITE_BUFFER_BYTES)
                + demands.blockCacheBytes.orElse(BLOCK_CACHE_BYTES)
                + BLOCK_CACHE_BYTES;
        boolean isAlone = limits.isContained && limits.heapBytes >= limits.containerBytes / 20 * 9;
        return Math.min(limits.containerBytes, demands.memoryBytes.orElse(isAlone ? Long.MAX_VALUE : usual));
    }

    /** Returns the heap below which a member runs out of memory under a full load of writes. */
    public long requiredHeapBytes() {
        return baseHeapBytes() + keyCacheBytesMin();
    }

    /** Returns the budget for large requests that are being received. */
    public long frameBytes() {
        long spare = limits.heapBytes - requiredHeapBytes() - responseBytes();
        return Math.min(FRAME_BYTES_MAX, Math.max(responseBytes(), spare));
    }

    /** Returns the budget for decoded requests. */
    public long requestBytes() {
        return Math.max(responseBytes(), demands.pendingBytes / 4 * 5);
    }

    /** Returns the budget for responses on the heap. */
    public long responseBytes() {
        return limits.heapBytes / 16;
    }

    /** Returns the budget for what ranges hold between their pages. */
    public long rangeBytes() {
        return limits.heapBytes / 32;
    }

    /** Returns the budget for responses in direct memory. */
    public long socketBytes() {
        return limits.directBytes / 4;
    }

    /** Returns how many entries a member with this heap may retain for members that are absent or new. */
    public static long retainedEntriesMax(long heapBytes) {
        return heapBytes / 8 / ENTRY_BYTES;
    }

    /**
     * Returns the size of the key cache while the replicated state is small. It has the heap that all budgets together
     * leave. In a large heap it also leaves room for the retained log and the garbage collector. If the plan does
     * not fit, it gives up several times what is missing, because the heap must stay partly unused.
     */
    public long keyCacheBytes() {
        long heap = limits.heapBytes - 4 * missingBytes();
        long free = heap - baseHeapBytes() - demands.clientBytes - Math.max(budgetBytes(), heap / 8 * 3);
        return demands.keyCacheBytes.orElse(Math.max(KEY_CACHE_BYTES_MIN, free / MIB * MIB));
    }

    /** Returns the size down to which the key cache shrinks as the replicated state grows. */
    public long keyCacheBytesMin() {
        return demands.keyCacheBytes.orElse(KEY_CACHE_BYTES_MIN);
    }

    public long writeBufferBytes() {
        return demands.writeBufferBytes.orElse(
                storeBytes() < 2 * WRITE_BUFFER_BYTES ? WRITE_BUFFER_BYTES / 2 : WRITE_BUFFER_BYTES);
    }

    /** The block cache gets its usual size before the page cache gets as much, and then three quarters of the rest. */
    public long blockCacheBytes() {
        long rest = storeBytes() - writeBufferBytes();
        long share = Math.max(Math.min(rest, BLOCK_CACHE_BYTES), rest / 4 * 3 - BLOCK_CACHE_BYTES / 2);
        return demands.blockCacheBytes.orElse(Math.max(BLOCK_CACHE_BYTES_MIN, share / MIB * MIB));
    }

    /** Returns by how much the JVM's limits and the store exceed {@link #memoryBytes}; 0 if the plan fits. */
    public long missingBytes() {
        return Math.max(0, limits.heapBytes + nativeBytes() - memoryBytes());
    }

    /** Returns the rows of the plan. If it fits, they add up to {@link #memoryBytes}. */
    public List<Part> parts() {
        long base = baseHeapBytes();
        List<Part> parts = new ArrayList<>();
        parts.add(new Part("process, writes and log", true, base));
        parts.add(new Part("requests and responses", true, limits.heapBytes - base - keyCacheBytes()));
        parts.add(new Part("key cache and replicated state", true, keyCacheBytes()));
        parts.add(new Part("JVM", false, jvmBytes()));
        parts.add(new Part("network buffers", false, networkBytes()));
        parts.add(new Part("write buffer", false, writeBufferBytes()));
        parts.add(new Part("block cache", false, blockCacheBytes()));
        parts.add(new Part("compactions and allocator", false, STORE_WORK_BYTES));
        parts.add(new Part("kvctl", false, KVCTL_BYTES));
        parts.add(new Part("page cache", false, Math.max(0, memoryBytes() - limits.heapBytes - nativeBytes())));
        return parts;
    }

    /** Describes a plan that does not fit. */
    public Optional<String> warning() {
        return missingBytes() == 0 ? Optional.empty() : Optional.of(warning(memoryBytes(), missingBytes()));
    }

    /** Describes a plan for this much memory that lacks these bytes. */
    public static String warning(long memoryBytes, long missingBytes) {
        return "has " + memoryBytes / MIB + " MiB of memory, but its heap, buffers and caches can take "
                + (memoryBytes + missingBytes + MIB - 1) / MIB + " MiB, so the kernel may kill it under a heavy load";
    }

    /** Returns the remedy for a plan that does not fit. */
    public static String remedy(long missingBytes) {
        return "give it " + (missingBytes + MIB - 1) / MIB + " MiB more memory besides the heap, or lower -Xmx,"
                + " storage.block-cache-bytes or storage.write-buffer-bytes; the default settings fit "
                + SMALLEST_BYTES / MIB + " MiB or more if half of that is heap";
    }

    /** Pending writes count twice: as commands, and in the entries that hold them. */
    private long baseHeapBytes() {
        return PROCESS_BYTES + 2 * demands.pendingBytes + demands.logBytes;
    }

    /** The sum of the budgets, without the pending writes among the requests. Three have a reserve of half their size. */
    private long budgetBytes() {
        long withReserves = (requestBytes() + responseBytes() + rangeBytes()) / 2 * 3;
        return frameBytes() + withReserves - demands.pendingBytes + demands.sortBytes + FIXED_BUDGET_BYTES;
    }

    private long jvmBytes() {
        return JVM_BYTES + limits.heapBytes / 16;
    }

    private long networkBytes() {
        return Math.min(limits.directBytes, socketBytes() + CONNECTION_BYTES);
    }

    private long reservedNativeBytes() {
        return jvmBytes() + networkBytes() + STORE_WORK_BYTES + KVCTL_BYTES;
    }

    /** What is left for the write buffer, the block cache and the page cache. */
    private long storeBytes() {
        return memoryBytes() - limits.heapBytes - reservedNativeBytes();
    }

    private long nativeBytes() {
        return reservedNativeBytes() + writeBufferBytes() + blockCacheBytes();
    }
}
