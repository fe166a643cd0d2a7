package io.belay.bench.demo;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import org.junit.jupiter.api.Test;

import java.util.List;

class TransferLogTest
{
    private static final Transfer FIRST = new Transfer("a-1", 1, 2, 10);
    private static final Transfer SECOND = new Transfer("a-2", 2, 3, 20);
    private static final Transfer THIRD = new Transfer("a-3", 3, 1, 30);

    @Test
    void shouldLeaveATransferUnfinishedWhoseResultIsCutOff()
    {
        final String text = String.join("\n", TransferLog.lineOf(FIRST), TransferLog.UNKNOWN, TransferLog.COMMITTED,
            TransferLog.lineOf(SECOND), TransferLog.FAILED, TransferLog.lineOf(THIRD), "commi");

        assertEquals(new TransferLog(List.of(FIRST), THIRD, 1), TransferLog.parse(text));
    }

    @Test
    void shouldDetectLostAndDuplicatedTransfersAgainstExpectedLedger()
    {
        final Ledger expected = Ledger.after(List.of(FIRST, SECOND));
        final Ledger doubled = Ledger.after(List.of(FIRST, SECOND, SECOND));

        assertEquals(1, expected.countMissingFrom(Ledger.after(List.of(FIRST))));
        assertEquals(0, expected.countMissingFrom(doubled));
        assertEquals(Transfer.TOTAL, doubled.total());
        assertNotEquals(expected.balances(), doubled.balances());
    }
}
