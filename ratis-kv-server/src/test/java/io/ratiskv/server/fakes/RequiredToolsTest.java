package io.ratiskv.server.fakes;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.opentest4j.TestAbortedException;

final class RequiredToolsTest {
    @Test
    void a_missing_tool_fails_the_test_in_ci_and_skips_it_elsewhere() {
        assertThatThrownBy(() -> RequiredTools.require(false, "no gcc", "extended", true))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining("no gcc");
        assertThatThrownBy(() -> RequiredTools.require(false, "no gcc", "extended", false))
                .isInstanceOf(TestAbortedException.class);
        assertThatCode(() -> RequiredTools.require(true, "no gcc", "extended", true))
                .doesNotThrowAnyException();
    }

    @Test
    void a_test_of_the_basic_tier_fails_if_it_needs_a_tool_even_if_the_tool_is_installed() {
        assertThatThrownBy(() -> RequiredTools.require(true, "no gcc", "basic", false))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining("extended tier");
    }
}
