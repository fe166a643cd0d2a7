package io.belay.coordination;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.belay.sbe.group.MessageHeaderEncoder;
import io.belay.sbe.group.RightRequestEncoder;
import io.belay.sbe.group.Wish;
import org.agrona.ExpandableArrayBuffer;
import org.junit.jupiter.api.Test;

class MarketLimitTest
{
    private static final int MARKETS_MAX = 65_534;
    private static final long EPOCH = 1L << 16 | 1;

    @Test
    void shouldRecordNoMoreMarketsThanASnapshotHolds()
    {
        final CoordinationState state = new CoordinationState(1);
        final ExpandableArrayBuffer command = new ExpandableArrayBuffer();
        final ExpandableArrayBuffer output = new ExpandableArrayBuffer();
        for (int id = 1; id <= MARKETS_MAX + 1; id++)
        {
            final int length = new RightRequestEncoder().wrapAndApplyHeader(command, 0, new MessageHeaderEncoder())
                .version(DegradedPermit.unknown("M" + id).version())
                .marketId(id).journalId(71).nodeId(1).establishedEpoch(EPOCH).newestEpoch(EPOCH).wish(Wish.TAKE)
                .ownerJournalId(71).ownerNodeId(1).standbyJournalId(72).standbyNodeId(2).marketName("M" + id).limit();
            state.apply(1, id, 0, command, 0, length, output);
        }

        final CoordinationState restored = new CoordinationState(1);
        restored.restore(output, 0, state.snapshot(output));

        assertEquals(MARKETS_MAX, restored.permits().size());
    }
}
