package io.belay.wake;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.agrona.concurrent.Agent;
import org.junit.jupiter.api.Test;

class EarlyAckWaitTest
{
    private long nowNs;
    private long localAcks;
    private long standbyAcks = 40;
    private int acksToSend;
    private int cycles;

    private final EarlyAckWait journal =
        new EarlyAckWait(new Journal(), () -> localAcks, () -> standbyAcks, () -> nowNs += EarlyAckWait.WAIT_NS / 4, () -> nowNs);

    private final class Journal implements Agent
    {
        @Override
        public int doWork()
        {
            cycles++;
            localAcks += acksToSend;
            acksToSend = 0;

            return 0;
        }

        @Override
        public String roleName()
        {
            return "journal";
        }
    }

    @Test
    void shouldNotDelayFsyncWhenEarlyAcksAreNotRequested() throws Exception
    {
        run(3);

        assertEquals(3, cycles);
        assertEquals(0, nowNs);
    }

    @Test
    void shouldFsyncEvenIfStandbySendsNoEarlyAck() throws Exception
    {
        acksToSend = 1;

        run(5);
        assertEquals(1, cycles);
        run(2);
        assertEquals(3, cycles);
    }

    @Test
    void shouldRarelyWaitForStandbyThatNeverSendsEarlyAcks() throws Exception
    {
        while (cycles < 1000)
        {
            acksToSend = 1;
            journal.doWork();
        }

        assertEquals(10 * EarlyAckWait.WAIT_NS, nowNs, "at occasions 1, 3, 7 and so on to 511, and at 767");
    }

    @Test
    void shouldFsyncAsSoonAsStandbyHasSentEarlyAckForEachMarket() throws Exception
    {
        acksToSend = 2;
        run(1);

        standbyAcks++;
        assertEquals(1, journal.doWork(), "its thread does not sleep");
        assertEquals(1, cycles);
        standbyAcks++;
        run(1);
        assertEquals(2, cycles);
    }

    private void run(final int count) throws Exception
    {
        for (int i = 0; i < count; i++)
        {
            journal.doWork();
        }
    }
}
