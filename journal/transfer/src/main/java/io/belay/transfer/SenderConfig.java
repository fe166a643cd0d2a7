package io.belay.transfer;

/**
 * The settings of a {@link FileSender}.
 *
 * @param chunkLengthMax  maximum length of a chunk in bytes.
 * @param windowLengthMax maximum number of bytes in flight to one receiver.
 * @param transfersMax    maximum number of concurrent transfers. Further receivers get no response, and retry.
 * @param chunksPerCycle  maximum number of chunks sent in one duty cycle.
 * @param timeoutNs       time without a request after which a transfer expires.
 */
public record SenderConfig(
    int chunkLengthMax, long windowLengthMax, int transfersMax, int chunksPerCycle, long timeoutNs)
{
    /** The defaults: chunks of 64 KiB, a window of 4 MiB, 8 transfers, 8 chunks per duty cycle, and a timeout of 30 s. */
    public static final SenderConfig DEFAULT = new SenderConfig(64 << 10, 4 << 20, 8, 8, 30_000_000_000L);

    public SenderConfig
    {
        if (chunkLengthMax < 1 || windowLengthMax < 1 || transfersMax < 1 || chunksPerCycle < 1 || timeoutNs < 1)
        {
            throw new IllegalArgumentException("each value must be at least 1: chunks of " + chunkLengthMax +
                " bytes, a window of " + windowLengthMax + ", " + transfersMax + " concurrent transfers, " + chunksPerCycle +
                " chunks per duty cycle, a timeout of " + timeoutNs + " ns");
        }
    }
}
