package synod.sim.world.zookeeper;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import synod.sim.host.ViolationException;

/** The values of one znode, which all differ. However stale a read is, a version has one value, and a refused write has no version. */
final class ValueLedger {
    private final Map<Integer, String> values = new HashMap<>();
    private final Map<String, Integer> versions = new HashMap<>();
    private final Set<String> refused = new HashSet<>();
    private int written;

    String nextValue() {
        return "v" + ++written;
    }

    void onSeen(int version, String value) {
        if (!values.computeIfAbsent(version, first -> value).equals(value)) {
            throw new ViolationException("version " + version + " is both " + values.get(version) + " and " + value);
        }
        if (versions.computeIfAbsent(value, first -> version) != version) {
            throw new ViolationException("the write of " + value + " has taken effect twice");
        }
        checkRefusal(value);
    }

    void onRefused(String value) {
        refused.add(value);
        checkRefusal(value);
    }

    private void checkRefusal(String value) {
        if (refused.contains(value) && versions.containsKey(value)) {
            throw new ViolationException("the refused write of " + value + " has taken effect");
        }
    }
}
