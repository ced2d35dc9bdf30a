package io.ratiskv.server.access;

import com.google.protobuf.ByteString;
import io.ratiskv.protocol.AccessMode;
import io.ratiskv.protocol.AccessRequest;
import io.ratiskv.protocol.Grant;
import io.ratiskv.protocol.Grant.Verb;
import io.ratiskv.protocol.NewUser;
import io.ratiskv.protocol.RoleGrants;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/**
 * Generates roles with random grants over a few short keys, so that ranges often touch, overlap and leave gaps. It also
 * provides a model that checks every key separately.
 */
final class RandomGrants {
    static final String USER = "ann";

    private static final byte[] LETTERS = {0, 'a', 'b'};
    private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

    /** With which ranges begin and end. */
    private static final List<ByteString> KEYS = keys(2);

    /** Those, and the one after each: no gap between ranges lies between two of them. */
    private static final List<ByteString> EVERY_KEY = keys(3);

    private final Random random;
    private final List<Grant> all = new ArrayList<>();
    final Permissions permissions;

    RandomGrants(Random random) {
        this.random = random;
        Permissions now = Permissions.UNUSED;
        now = change(now, AccessRequest.newBuilder().setGrant(role("admin", List.of(grant(Verb.ADMIN)))));
        now = change(
                now,
                AccessRequest.newBuilder()
                        .setAddUser(NewUser.newBuilder().setName("admin").addRoles("admin")));
        NewUser.Builder ann = NewUser.newBuilder().setName(USER);
        int roles = random.nextInt(4);
        for (int i = 0; i < roles; i++) {
            List<Grant> grants = new ArrayList<>();
            for (int n = random.nextInt(5); n >= 0; n--) {
                grants.add(any());
            }
            all.addAll(grants);
            now = change(now, AccessRequest.newBuilder().setGrant(role("r" + i, grants)));
            ann.addRoles("r" + i);
        }
        now = change(now, AccessRequest.newBuilder().setAddUser(ann));
        permissions = change(now, AccessRequest.newBuilder().setMode(AccessMode.REQUIRED));
    }

    private static Permissions change(Permissions before, AccessRequest.Builder request) {
        return AccessChange.make(before, request.build(), ByteString.EMPTY);
    }

    private static RoleGrants role(String name, List<Grant> grants) {
        return RoleGrants.newBuilder().setRole(name).addAllGrants(grants).build();
    }

    private static Grant grant(Verb verb) {
        return Grant.newBuilder().setVerb(verb).build();
    }

    private Grant any() {
        if (random.nextInt(100) == 0) {
            return grant(Verb.ADMIN);
        }
        Verb verb = random.nextInt(3) == 0 ? Verb.WRITE : Verb.READ;
        ByteString key = key(random);
        return Grant.newBuilder()
                .setVerb(verb)
                .setKey(key)
                .setRangeEnd(end(random, key))
                .build();
    }

    /** The first key of a range that no grant has, looked for one by one; null if there is none. */
    @Nullable
    ByteString firstMissing(Verb verb, ByteString key, ByteString end) {
        for (ByteString candidate : EVERY_KEY) {
            if (isIn(candidate, key, end) && !isGranted(verb, candidate)) {
                return candidate;
            }
        }
        return null;
    }

    private boolean isGranted(Verb verb, ByteString key) {
        return all.stream()
                .anyMatch(grant -> grant.getVerb() == Verb.ADMIN
                        || (grant.getVerb() == verb && isIn(key, grant.getKey(), grant.getRangeEnd())));
    }

    /** As the protocol describes ranges. */
    private static boolean isIn(ByteString candidate, ByteString key, ByteString end) {
        if (end.isEmpty()) {
            return candidate.equals(key);
        }
        return order(key, candidate) <= 0 && (end.equals(ZERO) || order(candidate, end) < 0);
    }

    private static int order(ByteString one, ByteString other) {
        return ByteString.unsignedLexicographicalComparator().compare(one, other);
    }

    /** One or two letters. */
    static ByteString key(Random random) {
        return KEYS.get(random.nextInt(KEYS.size()));
    }

    /** Of a range that begins with this key: none, everything, or a greater key. */
    static ByteString end(Random random, ByteString key) {
        ByteString end = key(random);
        return switch (random.nextInt(6)) {
            case 0, 1 -> ByteString.EMPTY;
            case 2 -> ZERO;
            default -> order(key, end) < 0 && !end.equals(ZERO) ? end : ByteString.EMPTY;
        };
    }

    /** All keys of up to so many letters, ascending. */
    private static List<ByteString> keys(int letters) {
        List<ByteString> all = new ArrayList<>();
        List<ByteString> longest = List.of(ByteString.EMPTY);
        for (int i = 0; i < letters; i++) {
            List<ByteString> longer = new ArrayList<>();
            for (ByteString key : longest) {
                for (byte letter : LETTERS) {
                    longer.add(key.concat(ByteString.copyFrom(new byte[] {letter})));
                }
            }
            all.addAll(longer);
            longest = longer;
        }
        all.sort(ByteString.unsignedLexicographicalComparator());
        return all;
    }
}
