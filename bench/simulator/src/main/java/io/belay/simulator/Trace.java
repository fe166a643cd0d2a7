package io.belay.simulator;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;

/**
 * The record of one run: a hash that is equal for every run of the same schedule, and optionally a human-readable trace.
 */
final class Trace
{
    private static final VarHandle LONGS =
        MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    private final boolean isEnabled;
    private final List<String> traceLines = new ArrayList<>();
    private long hash;

    Trace(final boolean isEnabled)
    {
        this.isEnabled = isEnabled;
    }

    void mix(final long value)
    {
        hash = SimRandom.mix(hash ^ value);
    }

    void mix(final byte[] message)
    {
        int i = 0;
        long sum = message.length;
        for (; i + Long.BYTES <= message.length; i += Long.BYTES)
        {
            sum = (sum ^ (long)LONGS.get(message, i)) * 0x9E37_79B9_7F4A_7C15L;
        }

        for (; i < message.length; i++)
        {
            sum = sum * 31 + message[i];
        }

        mix(sum);
    }

    long hash()
    {
        return hash;
    }

    void addEvent(final long nowNs, final Supplier<String> event)
    {
        if (isEnabled)
        {
            traceLines.add(String.format(Locale.ROOT, "%9.4f s  %s", nowNs / 1e9, event.get()));
        }
    }

    List<String> traceLines()
    {
        return traceLines;
    }
}
