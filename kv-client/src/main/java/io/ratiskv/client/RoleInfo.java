package io.ratiskv.client;

import java.util.List;

/** A role and its grants. */
public record RoleInfo(String name, List<Grant> grants) {}
