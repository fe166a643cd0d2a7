package io.belay.redis.keys;

import io.belay.redis.command.Arguments;
import io.belay.redis.command.CommandException;
import io.belay.redis.command.Syntax;
import io.belay.redis.resp.Reply;
import java.util.List;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/**
 * A command on keys.
 *
 * @param handler computes the reply. If it throws {@link CommandException}, it must not have written.
 */
public record KeyCommand(Syntax syntax, BiFunction<Keyspace, Arguments, Reply> handler)
{
    /** Returns all commands on keys. */
    public static List<KeyCommand> all()
    {
        return Stream.of(StringCommands.all(), CounterCommands.all(), ExpiryCommands.all(), new KeyspaceCommands().all())
            .flatMap(List::stream).toList();
    }

    /** Returns the operation that executes this command with the given arguments. */
    public Operation bind(final Arguments arguments)
    {
        return new Operation()
        {
            @Override
            public Reply evaluate(final Keyspace keyspace)
            {
                try
                {
                    return handler.apply(keyspace, arguments);
                }
                catch (final CommandException ex)
                {
                    return ex.reply();
                }
            }

            @Override
            public boolean mayWrite()
            {
                return syntax.isWrite();
            }
        };
    }
}
