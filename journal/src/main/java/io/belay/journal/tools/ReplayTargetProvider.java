package io.belay.journal.tools;

import io.belay.support.api.PublicApi;

/**
 * Adds a kind of target to {@code belay replay}. Providers are found by {@link java.util.ServiceLoader}: put the class on the
 * command's class path, and list it in {@code META-INF/services/io.belay.journal.tools.ReplayTargetProvider}. All methods are
 * called on one thread.
 * <p>
 * This provider handles {@code --target size} with the example from {@link ReplayTarget}:
 * <pre>{@code
 * public final class SizeTargets implements ReplayTargetProvider
 * {
 *     public String form()
 *     {
 *         return "size";
 *     }
 *
 *     public boolean isMeant(String name)
 *     {
 *         return "size".equals(name);
 *     }
 *
 *     public ReplayTarget open(ReplayOrder order)
 *     {
 *         return new SizeTarget();
 *     }
 * }
 * }</pre>
 */
@PublicApi
public interface ReplayTargetProvider
{
    /**
     * Describes the values of {@code --target} that this provider accepts.
     *
     * @return the syntax to list in the error message for an unknown target.
     */
    String form();

    /**
     * Tests whether this provider handles a target. The first provider that matches is used; {@code stdout} and {@code none} are
     * built in.
     *
     * @param name the value of {@code --target}.
     * @return true if {@link #open} should be called for this target.
     */
    boolean isMeant(String name);

    /**
     * Opens the target. May block, for example to connect.
     *
     * @param order the options of the replay.
     * @return the target, which the caller closes.
     * @throws CommandException if the target cannot be opened.
     */
    ReplayTarget open(ReplayOrder order) throws CommandException;
}
