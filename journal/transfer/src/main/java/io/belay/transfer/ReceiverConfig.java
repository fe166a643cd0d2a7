package io.belay.transfer;

/**
 * The settings of a {@link FileReceiver}.
 *
 * @param chunkLengthMax maximum length of a chunk in bytes.
 * @param windowLength   maximum number of bytes in flight.
 * @param rehashBytesPerCycle  number of bytes of a resumed file to digest in one duty cycle.
 * @param retryNs        time without a response after which a request is retried; doubles with each retry.
 * @param retryMaxNs     upper limit of the retry interval.
 * @param timeoutNs       time without progress after which the fetch fails.
 * @param restartsMax     maximum number of restarts after the file was corrupt or could not be stored.
 */
public record ReceiverConfig(
    int chunkLengthMax,
    int windowLength,
    int rehashBytesPerCycle,
    long retryNs,
    long retryMaxNs,
    long timeoutNs,
    int restartsMax)
{
    /** The defaults. The timeout is short, because other files may be waiting and the partial file is kept. */
    public static final ReceiverConfig DEFAULT = new ReceiverConfig(
        64 << 10, 1 << 20, 1 << 20, 500_000_000L, 10_000_000_000L, 20_000_000_000L, 3);

    public ReceiverConfig
    {
        if (chunkLengthMax < 1 || windowLength < chunkLengthMax || rehashBytesPerCycle < 1 || retryNs < 1 ||
            retryMaxNs < retryNs || timeoutNs < 1 || restartsMax < 0)
        {
            throw new IllegalArgumentException("invalid receiver settings: chunks of " + chunkLengthMax +
                " bytes within a window of " + windowLength + ", retries from " + retryNs + " to " + retryMaxNs +
                " ns, failure after " + timeoutNs + " ns or " + restartsMax + " restarts");
        }
    }
}
