package io.belay.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.function.LongSupplier;

import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

class ReadLeaseTest
{
    private static final long POSITION = 42;

    private final ReadLease lease = new ReadLease(new UnsafeBuffer(new byte[2 * ReadLease.LENGTH]), ReadLease.LENGTH);

    /** The expiry overflows, because a monotonic clock has an arbitrary origin. */
    private long nowNs = Long.MAX_VALUE - 1;
    private long nowMs = 1_700_000_000_000L;

    private long leasedPosition(final LongSupplier committedPosition)
    {
        return lease.leasedPosition(committedPosition, () -> nowNs, () -> nowMs);
    }

    private long leasedPosition()
    {
        return leasedPosition(() -> POSITION);
    }

    @Test
    void shouldBeValidOnlyBetweenItsStartAndItsRevocation()
    {
        lease.revoke();
        assertEquals(ReadLease.NONE, leasedPosition());
        lease.extend(nowNs, nowMs);
        assertEquals(POSITION, leasedPosition());
        lease.revoke();
        lease.revoke();
        assertEquals(ReadLease.NONE, leasedPosition());
    }

    @Test
    void shouldExpireOnTheMonotonicClockWithoutTheOwnersHelp()
    {
        lease.extend(nowNs, nowMs);
        nowMs -= 10_000;
        nowNs += ReadLease.DURATION_NS - 1;
        assertEquals(POSITION, leasedPosition());
        nowNs++;
        assertEquals(ReadLease.NONE, leasedPosition());
    }

    @Test
    void shouldExpireOnTheWallClockWhileTheMonotonicClockIsStopped()
    {
        lease.extend(nowNs, nowMs);
        nowMs += ReadLease.DURATION_NS / 1_000_000;
        assertEquals(ReadLease.NONE, leasedPosition());
    }

    @Test
    void shouldIgnoreALeaseFromAnotherMonotonicClock()
    {
        lease.extend(nowNs + 1, nowMs);
        assertEquals(ReadLease.NONE, leasedPosition());
    }

    @Test
    void shouldNotStartBeforeTheTermHasCommittedAnEntry()
    {
        lease.extend(nowNs, nowMs);
        assertEquals(ReadLease.NONE, leasedPosition(() -> 0));
    }

    @Test
    void shouldReadTheClocksAfterThePosition()
    {
        lease.extend(nowNs, nowMs);
        assertEquals(ReadLease.NONE, leasedPosition(() ->
        {
            nowNs += ReadLease.DURATION_NS;
            return POSITION;
        }));
    }

    @Test
    void shouldNotCombineAPositionWithTheLeaseOfALaterTerm()
    {
        lease.extend(nowNs, nowMs);
        assertEquals(ReadLease.NONE, leasedPosition(() ->
        {
            lease.revoke();
            lease.extend(nowNs, nowMs);
            return POSITION;
        }));
    }

    @Test
    void shouldStayValidIfItIsRenewedDuringTheCall()
    {
        lease.extend(nowNs, nowMs);
        assertEquals(POSITION, leasedPosition(() ->
        {
            lease.extend(++nowNs, nowMs);
            return POSITION;
        }));
    }
}
