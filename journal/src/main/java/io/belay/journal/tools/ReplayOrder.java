package io.belay.journal.tools;

import java.util.function.Consumer;

import io.belay.support.api.PublicApi;
import io.belay.wire.MarketNames;

/**
 * The options of {@code belay replay} that a {@link ReplayTargetProvider} needs to open a target. Use {@code names} and
 * {@code notes} only on the replay thread.
 *
 * @param name           the value of {@code --target}.
 * @param streamId       the value of {@code --stream}: the Aeron stream id, by default 1001.
 * @param aeronDirectory the value of {@code --aeron-dir}: the media driver's directory, or null for Aeron's default.
 * @param isWhole        whether {@code --whole} was given, which requests whole SBE messages instead of only their payloads.
 * @param names          the known market names.
 * @param notes          prints a message for the user to standard error during the replay.
 */
@PublicApi
public record ReplayOrder(
    String name, int streamId, String aeronDirectory, boolean isWhole, MarketNames names, Consumer<String> notes)
{
}
