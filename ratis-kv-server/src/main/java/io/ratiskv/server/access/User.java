package io.ratiskv.server.access;

import com.google.protobuf.ByteString;
import io.ratiskv.protocol.Grant;
import io.ratiskv.protocol.Grant.Verb;
import io.ratiskv.protocol.PasswordVerifier;
import io.ratiskv.server.mvcc.KeyInterval;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** One user, and what all of its roles allow together. Immutable. Thread: any. */
public final class User {
    private final UserRow row;
    private final List<Role> roles;

    /** Computed lazily, because a role may have many grants and many users. A racing thread computes the same value. */
    private volatile @Nullable Map<Verb, KeyRanges> allowed;

    /** @param roles those that the row names */
    User(UserRow row, List<Role> roles) {
        this.row = row;
        this.roles = roles;
    }

    /** The user's id, which is never reused. */
    public long id() {
        return row.getId();
    }

    public String name() {
        return row.getName();
    }

    /** Names, ascending. */
    public List<String> roles() {
        return row.getRolesList();
    }

    public boolean isDisabled() {
        return row.getDisabled();
    }

    /** The password verifier; null if the user has no password. */
    public @Nullable PasswordVerifier password() {
        return row.hasPassword() ? row.getPassword() : null;
    }

    /** The previous password, if it is still valid. It has the salt of {@link #password}. */
    public @Nullable PasswordVerifier retainedPassword() {
        return row.hasRetainedPassword() ? row.getRetainedPassword() : null;
    }

    UserRow row() {
        return row;
    }

    boolean administers() {
        return !isDisabled() && roles.stream().anyMatch(Role::administers);
    }

    /** The first key or name of what is needed that no role grants; null if all of it is granted. */
    byte @Nullable [] firstNotCovered(Need need) {
        Map<Verb, KeyRanges> granted = granted();
        if (granted.containsKey(Verb.ADMIN)) {
            return null;
        }
        return granted.getOrDefault(need.verb(), KeyRanges.NONE).firstNotCovered(need.range());
    }

    /** Whether all of these keys are granted for that. */
    boolean may(Verb verb, ByteString key, ByteString rangeEnd) {
        return granted().containsKey(Verb.ADMIN) || firstNotCovered(Need.of(verb, key, rangeEnd)) == null;
    }

    /** Whether at least one key of the range is granted for that. */
    boolean mayAny(Verb verb, KeyInterval range) {
        return granted().containsKey(Verb.ADMIN)
                || granted().getOrDefault(verb, KeyRanges.NONE).overlaps(range);
    }

    Map<Verb, KeyRanges> granted() {
        Map<Verb, KeyRanges> granted = allowed;
        if (granted == null) {
            granted = together();
            allowed = granted;
        }
        return granted;
    }

    private Map<Verb, KeyRanges> together() {
        Map<Verb, List<KeyInterval>> ranges = new EnumMap<>(Verb.class);
        for (Role role : roles) {
            for (Grant grant : role.grants()) {
                Need granted = Need.of(grant);
                ranges.computeIfAbsent(granted.verb(), verb -> new ArrayList<>())
                        .add(granted.range());
            }
        }
        Map<Verb, KeyRanges> merged = new EnumMap<>(Verb.class);
        ranges.forEach((verb, all) -> merged.put(verb, KeyRanges.of(all)));
        return merged;
    }
}
