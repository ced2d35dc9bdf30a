package io.ratiskv.server.watch;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.ShrinkingMode;
import net.jqwik.api.Tag;
import net.jqwik.api.constraints.LongRange;

class RangeIndexTest {
    @Property(tries = 100, shrinking = ShrinkingMode.OFF)
    @Tag("extended")
    void a_lookup_finds_exactly_the_ranges_that_contain_the_key_once_each(@ForAll @LongRange(min = 0) long seed) {
        Random random = new Random(seed);
        RangeIndex index = new RangeIndex();
        List<WatchGroup> all = new ArrayList<>();
        for (int i = 0; i < 400; i++) {
            if (random.nextInt(3) > 0 || all.isEmpty()) {
                WatchGroup group = new WatchGroup(range(random), 1);
                all.add(group);
                index.add(group);
            } else {
                index.remove(all.remove(random.nextInt(all.size())));
            }
            byte[] key = key(random).toByteArray();
            List<WatchGroup> found = new ArrayList<>();
            index.forEachHolding(key, found::add);
            Set<WatchGroup> expected = new HashSet<>(all);
            expected.removeIf(group -> !group.selection().interval().contains(key));
            assertThat(found).doesNotHaveDuplicates();
            assertThat(new HashSet<>(found)).isEqualTo(expected);
        }
    }

    private static Selection range(Random random) {
        ByteString from = key(random);
        ByteString end = random.nextInt(5) == 0
                ? ByteString.copyFrom(new byte[1])
                : from.concat(ByteString.copyFrom(new byte[] {(byte) random.nextInt(256)}));
        return new Selection(from, end, true, true, false, null);
    }

    private static ByteString key(Random random) {
        byte[] key = new byte[1 + random.nextInt(2)];
        for (int i = 0; i < key.length; i++) {
            key[i] = (byte) (random.nextInt(4) * 80);
        }
        return ByteString.copyFrom(key);
    }
}
