package io.belay.fanout;

import io.belay.sbe.wal.MessageHeaderEncoder;
import io.belay.sbe.wal.WalFrameEncoder;
import io.belay.wire.MarketId;
import org.agrona.ExpandableArrayBuffer;

/** Creates committed frames and failures without a log. It is in this package because their constructors are not public. */
public final class TestFrames
{
    public static final long EPOCH = 1L << 16 | 1;

    private TestFrames()
    {
    }

    public static ReaderException failure(final ReaderException.Code code, final String message)
    {
        return new ReaderException(code, message);
    }

    public static CommittedFrame of(final long txid, final long hlc, final byte[] bytes)
    {
        final ExpandableArrayBuffer entry = new ExpandableArrayBuffer();
        final int length = new WalFrameEncoder().wrapAndApplyHeader(entry, 0, new MessageHeaderEncoder())
            .marketId(MarketId.of("stock")).epoch(EPOCH).position(txid).txid(txid).hlc(hlc)
            .putBytes(bytes, 0, bytes.length).limit();

        return new CommittedFrame().wrap("stock", entry, 0, length);
    }
}
