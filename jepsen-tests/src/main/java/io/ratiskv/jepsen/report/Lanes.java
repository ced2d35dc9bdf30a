package io.ratiskv.jepsen.report;

import io.ratiskv.jepsen.nemesis.FaultSpan;
import java.util.ArrayList;
import java.util.List;

/** Assigns faults to rows, so that concurrent faults do not overlap in a chart. */
final class Lanes {
    private Lanes() {}

    /** Returns the row of each fault, from 0. The faults must be in order of their start. */
    static int[] of(List<FaultSpan> faults) {
        List<Long> freeFrom = new ArrayList<>();
        int[] lanes = new int[faults.size()];
        for (int i = 0; i < lanes.length; i++) {
            FaultSpan fault = faults.get(i);
            int lane = 0;
            while (lane < freeFrom.size() && freeFrom.get(lane) > fault.beganNanos()) {
                lane++;
            }
            if (lane == freeFrom.size()) {
                freeFrom.add(0L);
            }
            freeFrom.set(lane, fault.endedNanos());
            lanes[i] = lane;
        }
        return lanes;
    }
}
