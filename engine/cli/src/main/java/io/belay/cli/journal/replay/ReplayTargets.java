package io.belay.cli.journal.replay;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.nio.channels.WritableByteChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.ServiceLoader;
import java.util.stream.Collectors;

import io.belay.cli.journal.output.Delimiter;
import io.belay.journal.tools.CommandException;
import io.belay.journal.tools.ReplayOrder;
import io.belay.journal.tools.ReplayTarget;
import io.belay.journal.tools.ReplayTargetProvider;
import io.belay.node.cli.ExitCodes;

/**
 * Resolves the value of {@code --target}: first against the built-in targets, then against those of the
 * {@link ReplayTargetProvider} plug-ins.
 */
public final class ReplayTargets
{
    public static final String STDOUT = "stdout";
    static final String NONE = "none";

    private final WritableByteChannel stdout;
    private final List<ReplayTargetProvider> providers = new ArrayList<>();

    /**
     * @param stdout the channel for the {@code stdout} target, or null for the process's standard output.
     */
    public ReplayTargets(final WritableByteChannel stdout)
    {
        this.stdout = stdout;
        ServiceLoader.load(ReplayTargetProvider.class).forEach(providers::add);
    }

    public ReplayTarget open(final ReplayOrder order, final Delimiter delimiter) throws CommandException
    {
        if (STDOUT.equals(order.name()))
        {
            return new ChannelTarget(
                null == stdout ? new FileOutputStream(FileDescriptor.out).getChannel() : stdout,
                order.isWhole(),
                delimiter);
        }

        if (NONE.equals(order.name()))
        {
            return new DiscardTarget();
        }

        for (final ReplayTargetProvider provider : providers)
        {
            if (provider.isMeant(order.name()))
            {
                return provider.open(order);
            }
        }

        throw new CommandException(ExitCodes.USAGE, "--target: '" + order.name() + "' is not one of: " + forms());
    }

    private String forms()
    {
        return STDOUT + ", " + NONE + providers.stream()
            .map(provider -> ", " + provider.form())
            .collect(Collectors.joining());
    }
}
