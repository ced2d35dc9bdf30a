package io.ratiskv.server.fakes;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.opentest4j.TestAbortedException;

class RequiredToolsTest {
    @Test
    void a_missing_tool_fails_the_test_in_ci_and_skips_it_elsewhere() {
        assertThatThrownBy(() -> RequiredTools.missing("no gcc", true))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining("no gcc");
        assertThatThrownBy(() -> RequiredTools.missing("no gcc", false)).isInstanceOf(TestAbortedException.class);
    }
}
