package io.ratiskv.server.audit;

/** Selects the events that are written to the audit log. */
public enum AuditLevel {
    /** None. */
    OFF,
    /** Logins, refusals and administration. */
    CHANGES,
    /** All of the above, and every write of keys and messages. */
    WRITES;

    public boolean covers(AuditLevel needed) {
        return compareTo(needed) >= 0;
    }
}
