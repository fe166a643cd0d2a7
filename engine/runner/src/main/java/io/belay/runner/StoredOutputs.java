package io.belay.runner;

import java.util.concurrent.TimeUnit;

/**
 * Decides how many outputs a replica keeps after the output market has stored them. The primary publishes them again if that
 * market loses its last frames, as in a restore from a backup. They are saved in snapshots, but may differ between replicas.
 */
final class StoredOutputs
{
    private static final long AGE_MS = TimeUnit.MINUTES.toMillis(1);
    private static final long BYTES_MAX = 4 << 20;
    /** A queue occupies up to six times its content while it grows. */
    private static final long REPLAY_BYTES_MAX = Math.max(BYTES_MAX, Math.min(128 << 20, Runtime.getRuntime().maxMemory() / 32));

    private final ReplicatedState state;
    private long markedOutput;
    private long markedId;
    private long markedMs;

    StoredOutputs(final ReplicatedState state)
    {
        this.state = state;
    }

    /** @param isChecked whether a running primary has found out what the output market has. Until then, more is kept. */
    void trim(final boolean isChecked)
    {
        state.outputs.limitKept(isChecked ? BYTES_MAX : REPLAY_BYTES_MAX);
        if (isChecked && state.timeMs() - markedMs >= AGE_MS)
        {
            state.outputs.discardUpTo(markedId == state.outputsId ? markedOutput : 0);
            state.outputs.shrinkAbove(8 * BYTES_MAX);
            markedOutput = state.outputs.first() - 1;
            markedId = state.outputsId;
            markedMs = state.timeMs();
        }
    }
}
