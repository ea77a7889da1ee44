package synod.lab.play;

import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.journal.JournalRecord;
import synod.kernel.Effects;
import synod.service.locks.state.Sequencer;

/** A protected resource. It knows no server and no clock, and refuses sequencers below the highest one that it has accepted. */
final class ChubbyResource implements ChubbyProcess {
    private @Nullable Sequencer highest;
    private String last = "unused";

    @Override
    public void step(long now, ChubbyMessage.Input input, Effects<ChubbyMessage, JournalRecord, String> out) {
        if (input.message() instanceof ChubbyMessage.Write write) {
            boolean isOld = highest != null && write.sequencer().isOlderThan(highest);
            highest = isOld ? highest : write.sequencer();
            last = (isOld ? "refused " : "accepted ") + write.sequencer().generation();
            out.deliver(0, last);
        }
    }

    @Override
    public long deadline() {
        return Long.MAX_VALUE;
    }

    @Override
    public List<String> facts() {
        return List.of(last);
    }
}
