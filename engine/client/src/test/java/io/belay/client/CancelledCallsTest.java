package io.belay.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.function.Supplier;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Blocking calls that are interrupted. Time is simulated, so a call that waited for its timeout shows on the clock. */
class CancelledCallsTest
{
    private final SessionRig rig = new SessionRig();

    @AfterEach
    void clearFlag()
    {
        Thread.interrupted();
    }

    private <T> T interrupted(final Supplier<T> call)
    {
        final long startNs = rig.nowNs;
        rig.onIdle = Thread.currentThread()::interrupt;
        final T result = call.get();
        rig.onIdle = () -> {};

        assertTrue(Thread.interrupted(), "the flag is kept");
        assertTrue(rig.nowNs - startNs <= 2 * SessionRig.MILLISECOND_NS, "the call ends promptly");
        assertTrue(rig.client.isUsable());

        return result;
    }

    private void assertInterrupted(final Executable call)
    {
        assertEquals(BelayException.Code.INTERRUPTED, interrupted(() -> assertThrows(BelayException.class, call)).code());
    }

    @Test
    void shouldSendNothingWhenInterruptedBeforeCall()
    {
        final Market market = rig.connect().market();
        Thread.currentThread().interrupt();

        assertInterrupted(() -> market.appendAndAwait(rig.bytes, 0, 8));
        assertEquals(1, rig.append(market, 8), "no sequence was used");
    }

    @Test
    void shouldCancelEachWaitForUnresponsiveNode()
    {
        rig.connect().market();
        rig.isNodePaused = true;

        assertInterrupted(() -> rig.client.market("ETH-USD"));
        assertInterrupted(() -> rig.client.operator().promote("BTC-USD", false, 1_000_000_000L));
        assertEquals(0, interrupted(() -> rig.client.await(1_000_000_000L)));
        assertEquals(SnapshotResult.UNKNOWN,
            interrupted(() -> rig.client.snapshot("BTC-USD", 1, rig.bytes, 0, 8, 1_000_000_000L)).result());
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1 << 20})
    void shouldReturnUnknownForAnAppendThatWasSentAndAcceptItsRetry(final int resendBytes)
    {
        rig.context.resendBufferLength(resendBytes);
        final Market market = rig.connect().market();

        final Outcome outcome = interrupted(() -> market.appendAndAwait(rig.bytes, 0, 8));

        assertTrue(outcome.isUnknown(), outcome::toString);
        assertEquals(0, rig.client.inFlight());
        rig.node.answersAtOnce = true;
        assertEquals(outcome.clientSequence(), market.retry(outcome.clientSequence(), rig.bytes, 0, 8));
        assertTrue(market.appendAndAwait(rig.bytes, 0, 8).isDurable());
        assertEquals(List.of(true), rig.outcomes.stream().map(Outcome::isDurable).toList());
    }
}
