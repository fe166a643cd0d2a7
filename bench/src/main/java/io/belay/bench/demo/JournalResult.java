package io.belay.bench.demo;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

import io.belay.bench.audit.Append;
import io.belay.bench.audit.History;
import io.belay.bench.audit.JournalAudit;
import io.belay.bench.audit.JournalFrames;
import io.belay.bench.audit.Violations;
import io.belay.bench.book.Books;
import io.belay.bench.flow.OrderEvent;

/**
 * What one journal holds of the events of a demo.
 *
 * @param entries        frames that are there and were not taken back.
 * @param unacknowledged of them that were not acknowledged so.
 * @param presentBefore  of the events acknowledged before the fault, the ones that are there, byte for byte.
 * @param stateHash      of the books rebuilt.
 * @param violations     of what the trading process was told.
 */
record JournalResult(long entries, long unacknowledged, long presentBefore, long stateHash, Violations violations)
{
    /**
     * @param directory of the journal, which no node writes to any more.
     * @param node      whose journal it is.
     * @param markets   names of them.
     * @param history   of the trading process.
     * @param faultNs   the last acknowledgement before the fault.
     */
    static JournalResult read(
        final Path directory, final String node, final List<String> markets, final History history, final long faultNs)
        throws IOException
    {
        final JournalAudit audit = new JournalAudit(node, history.appends(0), Map.of());
        final Books books = new Books(markets);
        final OrderEvent event = new OrderEvent();
        final long[] counts = new long[3];
        JournalFrames.read(directory, (frame, buffer, bytesOffset) ->
        {
            if (DemoRoles.MARKET_ID == frame.marketId())
            {
                return;
            }

            audit.isSound(frame);
            final Append append = audit.acknowledged(frame);
            counts[0]++;
            counts[1] += null == append ? 1 : 0;
            counts[2] += null != append && append.crc() == frame.crc() && append.endedNs() - faultNs <= 0 ? 1 : 0;
            if (frame.number() >= 0 && event.wrap(buffer, bytesOffset).isReadable())
            {
                books.apply(frame.marketId(), event);
            }
        });
        audit.holds((append) -> true);

        return new JournalResult(counts[0], counts[1], counts[2], books.stateHash(), audit.violations());
    }
}
