package io.belay.cli.watch;

import java.nio.file.Path;

import io.aeron.AeronCounters;
import io.belay.transport.CncFile;
import org.agrona.concurrent.status.CountersReader;

/**
 * The system counters of one running media driver.
 *
 * @param startMs     when the driver started, in milliseconds since 1970.
 * @param errors      that the driver has logged.
 * @param retransmits of data that another driver reported missing.
 * @param naks        requests to other drivers for missing data.
 */
record DriverCounters(long startMs, long errors, long retransmits, long naks)
{
    /** Aeron's clients give up a driver whose heartbeat is this old. */
    private static final long TIMEOUT_MS = 10_000;

    /** Returns null if no driver is running in the directory, or if this user may not read its counters. */
    static DriverCounters read(final Path directory)
    {
        try (CncFile cnc = CncFile.open(directory))
        {
            if (null == cnc || System.currentTimeMillis() - cnc.heartbeatMs() > TIMEOUT_MS)
            {
                return null;
            }

            final CountersReader counters = cnc.counters();

            return new DriverCounters(
                cnc.startMs(),
                counters.getCounterValue(AeronCounters.SYSTEM_COUNTER_ID_ERRORS),
                counters.getCounterValue(AeronCounters.SYSTEM_COUNTER_ID_RETRANSMITS_SENT),
                counters.getCounterValue(AeronCounters.SYSTEM_COUNTER_ID_NAK_MESSAGES_SENT));
        }
    }
}
