package synod.bench.figures;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** The measured values of a section, in the order of their measurement. A wait that has not ended is infinite. */
final class Samples {
    static final String ZOOKEEPER = "ZooKeeper";
    static final String SYNOD = "Synod";

    private record Sample(String row, String column, double value) {}

    private final List<Sample> all = new ArrayList<>();

    void add(String row, String column, double value) {
        all.add(new Sample(row, column, value));
    }

    /** Returns one value for each round. */
    List<Double> values(String row, String column) {
        return all.stream()
                .filter(each -> each.row.equals(row) && each.column.equals(column))
                .map(Sample::value)
                .toList();
    }

    List<String> rows() {
        return all.stream().map(Sample::row).distinct().toList();
    }

    List<String> columns() {
        return all.stream().map(Sample::column).distinct().toList();
    }

    /** Returns a line for each value, with tabs between the row, the column and the value. */
    String text() {
        return all.stream()
                .map(each -> each.row + "\t" + each.column + "\t" + each.value + "\n")
                .collect(Collectors.joining());
    }

    /**
     * Adds the value of one line of {@link #text}.
     *
     * @throws IllegalArgumentException if the line has another form
     */
    void addLine(String line) {
        String[] words = line.split("\t", -1);
        if (words.length != 3) {
            throw new IllegalArgumentException("\"" + line + "\" is not a row, a column and a value");
        }
        add(words[0], words[1], Double.parseDouble(words[2]));
    }
}
