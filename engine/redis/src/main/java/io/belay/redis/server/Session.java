package io.belay.redis.server;

import io.belay.redis.access.User;
import io.belay.redis.command.Arguments;
import io.belay.redis.command.CommandException;
import io.belay.redis.command.RedisStatistic;
import io.belay.redis.command.Syntax;
import io.belay.redis.keys.Key;
import io.belay.redis.keys.Operation;
import io.belay.redis.keys.WatchedKeys;
import io.belay.redis.resp.Reply;
import io.belay.redis.resp.RequestParser;
import io.belay.redis.store.Lane;
import io.belay.redis.streams.StreamCommands;
import java.util.Set;

/** The state that a client's commands have set, and the checks that each command passes. Only the network thread uses it. */
final class Session
{
    private static final Reply QUEUED = Reply.status("QUEUED");
    private static final Set<String> WITHOUT_AUTHENTICATION = Set.of("auth", "hello", "quit", "reset");
    private static final long WATCHED_BYTES_MAX = 16 << 20;

    /** What an argument needs in addition while it is watched or its command runs, as an element of sets and maps. */
    private static final int KEY_OVERHEAD_BYTES = 128;

    final Connection connection;
    final Server server;
    boolean isResp3;
    String name = "";
    String libraryName = "";
    String libraryVersion = "";
    String lastCommand = "NULL";
    long lastCommandNs = System.nanoTime();

    private final Lane lane;
    private User user;
    private boolean hasAuthenticated;
    private QueuedCommands transaction;
    private WatchedKeys watched;
    private long watchedBytes;

    Session(final Connection connection, final Server server)
    {
        this.connection = connection;
        this.server = server;
        lane = null == server.store ? null : server.store.newLane(server.settings.isOrderPerMarket());
        logOut();
    }

    /** Returns the user, or null if the client must authenticate. */
    User user()
    {
        return user;
    }

    void logIn(final User newUser)
    {
        user = newUser;
        hasAuthenticated = true;
    }

    void logOut()
    {
        user = server.authenticator.isRequired() ? null : User.UNRESTRICTED;
        hasAuthenticated |= null != user;
    }

    boolean isAuthenticated()
    {
        return null != user;
    }

    /** Returns whether the client has authenticated at any time. */
    boolean hasAuthenticated()
    {
        return hasAuthenticated;
    }

    boolean isInTransaction()
    {
        return null != transaction;
    }

    long memoryBytes()
    {
        return watchedBytes + (null == transaction ? 0 : transaction.memoryBytes());
    }

    /** Executes a request, or returns false if it must wait. The connection is served again when it may be worth another try. */
    boolean tryExecute(final Arguments arguments)
    {
        final String commandName = 0 == arguments.count() ? connection.skippedName() : arguments.word(0);
        final Command command = server.commands.get(commandName);
        lastCommandNs = server.nowNs;
        lastCommand = null == command ? lastCommand : command.syntax().name();
        if ("post".equals(commandName) || "host:".equals(commandName))
        {
            // A web page can make a browser send commands to a local port, in the body of an HTTP request.
            server.runtime.add(RedisStatistic.PROTOCOL_ERRORS, 1);
            server.runtime.warn("closing a connection that has sent an HTTP request", connection.describe());
            connection.finish();
            return true;
        }

        try
        {
            check(command, arguments);
            if (null != transaction && tryQueue(command, arguments))
            {
                return true;
            }
        }
        catch (final CommandException ex)
        {
            refuse(command, arguments, ex);
            return true;
        }

        try
        {
            return tryStart(command, arguments);
        }
        catch (final CommandException ex)
        {
            connection.reply(ex.reply());
            return true;
        }
    }

    private void check(final Command command, final Arguments arguments)
    {
        if (0 == arguments.count())
        {
            throw new CommandException("ERR the request is too large, and was not executed: the limits are " +
                (RequestParser.REQUEST_BYTES_MAX >> 20) + " MiB and " + RequestParser.ARGUMENTS_MAX + " arguments");
        }

        if (null == command)
        {
            throw server.commands.refusal(arguments);
        }

        final Syntax syntax = command.syntax();
        if (!syntax.accepts(arguments))
        {
            throw CommandException.wrongArity(syntax.name());
        }

        if (null == user && !WITHOUT_AUTHENTICATION.contains(syntax.name()))
        {
            throw new CommandException("NOAUTH Authentication required.");
        }

        if (syntax.isWrite() && !user.mayWrite())
        {
            throw new CommandException(
                "NOPERM User " + user.name() + " has no permissions to run the '" + syntax.name() + "' command");
        }

        if (null != user && user.keys().isLimited())
        {
            KeyPermissions.check(user, command, arguments);
        }

        if (command instanceof Command.OnKeys || command instanceof Command.Watch)
        {
            Key.checkAll(syntax, arguments);
        }
    }

    private void refuse(final Command command, final Arguments arguments, final CommandException error)
    {
        if (command instanceof Command.Exec)
        {
            discardTransaction();
            connection.reply(
                Reply.error("EXECABORT Transaction discarded because of: " + error.getMessage().replaceFirst("^ERR ", "")));
            return;
        }

        if (null != transaction)
        {
            transaction.fail();
        }
        else if (null != user && command instanceof Command.Watch && 1 != arguments.count())
        {
            watchedKeys().onWatchRefused();
        }

        connection.reply(error.reply());
    }

    /** Queues a command of a transaction, or returns false if it is one that controls the transaction. */
    private boolean tryQueue(final Command command, final Arguments arguments)
    {
        if (command instanceof Command.OnStreams)
        {
            throw new CommandException("ERR streams cannot be used inside MULTI, because a market is not part of the store's " +
                "transactions: use a pipeline without a transaction");
        }

        if (command instanceof Command.Watch || "multi".equals(command.syntax().name()))
        {
            throw new CommandException(
                command instanceof Command.Watch ? "ERR WATCH inside MULTI is not allowed" : "ERR MULTI calls can not be nested");
        }

        final Command.InTransaction rule = command instanceof Command.Local local ? local.inTransaction() :
            command instanceof Command.Exec ? Command.InTransaction.EXECUTED : Command.InTransaction.QUEUED;
        if (Command.InTransaction.REFUSED == rule)
        {
            throw new CommandException("ERR Command not allowed inside a transaction");
        }

        if (Command.InTransaction.QUEUED == rule)
        {
            transaction.add(command, arguments);
            connection.reply(QUEUED);
        }

        return Command.InTransaction.QUEUED == rule;
    }

    private boolean tryStart(final Command command, final Arguments arguments)
    {
        if (command instanceof Command.Local local)
        {
            final Reply reply = local.handler().apply(this, arguments);
            if (null != reply)
            {
                connection.reply(reply);
            }

            return null != reply;
        }

        // A market keeps the order of its frames, and the lane that of the operations on the store.
        final Object order = command instanceof Command.OnStreams ? StreamCommands.orderOf(arguments) : lane;
        final int weight = isPlainSet(command, arguments) ? 1 : connection.weightOf(command);
        if (!connection.mayStart(order, weight))
        {
            return false;
        }

        if (command instanceof Command.OnStreams onStreams)
        {
            connection.start(order, weight, bytesInUse(arguments), (job) -> onStreams.starter().accept(arguments, job));
            if ("xread".equals(command.syntax().name()) && hasWord(arguments, 1, "block"))
            {
                connection.onBlocked();
            }
        }
        else if (command instanceof Command.Exec)
        {
            exec();
        }
        else
        {
            submit(command instanceof Command.OnKeys onKeys ? onKeys.definition().bind(arguments) : watch(arguments),
                weight, bytesInUse(arguments));
        }

        return true;
    }

    private static long bytesInUse(final Arguments arguments)
    {
        return arguments.memoryBytes() + (long)KEY_OVERHEAD_BYTES * arguments.count();
    }

    private void submit(final Operation operation, final int weight, final long bytes)
    {
        connection.start(lane, weight, bytes, (job) -> server.store.submit(job, operation, lane));
    }

    /** Returns whether a command is a {@code SET} without the option {@code GET}, whose reply is short. */
    private static boolean isPlainSet(final Command command, final Arguments arguments)
    {
        return "set".equals(command.syntax().name()) && !hasWord(arguments, 3, "get");
    }

    private static boolean hasWord(final Arguments arguments, final int firstIndex, final String word)
    {
        for (int i = firstIndex; i < arguments.count(); i++)
        {
            if (word.equals(arguments.word(i)))
            {
                return true;
            }
        }

        return false;
    }

    private WatchedKeys watchedKeys()
    {
        watched = null == watched ? new WatchedKeys() : watched;
        return watched;
    }

    private Operation watch(final Arguments arguments)
    {
        final long bytes = bytesInUse(arguments);
        if (watchedBytes + bytes > WATCHED_BYTES_MAX)
        {
            watchedKeys().onWatchRefused();
            throw new CommandException("ERR the watched keys need more than " + (WATCHED_BYTES_MAX >> 20) + " MiB: call UNWATCH");
        }

        watchedBytes += bytes;
        return watchedKeys().watch(arguments);
    }

    private void exec()
    {
        if (null == transaction)
        {
            throw new CommandException("ERR EXEC without MULTI");
        }

        final QueuedCommands commands = transaction;
        final WatchedKeys keys = watchedKeys();
        final long keysBytes = watchedBytes;
        discardTransaction();
        if (commands.hasFailed())
        {
            throw new CommandException("EXECABORT Transaction discarded because of previous errors.");
        }

        final Operation operation = keys.exec(commands.operations(this));
        submit(operation, Connection.WINDOW,
            keysBytes + commands.memoryBytes() + (long)KEY_OVERHEAD_BYTES * commands.argumentCount());
    }

    Reply multi()
    {
        transaction = new QueuedCommands();
        return Reply.OK;
    }

    Reply discard()
    {
        if (null == transaction)
        {
            throw new CommandException("ERR DISCARD without MULTI");
        }

        discardTransaction();
        return Reply.OK;
    }

    Reply unwatch()
    {
        watched = null;
        watchedBytes = 0;
        return Reply.OK;
    }

    void discardTransaction()
    {
        transaction = null;
        unwatch();
    }
}
