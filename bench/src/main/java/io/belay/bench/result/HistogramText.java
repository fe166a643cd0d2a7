package io.belay.bench.result;

import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.zip.DataFormatException;

import org.HdrHistogram.Histogram;

/**
 * Converts histograms to and from text: HdrHistogram's compressed format in Base64, as in its interval logs.
 */
public final class HistogramText
{
    /** The largest recordable latency, one minute. Longer latencies are clamped to it. */
    public static final long VALUE_NS_MAX = 60_000_000_000L;
    /** The number of significant digits. */
    public static final int DIGITS = 3;

    private HistogramText()
    {
    }

    /**
     * Returns an empty histogram of nanoseconds.
     */
    public static Histogram empty()
    {
        return new Histogram(1, VALUE_NS_MAX, DIGITS);
    }

    /**
     * Encodes a histogram as text.
     */
    public static String of(final Histogram histogram)
    {
        final ByteBuffer bytes = ByteBuffer.allocate(histogram.getNeededByteBufferCapacity());
        final int length = histogram.encodeIntoCompressedByteBuffer(bytes);

        return Base64.getEncoder().encodeToString(Arrays.copyOf(bytes.array(), length));
    }

    /**
     * Writes the percentile distribution in the format of HdrHistogram's plotters.
     *
     * @param histogram the histogram to write.
     * @param unit      the output unit, as a multiple of the histogram's unit.
     * @param out       the destination.
     */
    public static void print(final Histogram histogram, final double unit, final OutputStream out)
    {
        histogram.outputPercentileDistribution(new PrintStream(out, false, StandardCharsets.US_ASCII), unit);
    }

    /**
     * Decodes a histogram from text.
     *
     * @throws IllegalArgumentException if the text is not a valid histogram.
     */
    public static Histogram parse(final String text)
    {
        try
        {
            return Histogram.decodeFromCompressedByteBuffer(ByteBuffer.wrap(Base64.getDecoder().decode(text)), 0);
        }
        catch (final DataFormatException | RuntimeException ex)
        {
            throw new IllegalArgumentException("not a compressed histogram in Base64: " + ex.getMessage(), ex);
        }
    }
}
