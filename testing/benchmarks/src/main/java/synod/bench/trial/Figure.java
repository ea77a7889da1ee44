package synod.bench.trial;

import java.util.Locale;
import synod.bench.load.LoadResult;

/**
 * Result of a trial.
 *
 * @param name name of the result; values with the same name share a row of the report
 * @param unit unit of the value; empty for a count
 * @param isCompared true if a lower value is better and the report compares the systems; false for additional information
 */
public record Figure(Trial trial, String name, String unit, double value, boolean isCompared) {
    /** Returns a result for which the report compares the systems. */
    static Figure compared(Trial trial, String name, String unit, double value) {
        return new Figure(trial, name, unit, value, true);
    }

    /** Returns the inverse of a rate, because lower figures are better. */
    static Figure perOperation(Trial trial, String name, LoadResult load) {
        return compared(trial, name, "us", 1e6 / load.operationsPerSecond());
    }

    /** Returns the processor time of all servers for one request. */
    static Figure cpuPerOperation(Trial trial, String name, LoadResult load) {
        return compared(trial, name, "us", 1e6 * load.serverCpuSeconds() / load.operations());
    }

    /** Returns additional information, which the report does not compare. */
    static Figure information(Trial trial, String name, String unit, double value) {
        return new Figure(trial, name, unit, value, false);
    }

    /** Returns the name and the unit. */
    public String label() {
        return unit.isEmpty() ? name : name + ", " + unit;
    }

    /** Returns a number with about three significant digits. */
    public static String show(double value) {
        if (value == Math.rint(value) || Math.abs(value) >= 100) {
            return String.format(Locale.ROOT, "%,.0f", value);
        }
        return String.format(Locale.ROOT, Math.abs(value) >= 10 ? "%.1f" : "%.2f", value);
    }
}
