package synod.cli.restore;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import synod.cli.znodes.Pipeline;
import synod.cli.znodes.Pipeline.Outcome;
import synod.client.Call;
import synod.client.Client;
import synod.client.ServerError;
import synod.client.ServerErrorException;
import synod.kernel.Bytes;
import synod.service.zookeeper.restore.RestoreStep;
import synod.service.zookeeper.restore.Restorer;
import synod.tree.Acl;
import synod.tree.Stat;

/**
 * Reads a znode to find out whether a step without a reply has taken effect, or whether another client has changed the znode since.
 *
 * @param planned the znodes as the plan has seen them
 * @param aversions for each znode whose ACL a step sets, the version of the ACL after the latest such step
 */
record LostSteps(Client client, Restorer rights, Map<String, Stat> planned, Map<String, Integer> aversions)
        implements Pipeline.Confirmation<RestoreStep> {
    @Override
    public Outcome outcome(RestoreStep step) throws InterruptedException {
        try {
            return switch (step.action()) {
                case DELETE -> Pipeline.outcomeOfDelete(client, step.path(), planned.get(step.path()));
                // The repeat of a create overwrites nothing.
                case CREATE -> hasData(step, data(step)) && hasAcl(step, acl(step)) ? Outcome.DONE : Outcome.NOT_DONE;
                case SET -> {
                    Call.Data now = data(step);
                    long written =
                            Objects.requireNonNull(planned.get(step.path())).mzxid();
                    yield outcome(now.stat().mzxid() == written, hasData(step, now));
                }
                case OPEN, ACL, CLOSE -> {
                    Call.AccessList now = acl(step);
                    int next = Objects.requireNonNull(aversions.get(step.path()));
                    yield outcome(now.stat().aversion() == next - 1, hasAcl(step, now));
                }
                case SEQUENCE -> Outcome.NOT_DONE;
            };
        } catch (ServerErrorException e) {
            if (e.code() == ServerError.NO_NODE) {
                return Outcome.NOT_DONE;
            }
            // The step itself can have closed the znode to this session.
            boolean isClosed = e.code() == ServerError.NO_AUTH
                    && step.action() != RestoreStep.Action.SET
                    && !rights.may(Acl.READ, step.znode().acl());
            return isClosed ? Outcome.DONE : Outcome.UNKNOWN;
        }
    }

    private static Outcome outcome(boolean isUnchanged, boolean isAsWanted) {
        return isUnchanged ? Outcome.NOT_DONE : isAsWanted ? Outcome.DONE : Outcome.UNKNOWN;
    }

    private Call.Data data(RestoreStep step) throws InterruptedException {
        return client.call(Call.data(step.path(), false));
    }

    private Call.AccessList acl(RestoreStep step) throws InterruptedException {
        return client.call(Call.acl(step.path()));
    }

    private static boolean hasData(RestoreStep step, Call.Data now) {
        byte[] data = now.data();
        return Objects.equals(
                data == null ? null : Bytes.wrap(data), step.znode().data());
    }

    private static boolean hasAcl(RestoreStep step, Call.AccessList now) {
        List<Acl> wanted = step.znode().acl();
        List<Acl> found = SubtreeText.entries(now.acl());
        if (wanted.containsAll(Acl.CREATOR_ALL)) {
            // The server replaces that entry by the identities of the session.
            return wanted.stream().allMatch(entry -> Acl.CREATOR_ALL.contains(entry) || found.contains(entry));
        }
        return found.equals(wanted) || found.equals(SessionRights.masked(wanted));
    }
}
