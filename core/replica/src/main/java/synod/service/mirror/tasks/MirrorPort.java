package synod.service.mirror.tasks;

import java.util.function.Consumer;
import java.util.function.Function;
import synod.journal.Disk;
import synod.service.mirror.state.MirrorConfig;

/**
 * The network and the disks of the tasks, for one run of a replica. The host passes messages and results as inputs of that replica,
 * within a batch of inputs. It drops them when the replica has ended.
 */
public interface MirrorPort {
    /** The folders of the tasks. */
    enum Folder {
        /** The change log. */
        CHANGES,
        /** The relay logs of all mirrors. */
        RELAY
    }

    /** Returns the limits of this server. */
    MirrorSettings settings();

    /**
     * Begins to connect to a server of a source. The returned link takes messages at once.
     *
     * @param receiver gets the answers, and the reason if the connection fails
     */
    MirrorLink dial(MirrorConfig config, String address, MirrorLink receiver);

    /** Runs blocking work after all earlier work on the same folder, and passes on its result later. */
    <T> void onDisk(Folder folder, Function<Disk, T> work, Consumer<T> then);
}
