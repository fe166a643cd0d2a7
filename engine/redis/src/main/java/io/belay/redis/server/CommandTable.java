package io.belay.redis.server;

import io.belay.redis.command.Arguments;
import io.belay.redis.command.CommandException;
import io.belay.redis.command.Syntax;
import io.belay.redis.keys.KeyCommand;
import io.belay.redis.streams.StreamCommands;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/** The commands of a gateway, by name. Immutable. */
final class CommandTable
{
    /** At most 32 commands that return a value are in flight on a connection, because each can return 1 MiB. */
    private static final int VALUE_WEIGHT = Connection.WINDOW / 32;

    private static final Set<String> SHORT_REPLIES = Set.of(
        "setex", "psetex", "mset", "del", "unlink", "incr", "decr", "incrby", "decrby",
        "expire", "pexpire", "expireat", "pexpireat");

    private static final Set<String> LONG_REPLIES = Set.of("mget", "keys", "scan");
    private static final Set<String> SCRIPT_COMMANDS =
        Set.of("eval", "eval_ro", "evalsha", "evalsha_ro", "script", "fcall", "fcall_ro");

    private static final int QUOTED_ARGUMENTS_LENGTH = 128;

    private final Map<String, Command> commands = new HashMap<>();
    private final Map<String, String> refusals = new HashMap<>(StreamCommands.REFUSALS);

    CommandTable(final StreamCommands streams, final boolean hasStore, final boolean isFlushAllowed)
    {
        ConnectionCommands.all().forEach(this::add);
        ServerCommands.all().forEach(this::add);
        add(new Command.OnStreams(new Syntax("xadd", -5, true, 1, 1), streams::add));
        add(new Command.OnStreams(Syntax.write("xproducer", 2), streams::newProducer));
        add(new Command.OnStreams(Syntax.read("xrange", -4), streams::range));
        add(new Command.OnStreams(Syntax.of("xread", -4), streams::read));
        add(new Command.OnStreams(Syntax.read("xlen", 2), streams::length));
        add(new Command.OnStreams(Syntax.of("xinfo", -2), streams::info));
        refusals.put("cluster", "ERR This instance has cluster support disabled");
        SCRIPT_COMMANDS.forEach((name) -> refusals.put(name, "ERR unknown command '" + name + "': Belay runs no Lua scripts. " +
            "Use SET IFEQ, DELIFEQ or WATCH, as in the section 'Locks and counters without scripts' of manual/guides/redis.md"));

        final List<Command> onKeys = new ArrayList<>(List.of(
            new Command.Watch(Syntax.read("watch", -2).withKeysEvery(1)),
            new Command.Exec(Syntax.of("exec", 1)),
            new Command.Local(Syntax.of("multi", 1), Command.InTransaction.EXECUTED, (session, arguments) -> session.multi()),
            new Command.Local(Syntax.of("discard", 1), Command.InTransaction.EXECUTED, (session, arguments) -> session.discard()),
            new Command.Local(Syntax.of("unwatch", 1), Command.InTransaction.QUEUED, (session, arguments) -> session.unwatch())));
        KeyCommand.all().forEach((command) -> onKeys.add(new Command.OnKeys(command, weightOf(command.syntax().name()))));
        onKeys.forEach(this::add);
        if (!isFlushAllowed)
        {
            commands.remove("function");
            List.of("flushall", "flushdb").forEach((name) -> refuse(name, "ERR " + name.toUpperCase(Locale.ROOT) +
                " would delete all keys of the store, and is disabled unless 'belay redis' is started with --allow-flush"));
        }

        if (!hasStore)
        {
            onKeys.forEach((command) ->
                refuse(command.syntax().name(), "ERR this gateway serves only streams, because it has no store"));
        }
    }

    private static int weightOf(final String name)
    {
        return SHORT_REPLIES.contains(name) ? 1 : LONG_REPLIES.contains(name) ? Connection.WINDOW : VALUE_WEIGHT;
    }

    private void add(final Command command)
    {
        commands.put(command.syntax().name(), command);
    }

    private void refuse(final String name, final String error)
    {
        commands.remove(name);
        refusals.put(name, error);
    }

    /** Returns a command by its name in lower case, or null. */
    Command get(final String name)
    {
        return commands.get(name);
    }

    List<Syntax> syntaxes()
    {
        return commands.values().stream().map(Command::syntax).sorted(Comparator.comparing(Syntax::name)).toList();
    }

    /** Returns the error for a command that {@link #get} does not know. */
    CommandException refusal(final Arguments arguments)
    {
        final String reason = refusals.get(arguments.word(0));
        if (null != reason)
        {
            return new CommandException(reason);
        }

        final StringBuilder quoted = new StringBuilder();
        for (int i = 1; i < arguments.count() && quoted.length() < QUOTED_ARGUMENTS_LENGTH; i++)
        {
            final String text = arguments.text(i);
            final int length = Math.min(text.length(), QUOTED_ARGUMENTS_LENGTH - quoted.length());
            quoted.append('\'').append(text, 0, length).append("' ");
        }

        return new CommandException("ERR unknown command '" + arguments.text(0) + "', with args beginning with: " + quoted);
    }
}
