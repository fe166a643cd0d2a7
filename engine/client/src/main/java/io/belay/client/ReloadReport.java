package io.belay.client;

import io.belay.client.internal.OperatorResponse;
import io.belay.support.api.PublicApi;

import java.util.Collections;
import java.util.List;

/**
 * The result of {@link Operator#reloadConfig}. Each change begins with the key of its setting. Immutable.
 *
 * @param ending       {@code REFUSED} if nothing was changed; {@code FAILED} if the reload is unfinished, so repeat it.
 * @param text         the reason for a refusal or failure; otherwise empty.
 * @param applied      the changes that were applied, or that a dry run would apply.
 * @param needsRestart the changes that take effect only after a restart.
 * @param warnings     the settings that are valid but probably unintended.
 */
@PublicApi
public record ReloadReport(
    Change.Ending ending, String text, List<String> applied, List<String> needsRestart, List<String> warnings)
{
    static ReloadReport of(final OperatorResponse response)
    {
        final List<List<String>> rows = response.rows().isEmpty() ? Collections.nCopies(3, List.of()) : response.rows();

        return new ReloadReport(Change.Ending.valueOf(response.ending()), response.text(), rows.get(0), rows.get(1), rows.get(2));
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
