package synod.bench.load;

import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStreamWriter;
import java.io.PrintStream;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Load generator in a separate process. One process serves the whole comparison, so its compiled code is the same for all
 * systems. It reads one plan per line and answers with one line, either a result or an error.
 */
public final class GeneratorProcess implements AutoCloseable {
    private static final String ERROR = "error ";
    private static final long STOP_SECONDS = 5;

    private final Process process;
    private final Writer plans;
    private final BufferedReader results;

    private GeneratorProcess(Process process) {
        this.process = process;
        this.plans = new BufferedWriter(new OutputStreamWriter(process.getOutputStream(), StandardCharsets.UTF_8));
        this.results = new BufferedReader(new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8));
    }

    /**
     * Starts the process.
     *
     * @param main main class, which calls {@link #serve} for the argument {@code generate}
     */
    public static GeneratorProcess start(String main) throws IOException {
        List<String> command = List.of(
                ProcessHandle.current().info().command().orElse("java"),
                "-Xms128m",
                "-Xmx128m",
                "-XX:+UseSerialGC",
                // Enough for the buffers of ten thousand connections with large values.
                "-XX:MaxDirectMemorySize=2g",
                "-cp",
                System.getProperty("java.class.path", ""),
                main,
                "generate");
        return new GeneratorProcess(new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start());
    }

    /** Runs a plan in the other process, and waits for the result. */
    public LoadResult run(LoadPlan plan) throws IOException {
        plans.write(plan.line() + "\n");
        plans.flush();
        String line = results.readLine();
        if (line == null) {
            throw new IOException("the load generator ended without a result");
        }
        if (!LoadResult.isResult(line)) {
            throw new IOException("the load generator failed: " + line);
        }
        return LoadResult.parse(line);
    }

    /** Runs plans in this process until the input ends. */
    public static void serve(InputStream plans, PrintStream results) throws IOException {
        BufferedReader lines = new BufferedReader(new InputStreamReader(plans, StandardCharsets.UTF_8));
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
            try {
                results.println(LoadGenerator.run(LoadPlan.parse(line)).line());
            } catch (IOException | RuntimeException e) {
                results.println(ERROR + e);
            }
            results.flush();
        }
    }

    @Override
    public void close() throws IOException {
        plans.close();
        try {
            if (!process.waitFor(STOP_SECONDS, TimeUnit.SECONDS)) {
                process.destroyForcibly();
            }
        } catch (InterruptedException e) {
            process.destroyForcibly();
            Thread.currentThread().interrupt();
        }
    }
}
