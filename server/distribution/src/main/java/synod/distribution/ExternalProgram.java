package synod.distribution;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;

/** Runs a program of the build machine. */
final class ExternalProgram {
    private ExternalProgram() {}

    /**
     * Runs a command, and returns its standard output and standard error.
     *
     * @param variables additional environment variables
     * @throws IOException if the program is missing or fails; the message has its output
     */
    static String run(List<String> command, Map<String, String> variables) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().putAll(variables);
        Process process;
        try {
            process = builder.start();
        } catch (IOException e) {
            throw new IOException("cannot run " + command.get(0), e);
        }
        process.getOutputStream().close();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        int code = process.onExit().join().exitValue();
        if (code != 0) {
            throw new IOException(command.get(0) + " ended with code " + code + ":\n" + output);
        }
        return output;
    }
}
