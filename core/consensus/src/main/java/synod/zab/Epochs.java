package synod.zab;

import java.util.List;
import synod.kernel.Effects;

/** Accepted epoch and current epoch of a server. Both are durable and never decrease. */
final class Epochs {
    private long accepted;
    private long current;

    /** Restores the epochs. A new server has neither record and starts in epoch 0. */
    Epochs(List<Record> records) {
        for (Record entry : records) {
            switch (entry) {
                case Record.AcceptedEpoch promise -> accepted = promise.epoch();
                case Record.CurrentEpoch taken -> current = taken.epoch();
                case Record.Appended _, Record.Truncated _, Record.Replaced _, Record.Configured _ -> {}
            }
        }
    }

    long accepted() {
        return accepted;
    }

    long current() {
        return current;
    }

    /** Promises to follow no leader of a lower epoch. */
    void accept(long epoch, Effects<Message, Record, Transaction> out) {
        if (epoch <= accepted) {
            throw ZabRule.EPOCHS_GROW.broken("accepted " + accepted + ", would accept " + epoch);
        }
        accepted = epoch;
        out.persist(new Record.AcceptedEpoch(epoch));
    }

    /** Records that the initial history of this epoch is complete. */
    void enter(long epoch, Effects<Message, Record, Transaction> out) {
        if (epoch < current || epoch > accepted) {
            throw ZabRule.EPOCHS_GROW.broken(
                    "current " + current + ", accepted " + accepted + ", would enter " + epoch);
        }
        if (epoch > current) {
            current = epoch;
            out.persist(new Record.CurrentEpoch(epoch));
        }
    }
}
