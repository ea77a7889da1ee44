package synod.lab.play;

/** Reports an error in a scenario, with its line and the expected text. */
public final class ScenarioException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final int line;

    /**
     * @param line the number of the line, from 1; 0 for the whole text
     * @param message the error and the expected text
     */
    public ScenarioException(int line, String message) {
        super(line == 0 ? message : "line " + line + ": " + message);
        this.line = line;
    }

    /** Returns the number of the line, from 1; 0 for the whole text. */
    public int line() {
        return line;
    }
}
