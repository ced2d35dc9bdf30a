package io.ratiskv.client.memory;

import io.ratiskv.client.AccessControl;
import io.ratiskv.client.AccessException;
import io.ratiskv.client.AccessException.Reason;
import io.ratiskv.client.AccessStatus;
import io.ratiskv.client.AccessVerdict;
import io.ratiskv.client.Bytes;
import io.ratiskv.client.DeniedRequests;
import io.ratiskv.client.Grant;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.Quota;
import io.ratiskv.client.QuotaUsage;
import io.ratiskv.client.RevokedCertificate;
import io.ratiskv.client.RoleInfo;
import io.ratiskv.client.UserInfo;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;

/** The users and roles of a {@link MemoryStore}. A range is allowed only if a single grant covers it. */
final class MemoryAccess implements AccessControl {

    private final Map<String, UserInfo> users = new TreeMap<>();
    private final Map<String, List<Grant>> roles = new TreeMap<>();
    private final List<X509Certificate> revoked = new ArrayList<>();
    private final Map<String, Quota> quotas = new TreeMap<>();
    private boolean required;
    private long revision;

    @Override
    public AccessStatus status() {
        return new AccessStatus(required, revision, users.size(), roles.size(), 0, "", true, List.of());
    }

    @Override
    public List<DeniedRequests> wouldBeDenied(String endpoint) {
        return List.of(
                new DeniedRequests("", "login", Bytes.EMPTY, 2), new DeniedRequests("shop", "read", Bytes.of("a/"), 1));
    }

    @Override
    public void addUser(String name, Collection<String> itsRoles) {
        add(name, itsRoles, false);
    }

    @Override
    public void addUser(String name, Collection<String> itsRoles, String itsPassword) {
        add(name, itsRoles, true);
    }

    private void add(String name, Collection<String> itsRoles, boolean hasPassword) {
        if (users.containsKey(name)) {
            throw new AccessException("there is a user " + name, Reason.EXISTS, null);
        }
        itsRoles.forEach(this::role);
        put(new UserInfo(name, List.copyOf(itsRoles), true, hasPassword));
    }

    private void put(UserInfo user) {
        users.put(user.name(), user);
        revision++;
    }

    private UserInfo user(String name) {
        UserInfo user = users.get(name);
        if (user == null) {
            throw new AccessException("there is no user " + name, Reason.NOT_FOUND, null);
        }
        return user;
    }

    private List<Grant> role(String name) {
        List<Grant> grants = roles.get(name);
        if (grants == null) {
            throw new AccessException("there is no role " + name, Reason.NOT_FOUND, null);
        }
        return grants;
    }

    @Override
    public void removeUser(String name) {
        users.remove(user(name).name());
    }

    @Override
    public void disableUser(String name) {
        put(new UserInfo(name, user(name).roles(), false, user(name).hasPassword()));
    }

    @Override
    public void enableUser(String name) {
        put(new UserInfo(name, user(name).roles(), true, user(name).hasPassword()));
    }

    @Override
    public void setPassword(String name, String itsPassword) {
        put(new UserInfo(name, user(name).roles(), user(name).enabled(), true));
    }

    @Override
    public void removePassword(String name) {
        put(new UserInfo(name, user(name).roles(), user(name).enabled(), false));
    }

    @Override
    public void addRoles(String name, Collection<String> more) {
        more.forEach(this::role);
        List<String> all = new ArrayList<>(user(name).roles());
        all.addAll(more);
        put(new UserInfo(
                name, List.copyOf(all), user(name).enabled(), user(name).hasPassword()));
    }

    @Override
    public void removeRoles(String name, Collection<String> less) {
        List<String> left = new ArrayList<>(user(name).roles());
        left.removeAll(less);
        put(new UserInfo(
                name, List.copyOf(left), user(name).enabled(), user(name).hasPassword()));
    }

    @Override
    public List<UserInfo> users() {
        return List.copyOf(users.values());
    }

    @Override
    public void grant(String role, Collection<Grant> grants) {
        roles.computeIfAbsent(role, name -> new ArrayList<>()).addAll(grants);
    }

    @Override
    public void revoke(String role, Collection<Grant> grants) {
        if (!role(role).removeAll(grants)) {
            throw new AccessException("role " + role + " has no such grant", Reason.NOT_FOUND, null);
        }
    }

    @Override
    public void removeRole(String role) {
        role(role);
        roles.remove(role);
    }

    @Override
    public List<RoleInfo> roles() {
        return roles.entrySet().stream()
                .map(role -> new RoleInfo(role.getKey(), List.copyOf(role.getValue())))
                .toList();
    }

    @Override
    public AccessVerdict test(String name, Grant wanted) {
        boolean allowed = user(name).roles().stream()
                .flatMap(role -> role(role).stream())
                .anyMatch(grant -> grant.verb() == wanted.verb() && covers(grant, wanted));
        Optional<Bytes> start = wanted.range().map(KeyRange::start);
        return new AccessVerdict(allowed, allowed ? Optional.empty() : start);
    }

    private static boolean covers(Grant grant, Grant wanted) {
        return grant.equals(wanted)
                || (grant.range().isPresent()
                        && wanted.range().filter(KeyRange::isSingleKey).isPresent()
                        && grant.range().get().contains(wanted.range().get().start()));
    }

    @Override
    public void require(boolean force) {
        if (!force && users.isEmpty()) {
            throw new AccessException("nobody could log in any more", Reason.NOT_READY, null);
        }
        required = true;
    }

    @Override
    public void permit() {
        required = false;
    }

    @Override
    public void revokeCertificate(X509Certificate certificate) {
        revoked.add(certificate);
    }

    @Override
    public void reinstateCertificate(X509Certificate certificate) {
        if (!revoked.remove(certificate)) {
            throw new AccessException("this certificate is not revoked", Reason.NOT_FOUND, null);
        }
    }

    @Override
    public List<RevokedCertificate> revokedCertificates() {
        return List.of();
    }

    @Override
    public void setQuota(Quota quota) {
        quotas.put(quota.holder() + " " + quota.resource(), quota);
    }

    @Override
    public void removeQuota(Quota.Holder holder, Quota.Resource resource) {
        quotas.remove(holder + " " + resource);
    }

    @Override
    public List<QuotaUsage> quotas() {
        return quotas.values().stream()
                .map(quota -> new QuotaUsage(
                        quota,
                        quota.resource() == Quota.Resource.RATE ? OptionalLong.empty() : OptionalLong.of(7),
                        false))
                .toList();
    }
}
