package io.belay.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;

import io.aeron.exceptions.AeronException;
import io.aeron.exceptions.DriverTimeoutException;
import org.agrona.concurrent.AgentTerminationException;
import org.junit.jupiter.api.Test;

/** What a client reports when it loses its driver, for each way of detecting the loss. */
class DriverLossDetectorTest
{
    private final List<Throwable> errors = new ArrayList<>();
    private final List<Throwable> losses = new ArrayList<>();
    private final DriverLossDetector watch = new DriverLossDetector(errors::add, losses::add);

    @Test
    void shouldForwardErrorsOtherThanDriverLoss()
    {
        final Throwable error = new AeronException("something else");
        final Throwable silent = new AeronException();
        watch.onError(error);
        watch.onError(silent);

        assertEquals(List.of(error, silent), errors);
        assertTrue(losses.isEmpty());
    }

    @Test
    void shouldReportLossOnceWhenClientMissesItsOwnHeartbeat()
    {
        final Throwable loss = new AeronException("unexpected close of heartbeat timestamp counter: 46");
        watch.onError(loss);
        watch.onError(new AgentTerminationException());
        watch.onClosed();

        assertEquals(List.of(loss), losses);
        assertEquals(List.of(loss), errors, "the end of its thread is not reported again");
        assertTrue(AeronStreams.isStandstill(loss));
    }

    /** As when a page cannot be mapped: the thread dies and the client stops working, but its streams stay open. */
    @Test
    void shouldTreatDeathOfClientConductorAsDriverLoss()
    {
        final Throwable death = new InternalError("a fault occurred in a recent unsafe memory access operation");
        watch.onError(death);

        assertEquals(List.of(death), losses);
        assertEquals(List.of(death), errors);
    }

    /** A client that is closed for the loss of its driver unmaps what other threads may be reading. */
    @Test
    void shouldGrantGracePeriodAfterLossButNotOnOrderlyClose()
    {
        final long startNs = System.nanoTime();
        watch.onClosed();
        assertTrue(System.nanoTime() - startNs >= DriverLossDetector.UNMAP_DELAY_NS);
        assertEquals(1, losses.size());

        final DriverLossDetector expected = new DriverLossDetector(errors::add, losses::add);
        expected.expectClose();
        long shortestNs = Long.MAX_VALUE;
        for (int i = 0; i < 20 && shortestNs >= DriverLossDetector.UNMAP_DELAY_NS; i++) // A busy machine gets several tries.
        {
            final long endNs = System.nanoTime();
            expected.onClosed();
            shortestNs = Math.min(shortestNs, System.nanoTime() - endNs);
        }

        assertTrue(shortestNs < DriverLossDetector.UNMAP_DELAY_NS, shortestNs + " ns");
    }

    @Test
    void shouldWaitForBusyListenerAfterLoss()
    {
        final List<Boolean> atWork = new ArrayList<>(List.of(true, true, false));
        new DriverLossDetector(errors::add, new DriverListener()
        {
            @Override
            public void onDriverLost(final Throwable cause)
            {
                losses.add(cause);
            }

            @Override
            public boolean isAtWork()
            {
                return atWork.remove(0);
            }
        }).onClosed();

        assertEquals(List.of(), atWork);
        assertEquals(1, losses.size());
    }

    /**
     * A thread that opens a stream also checks the driver, so it may be the one that detects the timeout and closes the client.
     */
    @Test
    void shouldReportOnlyDriverLossWhenAnotherThreadClosedClient()
    {
        watch.onError(new AgentTerminationException());
        watch.onOpenFailed(new DriverTimeoutException("MediaDriver keepalive: age=2137ms > timeout=2000ms"), true);
        watch.onClosed();

        assertEquals(List.of(), errors);
        assertEquals(1, losses.size(), losses::toString);
    }
}
