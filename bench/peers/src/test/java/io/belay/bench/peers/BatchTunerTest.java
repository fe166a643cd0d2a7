package io.belay.bench.peers;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BatchTunerTest
{
    @Test
    void shouldKeepOneBatchWhenNothingWasMeasured()
    {
        assertEquals(256, new BatchTuner(256, 0, 0).best());
    }

    @ParameterizedTest
    @ValueSource(ints = {16, 32, 64, 128, 256})
    void shouldFindTheFastestLengthAlthoughTheMachineStalls(final int fastest)
    {
        final BatchTuner tuner = new BatchTuner(256, 0, 0);
        long completed = 0;
        for (long nowMs = 0; nowMs < 4000; nowMs++)
        {
            final int rate = fastest == tuner.poll(nowMs * 1_000_000, completed) ? 101 : 100;
            completed += nowMs > 1000 && nowMs < 1400 ? 0 : rate;
        }

        assertEquals(fastest, tuner.best());
    }
}
