package io.belay.redis.keys;

import io.belay.kv.Range;
import io.belay.redis.command.Arguments;
import io.belay.redis.command.CommandException;
import io.belay.redis.command.Syntax;
import io.belay.redis.resp.Reply;
import io.belay.redis.resp.RequestParser;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.agrona.collections.MutableLong;

/** The commands that test, list and delete keys, whatever their values. */
final class KeyspaceCommands
{
    private static final int DEFAULT_SCAN_COUNT = 10;
    private static final int SCAN_COUNT_MAX = 10_000;
    private static final Set<String> TYPES = Set.of("string", "list", "set", "zset", "hash", "stream");
    private static final Reply STRING = Reply.status("string");
    private static final Reply NONE = Reply.status("none");

    private final ScanCursors cursors = new ScanCursors();

    List<KeyCommand> all()
    {
        return List.of(
            new KeyCommand(Syntax.write("del", -2).withKeysEvery(1), KeyspaceCommands::delete),
            new KeyCommand(Syntax.write("unlink", -2).withKeysEvery(1), KeyspaceCommands::delete),
            new KeyCommand(Syntax.read("exists", -2).withKeysEvery(1), KeyspaceCommands::exists),
            new KeyCommand(Syntax.read("type", 2), KeyspaceCommands::type),
            new KeyCommand(Syntax.of("dbsize", 1), (keys, arguments) -> size(keys)),
            new KeyCommand(Syntax.of("keys", 2), KeyspaceCommands::keys),
            new KeyCommand(Syntax.of("scan", -2), this::scan),
            new KeyCommand(new Syntax("flushall", -1, true, 0, 0), KeyspaceCommands::flush),
            new KeyCommand(new Syntax("flushdb", -1, true, 0, 0), KeyspaceCommands::flush));
    }

    private static Reply delete(final Keyspace keys, final Arguments arguments)
    {
        int count = 0;
        for (int i = 1; i < arguments.count(); i++)
        {
            final Key key = new Key(arguments.bytes(i));
            if (keys.canCountUnread() || keys.exists(key))
            {
                keys.delete(key);
                count++;
            }
        }

        return keys.canCountUnread() ? keys.writeCount() : Reply.integer(count);
    }

    private static Reply exists(final Keyspace keys, final Arguments arguments)
    {
        return Reply.integer(
            IntStream.range(1, arguments.count()).filter((i) -> keys.exists(new Key(arguments.bytes(i)))).count());
    }

    private static Reply type(final Keyspace keys, final Arguments arguments)
    {
        return keys.exists(new Key(arguments.bytes(1))) ? STRING : NONE;
    }

    private static Reply size(final Keyspace keys)
    {
        final MutableLong count = new MutableLong();
        keys.scan(Range.all(), Long.MAX_VALUE, (key) -> count.increment());
        return Reply.integer(count.get());
    }

    private static Reply keys(final Keyspace keys, final Arguments arguments)
    {
        final Glob pattern = new Glob(arguments.bytes(1));
        final List<Reply> found = new ArrayList<>();
        keys.scan(pattern.range(), Long.MAX_VALUE, collector(keys, pattern, found));
        return Reply.array(found);
    }

    private static Consumer<byte[]> collector(final Keyspace keys, final Glob pattern, final List<Reply> found)
    {
        return (key) ->
        {
            if (pattern.matches(key))
            {
                keys.use(key.length + RequestParser.ARGUMENT_OVERHEAD);
                found.add(Reply.bulk(key));
            }
        };
    }

    private Reply scan(final Keyspace keys, final Arguments arguments)
    {
        final long cursor = ScanCursors.parse(arguments.text(1));
        Glob pattern = Glob.ALL;
        long count = DEFAULT_SCAN_COUNT;
        String type = "string";
        for (int i = 2; i < arguments.count(); i += 2)
        {
            switch (i + 1 < arguments.count() ? arguments.word(i) : "")
            {
                case "match" -> pattern = new Glob(arguments.bytes(i + 1));
                case "count" -> count = arguments.integer(i + 1);
                case "type" -> type = arguments.word(i + 1);
                default -> throw CommandException.syntax();
            }

            if (count < 1 || !TYPES.contains(type))
            {
                throw count < 1 ? CommandException.syntax() : new CommandException("ERR unknown type name '" + type + "'");
            }
        }

        final Range range = rest(pattern.range(), cursors.resume(cursor));
        final List<Reply> found = new ArrayList<>();
        final byte[] next = null == range || !"string".equals(type) ?
            null : keys.scan(range, Math.min(count, SCAN_COUNT_MAX), collector(keys, pattern, found));
        return Reply.array(Reply.bulk(Long.toString(null == next ? 0 : cursors.add(next, cursor))), Reply.array(found));
    }

    /** Returns the part of a range from a key on, or null if there is none. The pattern may change during a scan. */
    private static Range rest(final Range range, final byte[] from)
    {
        if (Arrays.compareUnsigned(from, range.from()) <= 0)
        {
            return range;
        }

        return range.contains(from) ? Range.of(from, range.to()) : null;
    }

    private static Reply flush(final Keyspace keys, final Arguments arguments)
    {
        if (arguments.count() > 2 || (2 == arguments.count() && !Set.of("sync", "async").contains(arguments.word(1))))
        {
            throw CommandException.syntax();
        }

        keys.flush();
        return Reply.OK;
    }
}
