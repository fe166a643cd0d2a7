package io.belay.cli.watch;

import java.nio.file.Path;

import io.aeron.AeronCounters;
import io.belay.transport.CncFile;
import org.agrona.concurrent.status.CountersReader;

/**
 * The system counters of one running media driver.
 *
 * @param startMs     the driver's start time, in milliseconds since the Unix epoch.
 * @param errors      the number of errors that the driver has logged.
 * @param retransmits the number of retransmissions sent to other drivers.
 * @param naks        the number of NAKs (retransmission requests) sent to other drivers.
 */
record DriverCounters(long startMs, long errors, long retransmits, long naks)
{
    /** Aeron clients consider a driver dead when its heartbeat is older than this. */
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
