package io.belay.driver;

import java.util.Arrays;
import java.util.List;

import io.aeron.driver.Configuration;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.aeron.logbuffer.FrameDescriptor;
import io.aeron.logbuffer.LogBufferDescriptor;

/**
 * The resources that a driver configuration requires, with Aeron's defaults for keys that are not set.
 *
 * @param mode               the driver's threading mode.
 * @param spinningThreads    the names of the driver's threads that busy-spin.
 * @param fixedBytes         the size of the files that the driver creates at launch.
 * @param logBytes           the size of the largest log buffer of one stream, at the default term lengths.
 * @param sendBytes          the socket send buffer size; 0 for the system default.
 * @param recvBytes          the socket receive buffer size; 0 for the system default.
 * @param windowBytes        the initial receiver window for flow control.
 * @param mtuBytes           the maximum datagram length.
 * @param ipcMtuBytes        the maximum length of an IPC fragment.
 * @param messageMaxBytes    the maximum message length on a network stream.
 * @param ipcMessageMaxBytes the maximum message length on an IPC stream.
 */
record DriverRequirements(
    ThreadingMode mode,
    List<String> spinningThreads,
    long fixedBytes,
    long logBytes,
    int sendBytes,
    int recvBytes,
    int windowBytes,
    int mtuBytes,
    int ipcMtuBytes,
    int messageMaxBytes,
    int ipcMessageMaxBytes)
{
    private static final List<String> SPINNING_STRATEGIES = List.of(
        "spin",
        "noop",
        "org.agrona.concurrent.BusySpinIdleStrategy",
        "org.agrona.concurrent.NoOpIdleStrategy");

    /**
     * Reads the requirements from a context that was created from the same configuration.
     *
     * @param context a context that has not been concluded, so it has the configured values and has allocated nothing.
     */
    static DriverRequirements of(final DriverConfig config, final MediaDriver.Context context)
    {
        final long termBytes = Math.max(context.publicationTermBufferLength(), context.ipcTermBufferLength());
        final int countersBytes = context.counterValuesBufferLength();
        final ThreadingMode mode = mode(config);

        return new DriverRequirements(
            mode,
            spinningThreadsOf(config),
            (long)context.conductorBufferLength() + context.toClientsBufferLength() + context.errorBufferLength() +
                context.lossReportBufferLength() + countersBytes +
                    Configuration.countersMetadataBufferLength(countersBytes),
            LogBufferDescriptor.PARTITION_COUNT * termBytes + LogBufferDescriptor.LOG_META_DATA_LENGTH,
            context.socketSndbufLength(),
            context.socketRcvbufLength(),
            context.initialWindowLength(),
            context.mtuLength(),
            context.ipcMtuLength(),
            FrameDescriptor.computeMaxMessageLength(context.publicationTermBufferLength()),
            FrameDescriptor.computeMaxMessageLength(context.ipcTermBufferLength()));
    }

    /** Reads the threading mode from the configuration, because a context resolves it only when it is concluded. */
    static ThreadingMode mode(final DriverConfig config)
    {
        final DriverSetting mode = config.setting(Configuration.THREADING_MODE_PROP_NAME);

        try
        {
            return mode == null ? ThreadingMode.DEDICATED : ThreadingMode.valueOf(mode.value());
        }
        catch (final IllegalArgumentException ex)
        {
            throw new IllegalArgumentException(
                mode + " is not one of " + Arrays.toString(ThreadingMode.values()) + "; the value must be in upper case", ex);
        }
    }

    /** Returns the threads of a mode, named as in Aeron's keys {@code aeron.<thread>.idle.strategy}. */
    static List<String> threads(final ThreadingMode mode)
    {
        return switch (mode)
        {
            case INVOKER -> List.of();
            case SHARED -> List.of("shared");
            case SHARED_NETWORK -> List.of("sharednetwork", "conductor");
            case DEDICATED -> List.of("sender", "receiver", "conductor");
        };
    }

    static List<String> spinningThreadsOf(final DriverConfig config)
    {
        return threads(mode(config)).stream().filter((thread) -> spins(config, thread)).toList();
    }

    private static boolean spins(final DriverConfig config, final String thread)
    {
        final DriverSetting strategy = config.setting("aeron." + thread + ".idle.strategy");

        return strategy != null && SPINNING_STRATEGIES.contains(strategy.value());
    }
}
