/**
 * The command that measures the published figures and writes them into the documentation.
 *
 * <p>{@code Measurements} divides the run into steps, {@code FiguresRun} takes those that {@code SavedRun} lacks, and
 * {@code FigureTables} makes the tables and the chart from the saved values alone.
 */
@NullMarked
package synod.bench.figures;

import org.jspecify.annotations.NullMarked;
