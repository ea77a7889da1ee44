package synod.sim.world.zookeeper;

import java.util.SplittableRandom;
import synod.check.Answer;
import synod.check.History;
import synod.check.Operation;
import synod.kernel.MalformedBytesException;
import synod.sim.world.ReplyHandler;
import synod.sim.world.SimClient;
import synod.sim.world.SimRequests;
import synod.tree.CreateMode;
import synod.tree.ErrorCode;
import synod.tree.Request;
import synod.tree.Stat;
import synod.wire.zookeeper.ClientRequest;
import synod.wire.zookeeper.ReplyDecoder;

/**
 * Requests on znodes that all clients share. The history records each request and its reply, to check linearizability and the
 * guarantees of sessions.
 *
 * <p>A linearizable read is a sync and a get, sent together. Its operation in the history starts with the sync. If the servers
 * guarantee linearizable reads, a get alone is sufficient.
 */
final class KeyRequests {

    private final SimClient client;
    private final SplittableRandom random;
    private final History history;

    KeyRequests(SimClient client, History history) {
        this.client = client;
        this.random = client.script().random();
        this.history = history;
    }

    void create(String key, String value) {
        write(SimRequests.create(key, value, CreateMode.PERSISTENT), new Operation.Create(key, value));
    }

    /** Sets the data of a key if it has the expected version, or with {@link Operation#ANY_VERSION} always. */
    void setData(String key, String value, int version) {
        write(SimRequests.setData(key, value, version), new Operation.SetData(key, value, version));
    }

    void delete(String key) {
        write(SimRequests.delete(key), new Operation.Delete(key, Operation.ANY_VERSION));
    }

    private void write(Request request, Operation operation) {
        client.send(new ClientRequest.Write(request), new Recorded(history.ask(client.session(), operation)) {
            @Override
            Answer success(ReplyDecoder reply) throws MalformedBytesException {
                return request instanceof Request.SetData
                        ? new Answer.Done(reply.zxid(), null, reply.readStat().version(), reply.zxid())
                        : Answer.Done.at(reply.zxid());
            }
        });
    }

    void get(String key) {
        int entry = history.ask(client.session(), new Operation.Get(key));
        if (!client.areReadsLinearizable() || random.nextBoolean()) {
            client.send(new ClientRequest.Sync(SimRequests.bytes(key)), ReplyHandler.NONE);
        }
        client.send(new ClientRequest.GetData(SimRequests.bytes(key), random.nextBoolean()), new Recorded(entry) {
            @Override
            Answer success(ReplyDecoder reply) throws MalformedBytesException {
                String data = reply.readString();
                Stat stat = reply.readStat();
                client.script().report(listener -> listener.onRead(key, stat.mzxid()));
                return new Answer.Done(reply.zxid(), data, stat.version(), stat.mzxid());
            }
        });
    }

    /** Records the reply in the history. */
    private abstract class Recorded implements ReplyHandler {
        private final int entry;

        Recorded(int entry) {
            this.entry = entry;
        }

        abstract Answer success(ReplyDecoder reply) throws MalformedBytesException;

        @Override
        public void onReply(ReplyDecoder reply) throws MalformedBytesException {
            if (reply.error() == 0) {
                history.answer(entry, success(reply));
            } else if (reply.error() == ErrorCode.SESSION_EXPIRED.code()
                    || reply.error() == ErrorCode.QUOTA_EXCEEDED.code()) {
                // These refusals say nothing about the key, and the write must have no effect.
                history.withdraw(entry);
            } else {
                history.answer(entry, new Answer.Refused(reply.zxid(), reason(reply.error())));
            }
        }

        @Override
        public void onLost() {
            history.answer(entry, new Answer.Unknown());
        }
    }

    private static Answer.Reason reason(int error) {
        if (error == ErrorCode.NO_NODE.code()) {
            return Answer.Reason.NO_NODE;
        }
        if (error == ErrorCode.NODE_EXISTS.code()) {
            return Answer.Reason.NODE_EXISTS;
        }
        return error == ErrorCode.BAD_VERSION.code() ? Answer.Reason.BAD_VERSION : Answer.Reason.OTHER;
    }
}
