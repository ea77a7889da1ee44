package synod.lab.play;

import java.util.List;
import synod.journal.JournalRecord;
import synod.kernel.Core;

/** A server, client or resource in a run of the lock service. Its delivered values are its new states, for the picture. */
interface ChubbyProcess extends Core<ChubbyMessage.Input, ChubbyMessage, JournalRecord, String> {
    /** Returns the facts that are true now, as a scenario expects them. */
    List<String> facts();
}
