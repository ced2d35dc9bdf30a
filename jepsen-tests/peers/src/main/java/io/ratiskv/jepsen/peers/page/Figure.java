package io.ratiskv.jepsen.peers.page;

import java.math.BigDecimal;
import java.math.MathContext;
import java.text.DecimalFormat;
import java.text.DecimalFormatSymbols;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** The values of one quantity, by round. Immutable. */
record Figure(Map<Integer, Double> byRound) {
    Figure {
        byRound = Map.copyOf(byRound);
    }

    /** Divides the values of the same round. */
    Figure dividedBy(Figure divisor) {
        Map<Integer, Double> ratios = new TreeMap<>(byRound);
        ratios.replaceAll((round, value) -> value / divisor.in(round));
        return new Figure(ratios);
    }

    private double in(int round) {
        Double value = byRound.get(round);
        if (value == null) {
            throw new IllegalStateException("round " + round + " is missing in " + byRound);
        }
        return value;
    }

    double median() {
        List<Double> sorted = byRound.values().stream().sorted().toList();
        return sorted.get(sorted.size() / 2);
    }

    /** Returns the median and the range with this many significant digits, as in {@code 5 (2.5–30)}. */
    String format(int digits) {
        String median = rounded(median(), digits);
        String least = rounded(Collections.min(byRound.values()), digits);
        String most = rounded(Collections.max(byRound.values()), digits);
        return least.equals(most) ? median : median + " (" + least + "–" + most + ")";
    }

    static String rounded(double value, int digits) {
        return new DecimalFormat("#,##0.######", DecimalFormatSymbols.getInstance(Locale.ROOT))
                .format(new BigDecimal(value, new MathContext(digits)));
    }
}
