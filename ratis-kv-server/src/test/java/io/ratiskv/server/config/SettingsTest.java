package io.ratiskv.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.ratiskv.protocol.settings.ConfigProblems;
import io.ratiskv.protocol.settings.Problems;
import io.ratiskv.protocol.settings.Setting;
import io.ratiskv.protocol.settings.Settings;
import io.ratiskv.protocol.settings.SettingsParser;
import io.ratiskv.protocol.settings.ValueType;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SettingsTest {
    private static final Setting<Integer> COUNT = Setting.of("part.count", ValueType.count(1, 10), "3", "So many.");
    private static final Setting<Long> SIZE =
            Setting.of("part.size", ValueType.bytes("1KiB", "1GiB"), "1MiB", "So much.");
    private static final Setting<Duration> TIME =
            Setting.of("part.time", ValueType.duration("0", "2d"), "1s", "So long.");
    private static final Setting<Boolean> FLAG = Setting.of("part.flag", ValueType.BOOLEAN, "false", "Whether.");
    private static final List<Setting<?>> DECLARED = List.of(COUNT, SIZE, TIME, FLAG);

    private final Problems problems = new Problems();

    private Settings resolve(String... args) {
        Settings settings =
                new SettingsParser(SettingsParser.Program.MEMBER, DECLARED, problems).parse(List.of(args), Map.of());
        problems.throwIfAny();
        return settings;
    }

    private String refusalOf(String... args) {
        return catchThrowableOfType(ConfigProblems.class, () -> resolve(args))
                .problems()
                .get(0);
    }

    @Test
    void sizes_and_durations_are_parsed_with_their_units() {
        Settings settings = resolve("--part.size=64KiB", "--part.time", "90s");

        assertThat(settings.get(SIZE)).isEqualTo(65_536);
        assertThat(settings.get(TIME)).isEqualTo(Duration.ofSeconds(90));
    }

    @Test
    void a_duration_with_a_capital_m_is_refused_because_it_may_be_meant_as_months() {
        assertThat(resolve("--part.time=1m").get(TIME)).isEqualTo(Duration.ofMinutes(1));
        assertThat(resolve("--part.time=30S").get(TIME)).isEqualTo(Duration.ofSeconds(30));
        assertThat(refusalOf("--part.time=1M"))
                .isEqualTo("part.time = \"1M\" (flag) is ambiguous: write minutes with m, and months as days");
    }

    @Test
    void range_bounds_are_inclusive() {
        assertThat(resolve("--part.count=1").get(COUNT)).isEqualTo(1);
        assertThat(resolve("--part.count=10").get(COUNT)).isEqualTo(10);
        assertThat(refusalOf("--part.count=11")).isEqualTo("part.count = \"11\" (flag) must be between 1 and 10");
    }

    @Test
    void a_value_just_below_the_minimum_is_refused() {
        assertThat(refusalOf("--part.count=0")).endsWith("must be between 1 and 10");
    }

    @Test
    void a_size_beyond_64_bits_is_refused_and_not_wrapped() {
        assertThat(refusalOf("--part.size=999999999999999TiB")).endsWith("is too large");
    }

    @Test
    void a_boolean_flag_needs_no_value() {
        assertThat(resolve("--part.flag").get(FLAG)).isTrue();
        assertThat(resolve("--part.flag", "--part.count=2").get(FLAG)).isTrue();
        assertThat(resolve("--part.flag", "false").get(FLAG)).isFalse();
    }

    @Test
    void a_non_boolean_flag_without_a_value_is_refused() {
        assertThat(refusalOf("--part.count")).isEqualTo("--part.count needs a value: write --part.count=value");
    }

    @Test
    void the_settings_table_shows_values_in_input_syntax_with_their_origin() {
        assertThat(ConfigReference.table(DECLARED, resolve("--part.time=120s"))).isEqualTo("""
                        setting     value  origin   description
                        part.count  3      default  So many.
                        part.size   1MiB   default  So much.
                        part.time   2m     flag     So long.
                        part.flag   false  default  Whether.
                        """);
    }

    @Test
    void an_ipv6_address_is_parsed_only_in_brackets() {
        assertThat(Address.parse("[::1]:7100"))
                .isEqualTo(new Address("::1", 7100))
                .hasToString("[::1]:7100");
        assertThat(catchThrowableOfType(IllegalArgumentException.class, () -> Address.parse("::1:7100")))
                .hasMessageContaining("brackets");
    }

    @Test
    void a_port_outside_0_to_65535_is_refused() {
        assertThat(catchThrowableOfType(IllegalArgumentException.class, () -> Address.parse("h:65536")))
                .hasMessage("has a port outside 0 to 65535");
        assertThat(catchThrowableOfType(IllegalArgumentException.class, () -> Address.parse("h:-1")))
                .hasMessage("has a port outside 0 to 65535");
    }
}
