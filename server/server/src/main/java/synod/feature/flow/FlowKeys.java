package synod.feature.flow;

import synod.server.config.Key;
import synod.server.config.KeyGroup;

/** The configuration key of flow control. */
public final class FlowKeys {
    /** The key. */
    public static final KeyGroup<FlowMode> GROUP = KeyGroup.of(Key.choice(
            "synod.flow",
            FlowMode.ON,
            "`off`: requests run in the order of their arrival, as in ZooKeeper, also if the server is"
                    + " overloaded, and limits below `/synod/limits` have no effect"));

    private FlowKeys() {}
}
