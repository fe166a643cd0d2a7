package io.belay.redis.server;

import io.belay.redis.command.Arguments;
import io.belay.redis.command.CommandException;
import io.belay.redis.keys.KeyCommand;
import io.belay.redis.keys.Operation;
import io.belay.redis.resp.Reply;
import java.util.ArrayList;
import java.util.List;

/** The commands between {@code MULTI} and {@code EXEC}. Not thread-safe. */
final class QueuedCommands
{
    private static final long BYTES_MAX = 16 << 20;
    private static final long REPLY_BYTES_MAX = 2 << 20;
    private static final int OVERHEAD_BYTES = 96;

    private List<Queued> commands = new ArrayList<>();
    private long memoryBytes;
    private long replyBytes;
    private int argumentCount;
    private boolean hasFailed;

    private record Queued(Command command, Arguments arguments)
    {
    }

    void add(final Command command, final Arguments arguments)
    {
        if (!hasFailed)
        {
            commands.add(new Queued(command, arguments));
            argumentCount += arguments.count();
            memoryBytes += arguments.memoryBytes() + OVERHEAD_BYTES;
        }

        if (memoryBytes > BYTES_MAX)
        {
            throw new CommandException("ERR the transaction needs more than " + (BYTES_MAX >> 20) + " MiB: split it");
        }
    }

    /** Notes that a command was refused, so that {@code EXEC} executes none. */
    void fail()
    {
        hasFailed = true;
        commands = List.of();
        memoryBytes = 0;
    }

    boolean hasFailed()
    {
        return hasFailed;
    }

    long memoryBytes()
    {
        return memoryBytes + replyBytes;
    }

    int argumentCount()
    {
        return argumentCount;
    }

    /** Returns the operations for the store. The commands that use no keys are executed now. */
    List<Operation> operations(final Session session)
    {
        final List<Operation> operations = new ArrayList<>(commands.size());
        for (final Queued queued : commands)
        {
            operations.add(queued.command() instanceof Command.OnKeys onKeys ? onKeys.definition().bind(queued.arguments()) :
                constant(session, (Command.Local)queued.command(), queued.arguments()));
        }

        return operations;
    }

    private Operation constant(final Session session, final Command.Local command, final Arguments arguments)
    {
        Reply reply;
        try
        {
            reply = command.handler().apply(session, arguments);
        }
        catch (final CommandException ex)
        {
            reply = ex.reply();
        }

        final byte[] bytes = reply.encode(session.isResp3);
        replyBytes += bytes.length;
        if (replyBytes > REPLY_BYTES_MAX)
        {
            throw new CommandException("ERR the transaction was not executed, because its commands without keys, such as INFO, " +
                "return more than " + (REPLY_BYTES_MAX >> 20) + " MiB: send those outside of it");
        }

        final Reply result = Reply.encoded(bytes);

        return new KeyCommand(command.syntax(), (keys, _) -> result).bind(arguments);
    }
}
