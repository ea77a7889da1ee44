package synod.service.zookeeper.access;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.tree.Acl;
import synod.tree.Identity;
import synod.tree.Paths;

/**
 * Checks permissions for the schemes world, digest, ip, x509, sasl and super. In a request, {@code auth} means the
 * caller. Access lists with other schemes are refused.
 */
public final class AccessControl {
    private static final Bytes WORLD = Paths.of("world");
    private static final Bytes ANYONE = Paths.of("anyone");
    private static final Bytes AUTH = Paths.of("auth");
    private static final Comparator<Acl> ENTRY_ORDER = (one, other) -> {
        int order = Integer.compare(one.perms(), other.perms());
        order = order != 0 ? order : compare(one.scheme(), other.scheme());
        return order != 0 ? order : compare(one.id(), other.id());
    };
    private static final Bytes DIGEST = Paths.of("digest");
    private static final Bytes IP = Paths.of("ip");
    private static final Bytes X509 = Paths.of("x509");
    private static final Bytes SASL = Paths.of("sasl");
    private static final Bytes ANY_SASL = Paths.of(Identity.ANY_SASL);
    private static final Bytes SUPER = Paths.of("super");
    private static final Bytes MASK = Paths.of(":x");

    private AccessControl() {}

    /**
     * Returns true if the list grants one of the permissions in {@code wanted}. An entry can apply to everyone or to an
     * identity of the same scheme. An identity of the scheme super has all permissions.
     */
    @SuppressWarnings("ReferenceEquality") // The comparison is a shortcut for the shared list.
    public static boolean allows(List<Acl> acl, int wanted, List<Identity> identities) {
        if ((acl == Acl.OPEN && (wanted & Acl.ALL) != 0) || acl.isEmpty()) {
            return true;
        }
        if (isSuper(identities)) {
            return true;
        }
        for (int i = 0; i < acl.size(); i++) {
            Acl entry = acl.get(i);
            if ((entry.perms() & wanted) != 0 && isMeant(entry, identities)) {
                return true;
            }
        }
        return false;
    }

    /** Returns true if one of the identities has all permissions. */
    public static boolean isSuper(List<Identity> identities) {
        for (int i = 0; i < identities.size(); i++) {
            if (identities.get(i).scheme().equals(SUPER)) {
                return true;
            }
        }
        return false;
    }

    private static boolean isMeant(Acl entry, List<Identity> identities) {
        Bytes scheme = entry.scheme();
        Bytes id = entry.id();
        if (scheme == null || id == null) {
            return false;
        }
        if (scheme.equals(WORLD)) {
            return id.equals(ANYONE);
        }
        for (int i = 0; i < identities.size(); i++) {
            Identity identity = identities.get(i);
            if (identity.scheme().equals(scheme) && matches(scheme, identity.id(), id)) {
                return true;
            }
        }
        return scheme.equals(SASL) && identities.contains(new Identity(ANY_SASL, id));
    }

    private static boolean matches(Bytes scheme, Bytes identity, Bytes id) {
        if (scheme.equals(IP)) {
            return IpPrefix.matches(id, identity);
        }
        // In ZooKeeper, a client that has logged in as "super" matches every name of the scheme.
        return identity.equals(id) || (scheme.equals(SASL) && identity.equals(SUPER));
    }

    /** Returns the result of {@link #fix(List, List, boolean)} with the newest rules, for checks before the log. */
    public static @Nullable List<Acl> fix(List<Acl> requested, List<Identity> identities) {
        return fix(requested, identities, true);
    }

    /**
     * Returns the access list to store for the list in a request. Duplicates are removed, and {@code auth} is replaced
     * by one entry for each proved identity of the caller (digest, x509, sasl, but not ip). The mark of {@link InheritedAcls}
     * moves to the end.
     *
     * @param acceptsUris true if an entry of the scheme x509 may have a {@link UriName}
     * @return null if the list is empty or has an entry that no scheme accepts
     */
    public static @Nullable List<Acl> fix(List<Acl> requested, List<Identity> identities, boolean acceptsUris) {
        if (requested.equals(Acl.OPEN)) {
            return Acl.OPEN;
        }
        List<Acl> fixed = new ArrayList<>(requested.size());
        // A request can have 50,000 entries, and a client can choose their hashes.
        Set<Acl> seen = new TreeSet<>(ENTRY_ORDER);
        for (Acl entry : requested) {
            if (seen.add(entry)
                    && !entry.equals(InheritedAcls.MARK)
                    && !fixEntry(entry, identities, acceptsUris, fixed)) {
                return null;
            }
        }
        if (fixed.isEmpty()) {
            return null;
        }
        return seen.contains(InheritedAcls.MARK) ? InheritedAcls.marked(fixed) : List.copyOf(fixed);
    }

    private static int compare(@Nullable Bytes one, @Nullable Bytes other) {
        return one == null || other == null
                ? Boolean.compare(one != null, other != null)
                : BytesComparator.BY_BYTES.compare(one, other);
    }

    /** Returns the number of entries of the scheme {@code auth}. */
    public static int countAuth(List<Acl> requested) {
        int count = 0;
        for (int i = 0; i < requested.size(); i++) {
            count += Objects.equals(AUTH, requested.get(i).scheme()) ? 1 : 0;
        }
        return count;
    }

    private static boolean fixEntry(Acl entry, List<Identity> identities, boolean acceptsUris, List<Acl> fixed) {
        Bytes scheme = entry.scheme();
        Bytes id = entry.id();
        if (scheme == null) {
            return false;
        }
        if (scheme.equals(AUTH)) {
            int before = fixed.size();
            for (Identity identity : identities) {
                if (isProof(identity.scheme())) {
                    fixed.add(new Acl(
                            entry.perms(),
                            identity.scheme().compact(),
                            identity.id().compact()));
                }
            }
            return fixed.size() > before;
        }
        if (id == null || !isValid(scheme, id, acceptsUris)) {
            return false;
        }
        fixed.add(new Acl(entry.perms(), scheme.compact(), id.compact()));
        return true;
    }

    private static boolean isProof(Bytes scheme) {
        return scheme.equals(DIGEST) || scheme.equals(X509) || scheme.equals(SASL);
    }

    private static boolean isValid(Bytes scheme, Bytes id, boolean acceptsUris) {
        if (scheme.equals(WORLD)) {
            return id.equals(ANYONE);
        }
        if (scheme.equals(DIGEST)) {
            return isDigest(id);
        }
        if (scheme.equals(X509)) {
            return DistinguishedName.isValid(id) || (acceptsUris && UriName.isValid(id));
        }
        if (scheme.equals(SASL)) {
            return PrincipalName.isValid(id);
        }
        return scheme.equals(IP) && IpPrefix.isValid(id);
    }

    /**
     * Returns true if the id has two parts with a colon between them. As in ZooKeeper, colons at the end do not count.
     */
    private static boolean isDigest(Bytes id) {
        int end = id.length();
        while (end > 0 && id.at(end - 1) == ':') {
            end--;
        }
        int colons = 0;
        for (int i = 0; i < end; i++) {
            if (id.at(i) == ':') {
                colons++;
            }
        }
        return colons == 1;
    }

    /**
     * Returns the list that getACL shows to a caller. Without the permission ADMIN, the part after the first colon of
     * digest ids is hidden.
     */
    public static List<Acl> shown(List<Acl> acl, List<Identity> identities) {
        if (allows(acl, Acl.ADMIN, identities)) {
            return acl;
        }
        List<Acl> shown = new ArrayList<>(acl.size());
        for (Acl entry : acl) {
            Bytes scheme = entry.scheme();
            Bytes id = entry.id();
            if (id != null && scheme != null && scheme.equals(DIGEST)) {
                shown.add(new Acl(entry.perms(), scheme, masked(id)));
            } else {
                shown.add(entry);
            }
        }
        return shown;
    }

    private static Bytes masked(Bytes id) {
        int colon = 0;
        while (colon < id.length() && id.at(colon) != ':') {
            colon++;
        }
        if (colon == id.length()) {
            return id;
        }
        byte[] masked = new byte[colon + MASK.length()];
        System.arraycopy(id.array(), id.offset(), masked, 0, colon);
        System.arraycopy(MASK.array(), MASK.offset(), masked, colon, MASK.length());
        return Bytes.wrap(masked);
    }
}
