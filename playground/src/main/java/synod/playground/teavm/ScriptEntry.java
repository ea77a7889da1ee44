package synod.playground.teavm;

import org.teavm.jso.JSBody;
import org.teavm.jso.JSFunctor;
import org.teavm.jso.JSObject;
import synod.lab.play.RunFactory;
import synod.playground.PlaygroundEngine;

/** Entry points of the scripts. Each gives the page one function, {@code synodEngine}, which is {@link PlaygroundEngine#answer}. */
public final class ScriptEntry {
    @JSFunctor
    interface Requests extends JSObject {
        String answer(String request, String argument);
    }

    private ScriptEntry() {}

    /** Entry point of the script with the protocol cores. */
    public static final class Cores {
        private Cores() {}

        /** Installs the function. */
        public static void main(String[] args) {
            install(new PlaygroundEngine(RunFactory.cores())::answer);
        }
    }

    /** Entry point of the script with complete servers. */
    public static final class Servers {
        private Servers() {}

        /** Installs the function. */
        public static void main(String[] args) {
            install(new PlaygroundEngine(RunFactory.servers())::answer);
        }
    }

    @JSBody(params = "requests", script = "globalThis.synodEngine = requests;")
    private static native void install(Requests requests);
}
