package synod.cli.restore;

import java.util.List;
import java.util.Set;
import synod.client.Call;
import synod.client.Client;
import synod.client.ClientIdentity;
import synod.client.ServerError;
import synod.client.ServerErrorException;
import synod.service.zookeeper.access.AccessControl;
import synod.service.zookeeper.restore.Restorer;
import synod.tree.Acl;
import synod.tree.Identity;
import synod.tree.Paths;

/** Estimates the permissions of a session. The server tells the names of its identities, but not the hashes of their passwords. */
final class SessionRights implements Restorer {
    private static final Set<String> PROVED = Set.of("digest", "sasl", "x509");

    /** Empty if the server does not tell them, as ZooKeeper before 3.7. The writes then show what is allowed. */
    private final List<Identity> identities;

    private SessionRights(List<Identity> identities) {
        this.identities = identities;
    }

    /** @param areAllOpen true if all access lists allow everything, so that the identities do not matter */
    static SessionRights of(Client client, boolean areAllOpen) throws InterruptedException {
        List<ClientIdentity> known = List.of();
        try {
            known = areAllOpen ? known : client.call(Call.whoAmI());
        } catch (ServerErrorException e) {
            if (e.code() != ServerError.UNIMPLEMENTED) {
                throw e;
            }
        }
        return new SessionRights(known.stream()
                .map(each ->
                        Identity.of(each.scheme(), each.user() + (each.scheme().equals("digest") ? ":x" : "")))
                .toList());
    }

    /** Returns a list as a reader without the permission admin gets it. */
    static List<Acl> masked(List<Acl> acl) {
        return acl.stream()
                .map(SubtreeText::rule)
                .map(rule -> Acl.of(
                        rule.permissions(),
                        rule.scheme(),
                        rule.scheme().equals("digest") ? rule.id().replaceFirst(":.*", ":x") : rule.id()))
                .toList();
    }

    @Override
    public boolean may(int permission, List<Acl> acl) {
        return identities.isEmpty()
                || acl.equals(Acl.OPEN)
                || AccessControl.allows(masked(acl), permission, identities);
    }

    @Override
    public Acl grant() {
        if (identities.stream().anyMatch(identity -> PROVED.contains(Paths.text(identity.scheme())))) {
            return Acl.CREATOR_ALL.get(0);
        }
        // Each session has at least its address.
        return new Acl(Acl.ALL, identities.get(0).scheme(), identities.get(0).id());
    }
}
