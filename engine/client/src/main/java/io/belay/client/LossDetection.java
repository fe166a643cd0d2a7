package io.belay.client;

import io.belay.support.api.Internal;

/**
 * Ends a client whose market has lost acknowledged appends, as after a restore, before it appends after the gap. It is for
 * clients of one market that can append the lost frames again over a new connection.
 */
@Internal
public final class LossDetection
{
    private LossDetection()
    {
    }

    /** Turns the detection on, and returns the context. */
    public static BelayClient.Context enable(final BelayClient.Context context)
    {
        context.endsAfterLoss = true;
        return context;
    }
}
