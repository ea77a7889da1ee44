package synod.replica.log;

import synod.kernel.ByteReader;
import synod.kernel.MalformedBytesException;
import synod.kernel.StateMachine;
import synod.kernel.Turn;
import synod.kernel.WriteMode;

/** The state machine whose commands change the {@link WriteMode} of the ensemble. */
public interface WriteModeSource {
    /** Returns the present mode. */
    WriteMode writeMode();

    /** Applies a command. If it changes the mode, the state machines of all services are told during the command. */
    void apply(Turn turn, ByteReader command, StateMachine services) throws MalformedBytesException;
}
