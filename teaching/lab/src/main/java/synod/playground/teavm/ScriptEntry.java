package synod.playground.teavm;

import org.teavm.jso.JSBody;
import org.teavm.jso.JSFunctor;
import org.teavm.jso.JSObject;
import synod.playground.PlaygroundEngine;

/** Entry point of the script. It gives the page one function, {@code synodEngine}, which is {@link PlaygroundEngine#answer}. */
public final class ScriptEntry {
    @JSFunctor
    interface Requests extends JSObject {
        String answer(String request, String argument);
    }

    private ScriptEntry() {}

    /** Installs the function. */
    public static void main(String[] args) {
        install(new PlaygroundEngine()::answer);
    }

    @JSBody(params = "requests", script = "globalThis.synodEngine = requests;")
    private static native void install(Requests requests);
}
