package io.ratiskv.client;

import java.util.List;

/**
 * A user of the cluster.
 *
 * @param name the common name of the user's certificates, which is also the login name
 * @param enabled if false, members reject all connections of the user
 * @param hasPassword whether the user can log in without a certificate
 */
public record UserInfo(String name, List<String> roles, boolean enabled, boolean hasPassword) {}
