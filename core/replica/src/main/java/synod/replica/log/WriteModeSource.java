package synod.replica.log;

import synod.kernel.StateMachine;
import synod.kernel.WriteMode;

/** The state machine whose commands change the {@link WriteMode} of the ensemble. */
public interface WriteModeSource {
    /** Passes the present mode to the state machines of all services, and each change during the command that causes it. */
    void reportWriteModeTo(StateMachine services);
}
