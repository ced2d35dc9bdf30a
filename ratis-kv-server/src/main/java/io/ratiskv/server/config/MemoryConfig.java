package io.ratiskv.server.config;

import com.sun.management.HotSpotDiagnosticMXBean;
import com.sun.management.OperatingSystemMXBean;
import io.ratiskv.protocol.memory.MemoryPlan;
import io.ratiskv.protocol.settings.Problems;
import io.ratiskv.protocol.settings.Setting;
import io.ratiskv.protocol.settings.Settings;
import io.ratiskv.protocol.settings.ValueType;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Derives the {@link MemoryPlan} from the settings and the limits of this JVM, and describes it. */
public final class MemoryConfig {
    static final Setting<Long> MEMORY_BYTES = Setting.of(
            "member.memory-bytes",
            ValueType.bytes("0", "64TiB"),
            "0",
            "Memory of this member, including the Java heap, from which it derives the sizes of its caches and"
                    + " buffers. The container's limit caps it. 0 means that limit if the heap is about half of it or"
                    + " more, and otherwise the heap plus about 1 GiB.");

    static final List<Setting<?>> SETTINGS = List.of(MEMORY_BYTES);

    /** The store's backlog may use the write buffer size divided by this, up to a maximum. */
    static final int BACKLOG_PART = 16;

    static final long BACKLOG_BYTES_MAX = 4L << 20;

    private static final long CONNECTION_BYTES = 2_600;
    private static final long WATCH_BYTES = 460;

    /** Copying collectors keep up to a ninth of the heap free, and do not count it. */
    private static final double FLAG_PER_BYTE = 1.15;

    private static final long FLAG_STEP = 32L << 20;

    private MemoryConfig() {}

    static void check(Settings settings, Problems problems) {
        if (settings.have(MEMORY_BYTES)) {
            long bytes = settings.get(MEMORY_BYTES);
            problems.check(
                    bytes == 0 || bytes > MemoryPlan.PROCESS_BYTES,
                    MEMORY_BYTES + " is only " + bytes + " bytes; write a size such as 2GiB");
        }
    }

    public static MemoryPlan.Limits limitsOfThisJvm() {
        long container = ManagementFactory.getOperatingSystemMXBean() instanceof OperatingSystemMXBean system
                ? system.getTotalMemorySize()
                : 0;
        long heap = Runtime.getRuntime().maxMemory();
        long direct = directBytesOption();
        return new MemoryPlan.Limits(
                container > 0 ? container : Long.MAX_VALUE,
                container > 0 && container < machineBytes(),
                heap,
                direct > 0 ? direct : heap);
    }

    /** Java reports only the smaller of this and the container's limit. Returns 0 on a system without containers. */
    private static long machineBytes() {
        try (Stream<String> lines = Files.lines(Path.of("/proc/meminfo"))) {
            return lines.filter(line -> line.startsWith("MemTotal:"))
                    .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")) << 10)
                    .sum();
        } catch (IOException isNotLinux) {
            return 0;
        }
    }

    /** Returns 0 if the option is not set, which limits direct memory to the size of the heap. */
    private static long directBytesOption() {
        try {
            HotSpotDiagnosticMXBean options = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
            return options == null
                    ? 0
                    : Long.parseLong(options.getVMOption("MaxDirectMemorySize").getValue());
        } catch (IllegalArgumentException isNotHotSpot) {
            return MemoryPlan.USUAL.limits().directBytes();
        }
    }

    public static MemoryPlan plan(Settings settings, MemoryPlan.Limits limits) {
        // Ratis keeps the entries of the newest segment as objects. Small ones take more than their bytes.
        long logBytes = 2 * settings.get(RaftConfig.LOG_SEGMENT_BYTES)
                + MemoryPlan.ENTRY_BYTES
                        * ((long) settings.get(SnapshotConfig.EVERY_ENTRIES)
                                + settings.get(RaftConfig.LOG_PRESERVED_ENTRIES))
                // Rows that are queued for the store or being written, in buffers with room to grow, plus one copy.
                + 5 * Math.min(settings.get(StorageConfig.WRITE_BUFFER_BYTES) / BACKLOG_PART, BACKLOG_BYTES_MAX)
                + settings.get(WatchConfig.RECENT_BYTES)
                + settings.get(WatchConfig.HAND_OVER_BYTES);
        long clientBytes = CONNECTION_BYTES * excess(settings, LimitsConfig.MAX_CONNECTIONS)
                + WATCH_BYTES * excess(settings, WatchConfig.MAX_OPEN);
        long memoryBytes = settings.get(MEMORY_BYTES);
        return new MemoryPlan(
                limits,
                new MemoryPlan.Demands(
                        memoryBytes == 0 ? OptionalLong.empty() : OptionalLong.of(memoryBytes),
                        given(settings, StorageConfig.NEWEST_BYTES),
                        given(settings, StorageConfig.BLOCK_CACHE_BYTES),
                        given(settings, StorageConfig.WRITE_BUFFER_BYTES),
                        settings.get(ProposerConfig.MAX_PENDING_BYTES),
                        logBytes,
                        settings.get(LimitsConfig.MAX_SORT_BYTES),
                        clientBytes));
    }

    private static long excess(Settings settings, Setting<Integer> limit) {
        return Math.max(0, settings.get(limit) - limit.defaultValue().orElseThrow());
    }

    private static OptionalLong given(Settings settings, Setting<Long> setting) {
        return settings.isDefault(setting) ? OptionalLong.empty() : OptionalLong.of(settings.get(setting));
    }

    /** Returns the settings with the sizes that the plan has chosen, for display. */
    static Settings planned(Settings settings, MemoryPlan plan) {
        Settings planned = settings;
        for (Map.Entry<Setting<Long>, Long> size : List.of(
                Map.entry(StorageConfig.NEWEST_BYTES, plan.keyCacheBytes()),
                Map.entry(StorageConfig.BLOCK_CACHE_BYTES, plan.blockCacheBytes()),
                Map.entry(StorageConfig.WRITE_BUFFER_BYTES, plan.writeBufferBytes()))) {
            if (!settings.get(size.getKey()).equals(size.getValue())) {
                planned = planned.with(size.getKey(), size.getValue(), "memory plan");
            }
        }
        return planned;
    }

    /** Returns the plan as one line of the log. */
    public static String describe(MemoryPlan plan) {
        return "Memory plan for " + mebibytes(plan.memoryBytes()) + ". Heap: " + parts(plan, true)
                + ". Outside the heap: " + parts(plan, false) + ".";
    }

    private static String parts(MemoryPlan plan, boolean isHeap) {
        return plan.parts().stream()
                .filter(part -> part.isHeap() == isHeap)
                .map(part -> mebibytes(part.bytes()) + " for " + part.name())
                .collect(Collectors.joining("; "));
    }

    /** Returns the warning about a plan that does not fit. */
    public static Optional<String> warning(MemoryPlan plan) {
        return plan.warning()
                .map(warning -> "This member " + warning + ": " + MemoryPlan.remedy(plan.missingBytes()) + ".");
    }

    /** Returns why a member cannot start with this heap, and the remedy; empty if the heap is large enough. */
    static Optional<String> problem(MemoryPlan plan) {
        long heapBytes = plan.limits().heapBytes();
        long needed = plan.requiredHeapBytes();
        if (heapBytes >= needed) {
            return Optional.empty();
        }
        return Optional.of("the Java heap is " + mebibytes(heapBytes) + ", but these settings need up to "
                + mebibytes(needed) + ": " + mebibytes(MemoryPlan.PROCESS_BYTES) + " for the process, twice "
                + ProposerConfig.MAX_PENDING_BYTES + ", twice " + RaftConfig.LOG_SEGMENT_BYTES + ", "
                + MemoryPlan.ENTRY_BYTES
                + " bytes for each of " + SnapshotConfig.EVERY_ENTRIES + " and " + RaftConfig.LOG_PRESERVED_ENTRIES
                + ", " + StorageConfig.NEWEST_BYTES + ", five sixteenths of " + StorageConfig.WRITE_BUFFER_BYTES
                + " (at most " + mebibytes(5 * BACKLOG_BYTES_MAX) + "), "
                + WatchConfig.RECENT_BYTES + " and " + WatchConfig.HAND_OVER_BYTES
                + ". Lower one of these, or give Java at least -Xmx" + flagBytes(needed) / (1 << 20) + "m");
    }

    private static long flagBytes(long needed) {
        long steps = (long) Math.ceil(needed * FLAG_PER_BYTE / FLAG_STEP);
        return steps * FLAG_STEP;
    }

    private static String mebibytes(long bytes) {
        return bytes / (1 << 20) + " MiB";
    }
}
