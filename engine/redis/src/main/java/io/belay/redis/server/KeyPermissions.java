package io.belay.redis.server;

import io.belay.redis.access.User;
import io.belay.redis.command.Arguments;
import io.belay.redis.command.CommandException;
import io.belay.redis.command.Syntax;
import io.belay.redis.keys.Glob;

/** Keeps a user whose role is limited to some keys and streams from all others, also in the commands that name no key. */
final class KeyPermissions
{
    private KeyPermissions()
    {
    }

    /** Throws unless the user may use everything that a command could read or change. Its arity must be valid. */
    static void check(final User user, final Command command, final Arguments arguments)
    {
        final Syntax syntax = command.syntax();
        switch (syntax.name())
        {
            case "keys" -> checkPattern(user, arguments.bytes(1));
            case "scan" -> checkPattern(user, patternOfScan(arguments));
            case "xread" -> checkStreamsOfRead(user, arguments);
            case "xinfo" -> checkKeys(user, arguments, 2, Math.min(3, arguments.count()), 1);
            default ->
            {
                if (0 != syntax.lastKey())
                {
                    checkKeys(user, arguments, 1, syntax.keysEnd(arguments), syntax.keyStep());
                }
                else if (syntax.isWrite() || command instanceof Command.OnKeys || command instanceof Command.OnStreams)
                {
                    throw refusal(user, "run the '" + syntax.name() + "' command, which concerns all keys");
                }
            }
        }
    }

    private static void checkKeys(final User user, final Arguments arguments, final int first, final int end, final int step)
    {
        for (int i = first; i < end; i += step)
        {
            if (!user.keys().matches(arguments.bytes(i)))
            {
                throw refusal(user, "access the '" + arguments.text(i) + "' key");
            }
        }
    }

    private static void checkStreamsOfRead(final User user, final Arguments arguments)
    {
        int index = 1;
        while (index < arguments.count() && !"streams".equals(arguments.word(index)))
        {
            index += 2;
        }

        checkKeys(user, arguments, index + 1, index + 1 + (arguments.count() - index - 1) / 2, 1);
    }

    /** The last {@code MATCH} counts. */
    private static byte[] patternOfScan(final Arguments arguments)
    {
        byte[] pattern = {'*'};
        for (int i = 2; i + 1 < arguments.count(); i += 2)
        {
            pattern = "match".equals(arguments.word(i)) ? arguments.bytes(i + 1) : pattern;
        }

        return pattern;
    }

    private static void checkPattern(final User user, final byte[] pattern)
    {
        if (!user.keys().matchesAllWithPrefix(new Glob(pattern).prefix()))
        {
            throw refusal(user, "list keys without a pattern that begins with one of its prefixes");
        }
    }

    private static CommandException refusal(final User user, final String action)
    {
        return new CommandException("NOPERM User " + user.name() + " has no permissions to " + action +
            ": the gateway's password file limits it to " + user.keys());
    }
}
