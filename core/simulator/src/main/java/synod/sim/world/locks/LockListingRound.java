package synod.sim.world.locks;

import java.util.List;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.locking.CallPort.Grant;
import synod.locking.CallPort.LockKind;
import synod.locking.Pending;
import synod.locking.Pending.Done;
import synod.locking.TimeLimit;
import synod.service.locks.master.LockOperation;
import synod.service.locks.master.LockReply;
import synod.service.locks.master.LockRequest;
import synod.service.locks.state.AclNames;
import synod.service.locks.state.LockCommand;
import synod.service.locks.state.Sequencer;
import synod.sim.host.ViolationException;
import synod.sim.world.Check;
import synod.sim.world.World;
import synod.tree.Paths;

/**
 * Creates a directory with one file, locks and writes the file, and then forbids reading it. After each change, the lists of the
 * master must show what the client has done. A refused call ends the round.
 */
final class LockListingRound {
    private static final Bytes FIRST = Paths.of("first");
    private static final Bytes SECOND = Paths.of("the second");
    private static final AclNames UNREADABLE = new AclNames(AclNames.SUPER, AclNames.ANYONE, AclNames.ANYONE);

    private interface Expectation {
        boolean holds(LockReply reply) throws MalformedBytesException;
    }

    private final World world;
    private final SimLockClient client;
    private final long session;
    private final long epoch;
    private final Bytes directory;
    private final String file;

    LockListingRound(World world, SimLockClient client, String directory) {
        this.world = world;
        this.client = client;
        this.session = client.session().id().id();
        this.epoch = client.session().id().epoch();
        this.directory = Paths.of(directory);
        this.file = directory + "/file";
    }

    Pending<Done> run() {
        return client.change(new LockCommand.Create(session, directory, true, false, Bytes.EMPTY, null))
                .then(made -> client.change(new LockCommand.Create(session, Paths.of(file), false, false, FIRST, null)))
                .then(made -> expectFile(AclNames.OPEN, FIRST.length()))
                .then(done -> client.locks().acquire(file, new LockKind(false, 0, false), TimeLimit.NONE))
                .then(grant -> grant.isPresent() ? whileHeld(grant.get()) : Pending.done());
    }

    private Pending<Done> whileHeld(Grant grant) {
        long node = grant.handle().node();
        Sequencer sequencer = SimLockClient.sequencer(file, grant);
        LockCommand write = new LockCommand.SetContent(session, node, SECOND, LockCommand.ANY_GENERATION);
        return expectLock(node, true)
                .then(done -> expect(
                        LockOperation.USAGE,
                        Bytes.EMPTY,
                        reply -> reply.readUsage().stream()
                                .anyMatch(usage -> usage.sessions() > 0 && usage.locks() > 0 && usage.nodes() >= 2)))
                .then(done -> expect(
                        LockOperation.SEQUENCER,
                        LockRequest.handle(
                                new LockRequest.Handle(node, grant.handle().number())),
                        reply -> {
                            reply.readKeys();
                            return reply.readSequencer().equals(sequencer);
                        }))
                .then(done -> client.change(new LockCommand.Fenced(sequencer, write)))
                .then(written -> expectFile(AclNames.OPEN, SECOND.length()))
                .then(done -> client.change(
                        new LockCommand.Release(session, grant.handle().number(), node)))
                .then(released -> expectLock(node, false))
                .then(done -> hide(node));
    }

    /** The list must not tell the length of a file that the client may not read. */
    private Pending<Done> hide(long node) {
        return client.change(new LockCommand.SetAcl(session, node, UNREADABLE, LockCommand.ANY_GENERATION))
                .then(changed -> expectFile(UNREADABLE, 0))
                .then(done -> expect(LockOperation.READ, LockRequest.read(Paths.of(file), 0), reply -> false)
                        .recover(refusal -> Pending.done()))
                .then(done -> client.change(new LockCommand.Delete(session, node)))
                .then(deleted -> expect(
                        LockOperation.LIST,
                        LockRequest.read(directory, 0),
                        reply -> reply.readChildren().nodes().isEmpty()));
    }

    private Pending<Done> expectFile(AclNames acl, int length) {
        return expect(LockOperation.LIST, LockRequest.read(directory, LockRequest.OBSERVE), reply -> {
            List<LockReply.Child> children = reply.readChildren().nodes();
            return children.size() == 1
                    && children.get(0).node().path().equals(Paths.of(file))
                    && children.get(0).node().acl().equals(acl)
                    && children.get(0).contentLength() == length;
        });
    }

    private Pending<Done> expectLock(long node, boolean isHeld) {
        return expect(LockOperation.LOCKS, LockRequest.number(node - 1), reply -> {
            LockReply.Locks locks = reply.readLocks();
            boolean isListed = locks.nodes().stream().anyMatch(each -> each.instance() == node);
            return isHeld ? isListed && locks.sessions().stream().anyMatch(each -> each.id() == session) : !isListed;
        });
    }

    private Pending<Done> expect(LockOperation operation, Bytes fields, Expectation expectation) {
        return client.ask(operation, fields).then(reply -> {
            // A switch of the sites can lose the last changes.
            if (reply.epoch() != epoch
                    && world.countOf("planned promotion") + world.countOf("promotion with loss") > 0) {
                return Pending.done();
            }
            world.judge(Check.LOCK_LISTINGS);
            try {
                if (!expectation.holds(reply)) {
                    throw new ViolationException(
                            "the answer to " + operation + " contradicts the changes of " + file + " by its client");
                }
            } catch (MalformedBytesException e) {
                throw LockLink.unreadable(e);
            }
            return Pending.done();
        });
    }
}
