package io.belay.client;

import io.belay.client.internal.OperatorResponse;
import io.belay.support.api.PublicApi;

import java.util.List;

/**
 * The result of an {@link Operator} command that creates, closes, deletes or lists markets. Immutable.
 *
 * @param ending  {@code REFUSED} if nothing was changed; {@code FAILED} if the command may still take effect, so repeat it.
 * @param text    the reason for a refusal or failure; may be empty otherwise.
 * @param markets the markets after the command; may be empty unless it is done.
 */
@PublicApi
public record MarketReport(Change.Ending ending, String text, List<MarketInfo> markets)
{
    static MarketReport of(final OperatorResponse response)
    {
        return new MarketReport(
            Change.Ending.valueOf(response.ending()), response.text(), response.rows().stream().map(MarketInfo::of).toList());
    }

    /**
     * Returns whether the command was completed.
     *
     * @return true if {@link #ending()} is {@link Change.Ending#DONE}.
     */
    public boolean isDone()
    {
        return Change.Ending.DONE == ending;
    }
}
