package io.belay.files.pull;

import java.util.concurrent.TimeUnit;

import io.belay.transfer.ReceiverConfig;

/**
 * The {@code belay.files.pull.*} settings.
 *
 * @param workers     the number of files that are downloaded concurrently.
 * @param queueLength the maximum number of files that wait for a worker. A later scan finds those that did not fit.
 * @param attempts    how many times all sources are tried before a file counts as failed.
 * @param backoffNs   the pause after the first attempt, which doubles after each further attempt.
 * @param timeoutNs   the time without progress after which a transfer from a peer is abandoned.
 */
public record DownloadConfig(int workers, int queueLength, int attempts, long backoffNs, long timeoutNs)
{
    /** The longest pause between two attempts. */
    public static final long BACKOFF_NS_MAX = TimeUnit.MINUTES.toNanos(5);
    /** The default values of the settings. */
    public static final DownloadConfig DEFAULT =
        new DownloadConfig(4, 1_024, 3, TimeUnit.MILLISECONDS.toNanos(500), TimeUnit.SECONDS.toNanos(20));

    /** Returns the pause after the given attempt. Attempts are numbered from 1. */
    long backoffNsAfter(final int attempt)
    {
        return (long)Math.min((double)BACKOFF_NS_MAX, Math.scalb((double)backoffNs, attempt - 1));
    }

    ReceiverConfig receiver()
    {
        final ReceiverConfig base = ReceiverConfig.DEFAULT;

        return new ReceiverConfig(base.chunkLengthMax(), base.windowLength(), base.rehashBytesPerCycle(), base.retryNs(),
            base.retryMaxNs(), timeoutNs, base.restartsMax());
    }
}
