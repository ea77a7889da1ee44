package synod.bench.load;

import java.util.Arrays;
import java.util.Locale;

/**
 * Result of one run of the load generator.
 *
 * @param operations number of replies in the measured time
 * @param allOperations number of all replies, also before and after the measured time
 * @param seconds measured time
 * @param p50Micros median time from a request to its reply
 * @param serverCpuSeconds processor time of all servers in the measured time; 0 if the plan names no processes
 * @param generatorCpuSeconds processor time of the generator in the measured time
 * @param writtenBytes bytes that all processes wrote to the device in the measured time; 0 if the plan names no device
 */
public record LoadResult(
        long operations,
        long allOperations,
        double seconds,
        double p50Micros,
        double p99Micros,
        double p999Micros,
        double maxMicros,
        double serverCpuSeconds,
        double generatorCpuSeconds,
        long writtenBytes) {

    private static final String WORD = "result";

    public double operationsPerSecond() {
        return operations / seconds;
    }

    public double serverCpuPer100k() {
        return serverCpuSeconds * 100_000 / operations;
    }

    public double generatorCpuPer100k() {
        return generatorCpuSeconds * 100_000 / operations;
    }

    public double writtenBytesPerOperation() {
        return (double) writtenBytes / operations;
    }

    /** Returns the result as a line for {@link #parse}. */
    public String line() {
        return String.format(
                Locale.ROOT,
                "%s %d %d %.6f %.3f %.3f %.3f %.3f %.3f %.3f %d",
                WORD,
                operations,
                allOperations,
                seconds,
                p50Micros,
                p99Micros,
                p999Micros,
                maxMicros,
                serverCpuSeconds,
                generatorCpuSeconds,
                writtenBytes);
    }

    /** Returns true if a line of the generator's output is a result. */
    public static boolean isResult(String line) {
        return line.startsWith(WORD + " ");
    }

    /**
     * Parses a line of {@link #line}.
     *
     * @throws IllegalArgumentException if the line is not a result
     */
    public static LoadResult parse(String line) {
        String[] words = line.strip().split(" ", -1);
        if (words.length != 11 || !words[0].equals(WORD)) {
            throw new IllegalArgumentException("not a result: " + line);
        }
        double[] numbers = Arrays.stream(words)
                .skip(3)
                .limit(7)
                .mapToDouble(Double::parseDouble)
                .toArray();
        return new LoadResult(
                Long.parseLong(words[1]),
                Long.parseLong(words[2]),
                numbers[0],
                numbers[1],
                numbers[2],
                numbers[3],
                numbers[4],
                numbers[5],
                numbers[6],
                Long.parseLong(words[10]));
    }

    /** Returns a short text for progress messages. */
    public String summary() {
        return String.format(
                Locale.ROOT,
                "%,.0f operations/s, p50 %,.0f us, p99 %,.0f us, server %.3f CPU s and generator %.3f CPU s per 100,000",
                operationsPerSecond(),
                p50Micros,
                p99Micros,
                serverCpuPer100k(),
                generatorCpuPer100k());
    }
}
