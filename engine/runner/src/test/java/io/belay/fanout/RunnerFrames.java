package io.belay.fanout;

import io.belay.sbe.wal.MessageHeaderEncoder;
import io.belay.sbe.wal.WalFrameEncoder;
import org.agrona.ExpandableArrayBuffer;

/** Creates committed frames without a log. It is in this package because their constructor is not public. */
public final class RunnerFrames
{
    private RunnerFrames()
    {
    }

    public static CommittedFrame of(final long epoch, final long txid, final long timeMs, final byte[] bytes)
    {
        final ExpandableArrayBuffer entry = new ExpandableArrayBuffer();
        final WalFrameEncoder frame = new WalFrameEncoder().wrapAndApplyHeader(entry, 0, new MessageHeaderEncoder());
        frame.epoch(epoch).position(txid).txid(txid).hlc(timeMs << 16).putBytes(bytes, 0, bytes.length);

        return new CommittedFrame().wrap("M", entry, 0, frame.limit());
    }
}
