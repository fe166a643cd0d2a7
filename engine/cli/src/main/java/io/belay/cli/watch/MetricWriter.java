package io.belay.cli.watch;

import java.math.BigDecimal;
import java.util.StringJoiner;

import io.belay.node.status.NodeTotals;

/**
 * Writes metrics in the Prometheus text format or in OpenMetrics. All samples of a metric family must be written directly after
 * the family's header.
 */
final class MetricWriter
{
    private static final int NANO_DIGITS = 9;

    private final StringBuilder out = new StringBuilder();
    private final boolean isOpenMetrics;
    private String name;

    MetricWriter(final boolean isOpenMetrics)
    {
        this.isOpenMetrics = isOpenMetrics;
    }

    /** Formats a label set from alternating label names and values. */
    static String labels(final String... pairs)
    {
        final StringJoiner labels = new StringJoiner(",");
        for (int i = 0; i < pairs.length; i += 2)
        {
            labels.add(pairs[i] + "=\"" + pairs[i + 1].replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n") + '"');
        }

        return labels.toString();
    }

    /**
     * Starts a metric family by writing its HELP and TYPE lines.
     *
     * @param family the metric name, which must end in {@code _total} for a counter.
     */
    void begin(final String family, final String type, final String help)
    {
        name = family;
        final String headerName = isOpenMetrics && "counter".equals(type) ? family.replaceFirst("_total$", "") : family;
        out.append("# HELP " + headerName + ' ' + help + "\n# TYPE " + headerName + ' ' + type + '\n');
    }

    void sample(final String labels, final long value)
    {
        write("", labels, Long.toString(value));
    }

    void seconds(final String labels, final long ns)
    {
        write("", labels, secondsOf(ns));
    }

    private static String secondsOf(final long ns)
    {
        return 0 == ns ? "0" : BigDecimal.valueOf(ns, NANO_DIGITS).stripTrailingZeros().toPlainString();
    }

    /**
     * Writes the buckets, sum and count of a histogram.
     *
     * @param first the index in {@code totals} at which the histogram starts.
     */
    void histogram(final String labels, final long[] totals, final int first)
    {
        for (int i = 0; i < NodeTotals.BUCKETS; i++)
        {
            write("_bucket", labels + ",le=\"" + secondsOf(NodeTotals.FIRST_BOUND_NS << i) + '"',
                Long.toString(totals[first + NodeTotals.FIRST_BUCKET + i]));
        }

        write("_bucket", labels + ",le=\"+Inf\"", Long.toString(totals[first + NodeTotals.COUNT]));
        write("_sum", labels, secondsOf(totals[first + NodeTotals.SUM_NS]));
        write("_count", labels, Long.toString(totals[first + NodeTotals.COUNT]));
    }

    private void write(final String suffix, final String labels, final String value)
    {
        out.append(name).append(suffix).append('{').append(labels).append("} ").append(value).append('\n');
    }

    String end()
    {
        return out.append(isOpenMetrics ? "# EOF\n" : "").toString();
    }
}
