package synod.server.loop;

import java.util.function.Consumer;
import synod.replica.Node;
import synod.service.mirror.tasks.MirrorPort;

/** The way from other threads to the tasks of mirrors in one run of a replica. */
public interface MirrorInputs {
    /** Creates the port of each new replica. */
    interface Host {
        /** Returns the network and the disks for the next replica. The earlier one has ended. Called on the event loop. */
        MirrorPort open(MirrorInputs inputs);
    }

    /** Runs an input on the event loop, after all earlier ones. Drops it if that replica has ended. Any thread may call it. */
    void take(Consumer<Node> input);
}
