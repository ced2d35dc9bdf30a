package io.ratiskv.jepsen.matrix;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.testing.TestSeed;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs the whole kill matrix. */
@Tag("soak")
class KillMatrixIT {
    private final KillMatrix matrix = new KillMatrix(TestSeed.get(), new MatrixTable(System.out)::line);

    static List<Mutant> mutants() {
        return Mutants.all();
    }

    @ParameterizedTest
    @MethodSource("mutants")
    void the_mutant_is_detected(Mutant mutant) {
        assertThat(matrix.kill(mutant)).matches(Trial::isAsExpected);
    }

    @Test
    void the_same_plans_are_valid_on_unmodified_members() {
        assertThat(matrix.clean(mutants(), 1)).allMatch(Trial::isAsExpected);
    }
}
