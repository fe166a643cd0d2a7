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
 * The result of auditing one journal of a demo.
 *
 * @param entries        the number of frames, excluding superseded ones.
 * @param unacknowledged the number of those frames that match no acknowledgement.
 * @param presentBefore  the number of events acknowledged before the fault that the journal contains unaltered.
 * @param stateHash      the state hash of the order books rebuilt from the journal.
 * @param violations     the contradictions between the journal and the outcomes that the trading process received.
 */
record JournalResult(long entries, long unacknowledged, long presentBefore, long stateHash, Violations violations)
{
    /**
     * Audits a journal.
     *
     * @param directory the journal's directory. No node may be writing to it.
     * @param node      the name of the journal's node.
     * @param markets   the names of the markets.
     * @param history   the history of the trading process.
     * @param faultNs   the time of the last acknowledgement before the fault.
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

            audit.checkFrame(frame);
            final Append append = audit.acknowledged(frame);
            counts[0]++;
            counts[1] += null == append ? 1 : 0;
            counts[2] += null != append && append.crc() == frame.crc() && append.endedNs() - faultNs <= 0 ? 1 : 0;
            if (frame.number() >= 0 && event.wrap(buffer, bytesOffset).isReadable())
            {
                books.apply(frame.marketId(), event);
            }
        });
        audit.checkNoneLost((append) -> true);

        return new JournalResult(counts[0], counts[1], counts[2], books.stateHash(), audit.violations());
    }
}
