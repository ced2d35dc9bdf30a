package io.ratiskv.server.fakes;

import io.ratiskv.server.consensus.MemberId;
import io.ratiskv.server.membership.HistoryCheck;
import java.util.ArrayList;
import java.util.List;

/** Records what a {@link HistoryCheck} reports to its member. */
public class FakeLocalMember implements HistoryCheck.LocalMember {
    public final List<HistoryCheck.Claim> claims = new ArrayList<>();
    public final List<MemberId> found = new ArrayList<>();
    public String stored = "";
    public boolean leads;

    @Override
    public String storedId() {
        return stored;
    }

    @Override
    public boolean leads() {
        return leads;
    }

    @Override
    public void claimed(HistoryCheck.Claim claim) {
        claims.add(claim);
    }

    @Override
    public void foundIncarnation(MemberId incarnation) {
        found.add(incarnation);
    }
}
