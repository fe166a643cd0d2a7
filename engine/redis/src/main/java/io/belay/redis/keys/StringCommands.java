package io.belay.redis.keys;

import io.belay.redis.command.Arguments;
import io.belay.redis.command.CommandException;
import io.belay.redis.command.Syntax;
import io.belay.redis.resp.Reply;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;

/** The commands that read and write values. */
final class StringCommands
{
    private static final byte[] EMPTY = {};

    private StringCommands()
    {
    }

    static List<KeyCommand> all()
    {
        return List.of(
            new KeyCommand(Syntax.read("get", 2), (keys, arguments) -> Reply.bulk(keys.get(key(arguments)))),
            new KeyCommand(Syntax.read("mget", -2).withKeysEvery(1), StringCommands::mget),
            new KeyCommand(Syntax.read("strlen", 2), (keys, arguments) -> Reply.integer(valueOrEmpty(keys, arguments).length)),
            new KeyCommand(Syntax.read("getrange", 4), StringCommands::getRange),
            new KeyCommand(Syntax.read("substr", 4), StringCommands::getRange),
            new KeyCommand(Syntax.write("set", -3), StringCommands::set),
            new KeyCommand(Syntax.write("setnx", 3), (keys, arguments) -> setAll(keys, arguments, true)),
            new KeyCommand(Syntax.write("setex", 4), (keys, arguments) -> setWithTtl(keys, arguments, Expiry.Unit.EX)),
            new KeyCommand(Syntax.write("psetex", 4), (keys, arguments) -> setWithTtl(keys, arguments, Expiry.Unit.PX)),
            new KeyCommand(Syntax.write("mset", -3).withKeysEvery(2), (keys, arguments) -> setAll(keys, arguments, false)),
            new KeyCommand(Syntax.write("msetnx", -3).withKeysEvery(2), (keys, arguments) -> setAll(keys, arguments, true)),
            new KeyCommand(Syntax.write("getset", 3), StringCommands::getSet),
            new KeyCommand(Syntax.write("getdel", 2), StringCommands::getDel),
            new KeyCommand(Syntax.write("delifeq", 3), StringCommands::deleteIfEqual),
            new KeyCommand(Syntax.write("getex", -2), StringCommands::getEx),
            new KeyCommand(Syntax.write("append", 3), StringCommands::append),
            new KeyCommand(Syntax.write("setrange", 4), StringCommands::setRange));
    }

    private static Key key(final Arguments arguments)
    {
        return new Key(arguments.bytes(1));
    }

    private static byte[] valueOrEmpty(final Keyspace keys, final Arguments arguments)
    {
        return Objects.requireNonNullElse(keys.get(key(arguments)), EMPTY);
    }

    private static Reply mget(final Keyspace keys, final Arguments arguments)
    {
        final List<Reply> values = new ArrayList<>(arguments.count() - 1);
        for (int i = 1; i < arguments.count(); i++)
        {
            values.add(Reply.bulk(keys.get(new Key(arguments.bytes(i)))));
        }

        return Reply.array(values);
    }

    private static Reply getRange(final Keyspace keys, final Arguments arguments)
    {
        final long start = arguments.integer(2);
        final long end = arguments.integer(3);
        final byte[] value = valueOrEmpty(keys, arguments);
        final long first = Math.max(0, start < 0 ? value.length + start : start);
        final long last = Math.min(value.length - 1, Math.max(0, end < 0 ? value.length + end : end));
        if (first > last || (start < 0 && end < 0 && start > end))
        {
            return Reply.bulk(EMPTY);
        }

        keys.use(last + 1 - first);
        return Reply.bulk(Arrays.copyOfRange(value, (int)first, (int)last + 1));
    }

    private static Reply set(final Keyspace keys, final Arguments arguments)
    {
        final SetOptions options = SetOptions.ofSet(arguments);
        final Expiry expiry = options.expiry(Expiry.NEVER, keys.nowMs());
        final Key key = key(arguments);
        final Reply oldValue = options.returnsOldValue ? Reply.bulk(keys.get(key)) : null;
        final boolean isMet = null != options.expectedValue ? Arrays.equals(options.expectedValue, keys.get(key)) :
            options.onlyIfAbsent ? !keys.exists(key) : !options.onlyIfPresent || keys.exists(key);
        if (isMet)
        {
            keys.set(key, arguments.bytes(2), expiry);
        }

        return null != oldValue ? oldValue : isMet ? Reply.OK : Reply.NULL;
    }

    private static Reply setWithTtl(final Keyspace keys, final Arguments arguments, final Expiry.Unit unit)
    {
        keys.set(key(arguments), arguments.bytes(3), Expiry.parsePositive(arguments, 2, unit, keys.nowMs()));
        return Reply.OK;
    }

    private static Reply setAll(final Keyspace keys, final Arguments arguments, final boolean onlyIfAllAbsent)
    {
        if (0 == arguments.count() % 2)
        {
            throw CommandException.wrongArity(arguments.word(0));
        }

        for (int i = 1; onlyIfAllAbsent && i < arguments.count(); i += 2)
        {
            if (keys.exists(new Key(arguments.bytes(i))))
            {
                return Reply.integer(0);
            }
        }

        for (int i = 1; i < arguments.count(); i += 2)
        {
            keys.set(new Key(arguments.bytes(i)), arguments.bytes(i + 1), Expiry.NEVER);
        }

        return onlyIfAllAbsent ? Reply.integer(1) : Reply.OK;
    }

    private static Reply getSet(final Keyspace keys, final Arguments arguments)
    {
        final byte[] old = keys.get(key(arguments));
        keys.set(key(arguments), arguments.bytes(2), Expiry.NEVER);
        return Reply.bulk(old);
    }

    private static Reply getDel(final Keyspace keys, final Arguments arguments)
    {
        final byte[] old = keys.get(key(arguments));
        if (null != old)
        {
            keys.delete(key(arguments));
        }

        return Reply.bulk(old);
    }

    private static Reply deleteIfEqual(final Keyspace keys, final Arguments arguments)
    {
        final boolean isEqual = Arrays.equals(arguments.bytes(2), keys.get(key(arguments)));
        if (isEqual)
        {
            keys.delete(key(arguments));
        }

        return Reply.integer(isEqual ? 1 : 0);
    }

    private static Reply getEx(final Keyspace keys, final Arguments arguments)
    {
        final SetOptions options = SetOptions.ofGetEx(arguments);
        final Key key = key(arguments);
        final byte[] value = keys.get(key);
        if (null != value)
        {
            // Removing a TTL that the key does not have changes nothing, and must not abort a WATCH.
            final Expiry expiry = options.expiry(Expiry.KEEP, keys.nowMs());
            keys.expire(key, Expiry.NEVER.equals(expiry) && Keyspace.NO_EXPIRY == keys.expiryMs(key) ? Expiry.KEEP : expiry);
        }

        return Reply.bulk(value);
    }

    private static Reply append(final Keyspace keys, final Arguments arguments)
    {
        final byte[] old = valueOrEmpty(keys, arguments);
        return overwrite(keys, key(arguments), old, old.length, arguments.bytes(2));
    }

    private static Reply setRange(final Keyspace keys, final Arguments arguments)
    {
        final long offset = arguments.integer(2);
        if (offset < 0)
        {
            throw new CommandException("ERR offset is out of range");
        }

        final byte[] old = valueOrEmpty(keys, arguments);
        final byte[] part = arguments.bytes(3);
        return 0 == part.length ? Reply.integer(old.length) : overwrite(keys, key(arguments), old, offset, part);
    }

    private static Reply overwrite(final Keyspace keys, final Key key, final byte[] old, final long offset, final byte[] part)
    {
        if (offset > Keyspace.WRITE_BYTES_MAX - part.length)
        {
            throw new CommandException("ERR string exceeds maximum allowed size (1 MiB)");
        }

        if (!keys.isComplete())
        {
            return Reply.NULL; // This evaluation will be discarded, so it should not allocate a value.
        }

        final int length = Math.max(old.length, (int)offset + part.length);
        keys.use(length);
        final byte[] value = Arrays.copyOf(old, length);
        System.arraycopy(part, 0, value, (int)offset, part.length);
        keys.set(key, value, Expiry.KEEP);
        return Reply.integer(length);
    }
}
