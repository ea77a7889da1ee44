package synod.verbs.demo;

import java.util.ArrayList;
import java.util.List;

/** Ends this process at a chosen step, without any cleanup. This has the same effect as {@code kill -9}. */
final class CrashPoint {
    /** Exit code of a killed process. */
    static final int EXIT_CODE = 137;

    private final List<String> unforced = new ArrayList<>();
    private String point = "";

    /** Sets the step. The process ends when it next reaches it. */
    void arm(String armedPoint) {
        point = armedPoint;
    }

    void wrote(Object record) {
        String name = DemoProtocol.recordName(record);
        unforced.add(name);
        reached("wrote-" + name);
    }

    void forced() {
        List<String> durable = List.copyOf(unforced);
        unforced.clear();
        durable.forEach(name -> reached("forced-" + name));
    }

    /** Returns true if the process must end at this step. */
    boolean isAt(String step) {
        return step.equals(point);
    }

    void reached(String step) {
        if (isAt(step)) {
            // Do not run shutdown hooks: a crash would not run them either.
            Runtime.getRuntime().halt(EXIT_CODE);
        }
    }
}
