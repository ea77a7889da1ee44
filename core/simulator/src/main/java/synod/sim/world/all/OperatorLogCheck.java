package synod.sim.world.all;

import synod.kernel.LogLine;
import synod.kernel.Note;
import synod.sim.host.SimServer;
import synod.sim.host.ViolationException;
import synod.sim.world.Workload;

/** Builds the line of each note, as a server does for its log. A line that fails there would do so in a rare situation. */
final class OperatorLogCheck implements Workload {
    @Override
    public void onNote(SimServer node, Note note) {
        LogLine line = note.logLine();
        int places = 0;
        for (int at = line.template().indexOf("{}");
                at >= 0;
                at = line.template().indexOf("{}", at + 1)) {
            places++;
        }
        if (places != line.arguments().size()) {
            throw new ViolationException(node + " logs \"" + line.template() + "\" with " + line.arguments());
        }
    }

    @Override
    public Workload atMirror() {
        return this;
    }
}
