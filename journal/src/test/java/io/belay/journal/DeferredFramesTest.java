package io.belay.journal;

import org.junit.jupiter.api.Test;

import java.util.Random;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;

class DeferredFramesTest
{
    @Test
    void shouldGiveTheSameTableAsImmediateUpdates()
    {
        final Random random = new Random(49);
        final ClientWindows immediate = new ClientWindows();
        final ClientWindows later = new ClientWindows();
        final DeferredFrames deferred = new DeferredFrames();
        long sequence = 1_000;
        for (long txid = 1; txid < 3_000; txid += 0 == random.nextInt(50) ? 2 : 1)
        {
            final long clientId = 0 == random.nextInt(30) ? 2 : 1;
            final long epoch = 1 + txid / 500;
            final int crc = random.nextInt();
            sequence += 0 == random.nextInt(40) ? 1L << 33 : random.nextInt(1_000) - 10;
            immediate.onFrame(clientId, sequence, txid, epoch, crc);
            deferred.add(later, clientId, sequence, txid, epoch, crc);

            if (0 == random.nextInt(100))
            {
                deferred.applyTo(later);
                assertArrayEquals(ClientWindowsCodec.encode(7, immediate), ClientWindowsCodec.encode(7, later));
            }
        }
    }
}
