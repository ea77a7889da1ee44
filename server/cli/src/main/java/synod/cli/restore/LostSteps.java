package synod.cli.restore;

import java.util.List;
import java.util.Objects;
import synod.cli.znodes.Pipeline;
import synod.client.Call;
import synod.client.Client;
import synod.client.ServerError;
import synod.client.ServerErrorException;
import synod.kernel.Bytes;
import synod.service.zookeeper.restore.RestoreStep;
import synod.service.zookeeper.restore.Restorer;
import synod.tree.Acl;

/** Reads a znode to find out whether a step without a reply has taken effect, or whether another client was faster. */
record LostSteps(Client client, Restorer rights) implements Pipeline.Confirmation<RestoreStep> {
    @Override
    public boolean isDone(RestoreStep step, ServerErrorException refusal) throws InterruptedException {
        try {
            return switch (step.action()) {
                case CREATE -> hasData(step) && hasAcl(step);
                case SET -> hasData(step);
                case OPEN, ACL, CLOSE -> hasAcl(step);
                case DELETE, SEQUENCE -> false;
            };
        } catch (ServerErrorException e) {
            // The step itself can have closed the znode to this session.
            return e.code() == ServerError.NO_AUTH
                    && step.action() != RestoreStep.Action.SET
                    && !rights.may(Acl.READ, step.znode().acl());
        }
    }

    private boolean hasData(RestoreStep step) throws InterruptedException {
        byte[] data = client.call(Call.data(step.path(), false)).data();
        return Objects.equals(
                data == null ? null : Bytes.wrap(data), step.znode().data());
    }

    private boolean hasAcl(RestoreStep step) throws InterruptedException {
        List<Acl> wanted = step.znode().acl();
        List<Acl> found = SubtreeText.entries(client.call(Call.acl(step.path())).acl());
        if (wanted.containsAll(Acl.CREATOR_ALL)) {
            // The server replaces that entry by the identities of the session.
            return wanted.stream().allMatch(entry -> Acl.CREATOR_ALL.contains(entry) || found.contains(entry));
        }
        return found.equals(wanted) || found.equals(SessionRights.masked(wanted));
    }
}
