package synod.server.metrics;

import java.math.BigDecimal;
import java.util.HashSet;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Writer for the text formats of Prometheus. Start a metric with {@link #begin}, then add its samples. The names are the
 * same in both formats.
 */
public final class MetricsText implements MetricsSink {
    /** Text formats. */
    public enum Format {
        /** Prometheus text format 0.0.4. */
        PROMETHEUS("text/plain; version=0.0.4; charset=utf-8"),
        /** OpenMetrics 1.0. */
        OPEN_METRICS("application/openmetrics-text; version=1.0.0; charset=utf-8");

        private final String contentType;

        Format(String contentType) {
            this.contentType = contentType;
        }

        /** Returns the value of the HTTP header {@code Content-Type}. */
        public String contentType() {
            return contentType;
        }

        /**
         * Returns the format that a client prefers.
         *
         * @param accept the HTTP header {@code Accept}; null without it
         */
        public static Format preferred(@Nullable String accept) {
            double openMetrics = 0;
            double plain = 0;
            for (String range : accept == null ? new String[0] : accept.split(",", -1)) {
                String[] parts = range.strip().toLowerCase(Locale.ROOT).split("\\s*;\\s*", -1);
                switch (parts[0]) {
                    case "application/openmetrics-text" -> openMetrics = Math.max(openMetrics, weight(parts));
                    case "text/plain", "text/*", "*/*" -> plain = Math.max(plain, weight(parts));
                    default -> {}
                }
            }
            return openMetrics > 0 && openMetrics >= plain ? OPEN_METRICS : PROMETHEUS;
        }

        private static double weight(String[] parts) {
            for (String part : parts) {
                if (part.matches("q=[01](\\.[0-9]{0,3})?")) {
                    return Double.parseDouble(part.substring(2));
                }
            }
            return 1;
        }
    }

    private final Format format;
    private final boolean showsNames;
    private final StringBuilder out = new StringBuilder(32 * 1024);
    private final Set<String> begun = new HashSet<>();
    private String name = "";

    /** Creates a text for everyone. */
    public MetricsText(Format format) {
        this(format, false);
    }

    /** @param showsNames see {@link #showsNames} */
    public MetricsText(Format format, boolean showsNames) {
        this.format = format;
        this.showsNames = showsNames;
    }

    @Override
    public boolean showsNames() {
        return showsNames;
    }

    @Override
    public void begin(Metric metric) {
        name = metric.name();
        if (!begun.add(name)) {
            throw new IllegalArgumentException(name + " appears twice");
        }
        boolean isShort = format == Format.OPEN_METRICS && metric.type() == Metric.Type.COUNTER;
        String family = isShort ? name.substring(0, name.length() - "_total".length()) : name;
        out.append("# HELP ").append(family).append(' ').append(escaped(metric.help()));
        out.append("\n# TYPE ").append(family).append(' ').append(metric.type().in(format));
        out.append('\n');
    }

    @Override
    public void sample(String suffix, double value, String... labels) {
        start(suffix, labels);
        if (value == Double.POSITIVE_INFINITY) {
            out.append("+Inf");
        } else if (value == Double.NEGATIVE_INFINITY) {
            out.append("-Inf");
        } else {
            out.append(value);
        }
        out.append('\n');
    }

    @Override
    public void sample(String suffix, long value, String... labels) {
        start(suffix, labels);
        out.append(value).append('\n');
    }

    private void start(String suffix, String... labels) {
        out.append(name).append(suffix);
        for (int i = 0; i < labels.length; i += 2) {
            out.append(i == 0 ? '{' : ',').append(labels[i]).append("=\"");
            out.append(escaped(labels[i + 1])).append('"');
        }
        out.append(labels.length == 0 ? " " : "} ");
    }

    private static String escaped(String text) {
        if (text.indexOf('\\') < 0 && text.indexOf('"') < 0 && text.indexOf('\n') < 0) {
            return text;
        }
        return text.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n");
    }

    /** Returns a number for a label: without an exponent, and with at least one decimal. */
    static String number(double value) {
        String text = BigDecimal.valueOf(value).stripTrailingZeros().toPlainString();
        return text.indexOf('.') < 0 ? text + ".0" : text;
    }

    /** Returns the complete text. */
    public String end() {
        if (format == Format.OPEN_METRICS) {
            out.append("# EOF\n");
        }
        return out.toString();
    }
}
