package io.belay.redis.keys;

import io.belay.redis.command.Arguments;
import io.belay.redis.command.CommandException;
import io.belay.redis.command.Syntax;
import io.belay.redis.resp.Reply;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** The commands that read and change when a key expires. */
final class ExpiryCommands
{
    private static final int NO_KEY = -2;
    private static final int NO_TTL = -1;
    private static final Set<String> CONDITIONS = Set.of("nx", "xx", "gt", "lt");

    private ExpiryCommands()
    {
    }

    static List<KeyCommand> all()
    {
        return List.of(
            setter("expire", Expiry.Unit.EX), setter("pexpire", Expiry.Unit.PX),
            setter("expireat", Expiry.Unit.EXAT), setter("pexpireat", Expiry.Unit.PXAT),
            getter("ttl", Expiry.Unit.EX), getter("pttl", Expiry.Unit.PX),
            getter("expiretime", Expiry.Unit.EXAT), getter("pexpiretime", Expiry.Unit.PXAT),
            new KeyCommand(Syntax.write("persist", 2), ExpiryCommands::persist));
    }

    private static KeyCommand setter(final String name, final Expiry.Unit unit)
    {
        return new KeyCommand(Syntax.write(name, -3), (keys, arguments) -> expire(keys, arguments, unit));
    }

    private static KeyCommand getter(final String name, final Expiry.Unit unit)
    {
        return new KeyCommand(Syntax.read(name, 2), (keys, arguments) -> Reply.integer(time(keys, arguments, unit)));
    }

    private static long time(final Keyspace keys, final Arguments arguments, final Expiry.Unit unit)
    {
        final Key key = new Key(arguments.bytes(1));
        if (!keys.exists(key))
        {
            return NO_KEY;
        }

        final long expiryMs = keys.expiryMs(key);
        if (Keyspace.NO_EXPIRY == expiryMs)
        {
            return NO_TTL;
        }

        return (Math.max(0, unit.isRelative ? expiryMs - keys.nowMs() : expiryMs) + unit.millis / 2) / unit.millis;
    }

    private static Reply expire(final Keyspace keys, final Arguments arguments, final Expiry.Unit unit)
    {
        final Set<String> conditions = conditions(arguments);
        final Expiry expiry = Expiry.parse(arguments, 2, unit, keys.nowMs());
        final Key key = new Key(arguments.bytes(1));
        if (conditions.isEmpty() && keys.canCountUnread())
        {
            keys.expire(key, expiry);
            return keys.writeCount();
        }

        final long timeMs = expiry.timeMs(keys.nowMs());
        if (!keys.exists(key) || !conditions.stream().allMatch((condition) -> isMet(condition, keys.expiryMs(key), timeMs)))
        {
            return Reply.integer(0);
        }

        keys.expire(key, expiry);
        return Reply.integer(1);
    }

    private static Set<String> conditions(final Arguments arguments)
    {
        final Set<String> conditions = new HashSet<>();
        for (int i = 3; i < arguments.count(); i++)
        {
            if (!CONDITIONS.contains(arguments.word(i)))
            {
                throw new CommandException("ERR Unsupported option " + arguments.text(i));
            }

            conditions.add(arguments.word(i));
        }

        if (conditions.contains("nx") && conditions.size() > 1)
        {
            throw new CommandException("ERR NX and XX, GT or LT options at the same time are not compatible");
        }

        if (conditions.contains("gt") && conditions.contains("lt"))
        {
            throw new CommandException("ERR GT and LT options at the same time are not compatible");
        }

        return conditions;
    }

    private static boolean isMet(final String condition, final long oldMs, final long newMs)
    {
        return switch (condition)
        {
            case "nx" -> Keyspace.NO_EXPIRY == oldMs;
            case "xx" -> Keyspace.NO_EXPIRY != oldMs;
            case "gt" -> newMs > oldMs;
            default -> newMs < oldMs;
        };
    }

    private static Reply persist(final Keyspace keys, final Arguments arguments)
    {
        final Key key = new Key(arguments.bytes(1));
        if (!keys.exists(key) || Keyspace.NO_EXPIRY == keys.expiryMs(key))
        {
            return Reply.integer(0);
        }

        keys.expire(key, Expiry.NEVER);
        return Reply.integer(1);
    }
}
