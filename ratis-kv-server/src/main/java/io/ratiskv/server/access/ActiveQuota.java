package io.ratiskv.server.access;

import io.ratiskv.protocol.Quota;
import java.util.List;
import java.util.Locale;

/**
 * A quota together with what it covers under one version of the permissions. Immutable.
 *
 * @param id identifies holder and resource across changes of the limit
 * @param users ids of the users who share it, administrators included
 * @param keys for a quota of bytes, the keys that the holder may write; otherwise none
 */
public record ActiveQuota(String id, Quota definition, List<Long> users, KeyRanges keys) {
    public long limit() {
        return definition.getLimit();
    }

    public Quota.Resource resource() {
        return definition.getResource();
    }

    /** For messages and metrics: "role orders". */
    public String holder() {
        return holder(definition);
    }

    /** For messages and the audit log: "role orders". */
    public static String holder(Quota quota) {
        return quota.getHolder().name().toLowerCase(Locale.ROOT) + " " + quota.getName();
    }

    /** Also part of a row's key, so it must not change. */
    static String idOf(Quota quota) {
        return quota.getHolderValue() + ":" + quota.getName() + ":" + quota.getResourceValue();
    }
}
