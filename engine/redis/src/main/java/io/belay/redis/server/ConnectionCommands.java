package io.belay.redis.server;

import io.belay.redis.access.User;
import io.belay.redis.command.Arguments;
import io.belay.redis.command.CommandException;
import io.belay.redis.command.Syntax;
import io.belay.redis.resp.Reply;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The commands that set up, inspect and end a connection. A handler returns null if the command must be tried again later. */
final class ConnectionCommands
{
    private static final Reply PONG = Reply.status("PONG");
    private static final Pattern NAME = Pattern.compile("[!-~]*");

    private ConnectionCommands()
    {
    }

    static List<Command> all()
    {
        return List.of(
            new Command.Local(Syntax.of("ping", -1), Command.InTransaction.QUEUED, ConnectionCommands::ping),
            new Command.Local(Syntax.of("echo", 2), Command.InTransaction.QUEUED, ConnectionCommands::ping),
            new Command.Local(Syntax.of("select", 2), Command.InTransaction.QUEUED, ConnectionCommands::select),
            new Command.Local(Syntax.of("client", -2), Command.InTransaction.QUEUED, ConnectionCommands::client),
            new Command.Local(Syntax.of("hello", -1), Command.InTransaction.REFUSED, ConnectionCommands::hello),
            new Command.Local(Syntax.of("auth", -2), Command.InTransaction.REFUSED, ConnectionCommands::auth),
            new Command.Local(Syntax.of("reset", 1), Command.InTransaction.EXECUTED, ConnectionCommands::reset),
            new Command.Local(Syntax.of("quit", -1), Command.InTransaction.EXECUTED, ConnectionCommands::quit));
    }

    private static Reply ping(final Session session, final Arguments arguments)
    {
        if (arguments.count() > 2)
        {
            throw CommandException.wrongArity("ping");
        }

        return 1 == arguments.count() ? PONG : Reply.bulk(arguments.bytes(1));
    }

    private static Reply select(final Session session, final Arguments arguments)
    {
        if (0 != arguments.integer(1))
        {
            session.server.runtime.warn("a client has asked for a database other than 0", session.connection.describe() +
                " uses database 0 if it ignores the error, as ioredis does: remove the number from its URL");
            throw new CommandException("ERR DB index is out of range");
        }

        return Reply.OK;
    }

    private static Reply quit(final Session session, final Arguments arguments)
    {
        session.connection.finish();
        return Reply.OK;
    }

    private static Reply reset(final Session session, final Arguments arguments)
    {
        session.discardTransaction();
        session.isResp3 = false;
        session.name = "";
        session.logOut();
        return Reply.status("RESET");
    }

    private static Reply auth(final Session session, final Arguments arguments)
    {
        if (arguments.count() > 3)
        {
            throw CommandException.syntax();
        }

        if (2 == arguments.count() && !session.server.authenticator.isRequired())
        {
            throw new CommandException("ERR AUTH <password> called without any password configured for the default user. " +
                "Are you sure your configuration is correct?");
        }

        final String name = 2 == arguments.count() ? User.DEFAULT_NAME : arguments.text(1);
        return session.server.authenticator.tryLogIn(session, name, arguments.bytes(arguments.count() - 1)) ? Reply.OK : null;
    }

    private static Reply hello(final Session session, final Arguments arguments)
    {
        final boolean isResp3 = 1 == arguments.count() ? session.isResp3 : isResp3(arguments);
        int userIndex = 0;
        String name = session.name;
        int index = 2;
        while (index < arguments.count())
        {
            if ("auth".equals(arguments.word(index)) && index + 2 < arguments.count())
            {
                userIndex = index + 1;
                index += 3;
            }
            else if ("setname".equals(arguments.word(index)) && index + 1 < arguments.count())
            {
                name = label(arguments, index + 1, "Client names");
                index += 2;
            }
            else
            {
                throw new CommandException("ERR Syntax error in HELLO option '" + arguments.text(index) + "'");
            }
        }

        if (0 != userIndex &&
            !session.server.authenticator.tryLogIn(session, arguments.text(userIndex), arguments.bytes(userIndex + 1)))
        {
            return null;
        }

        if (!session.isAuthenticated())
        {
            throw new CommandException("NOAUTH HELLO must be called with the client already authenticated, otherwise the HELLO " +
                "<proto> AUTH <user> <pass> option can be used to authenticate the client and select the RESP protocol version " +
                "at the same time");
        }

        session.isResp3 = isResp3;
        session.name = name;
        return Reply.map(List.of(
            Reply.bulk("server"), Reply.bulk("belay"),
            Reply.bulk("version"), Reply.bulk(ServerCommands.REDIS_VERSION),
            Reply.bulk("proto"), Reply.integer(isResp3 ? 3 : 2),
            Reply.bulk("id"), Reply.integer(session.connection.id),
            Reply.bulk("mode"), Reply.bulk("standalone"),
            Reply.bulk("role"), Reply.bulk("master"),
            Reply.bulk("modules"), Reply.array()));
    }

    private static boolean isResp3(final Arguments arguments)
    {
        final long version;
        try
        {
            version = arguments.integer(1);
        }
        catch (final CommandException ex)
        {
            throw new CommandException("ERR Protocol version is not an integer or out of range");
        }

        if (2 != version && 3 != version)
        {
            throw new CommandException("NOPROTO unsupported protocol version");
        }

        return 3 == version;
    }

    /** Returns a name for {@code CLIENT LIST}, cut to 128 characters. */
    private static String label(final Arguments arguments, final int index, final String subject)
    {
        if (!NAME.matcher(arguments.text(index)).matches())
        {
            throw new CommandException("ERR " + subject + " cannot contain spaces, newlines or special characters.");
        }

        return arguments.text(index);
    }

    private static Reply client(final Session session, final Arguments arguments)
    {
        final String subcommand = arguments.word(1);
        final int count = switch (subcommand)
        {
            case "id", "getname", "info", "list" -> 2;
            case "setname" -> 3;
            case "setinfo" -> 4;
            default -> throw arguments.unknownSubcommand("CLIENT ID, GETNAME, SETNAME, SETINFO, INFO and LIST");
        };
        arguments.requireSubcommandCount(count, count);
        return switch (subcommand)
        {
            case "id" -> Reply.integer(session.connection.id);
            case "getname" -> session.name.isEmpty() ? Reply.NULL : Reply.bulk(session.name);
            case "info" -> Reply.verbatim(describe(session.connection));
            case "list" -> Reply.verbatim(
                session.server.connections().stream().map(ConnectionCommands::describe).collect(Collectors.joining()));
            default -> setLabel(session, arguments);
        };
    }

    private static Reply setLabel(final Session session, final Arguments arguments)
    {
        if (3 == arguments.count())
        {
            session.name = label(arguments, 2, "Client names");
        }
        else if ("lib-name".equals(arguments.word(2)))
        {
            session.libraryName = label(arguments, 3, arguments.text(2));
        }
        else if ("lib-ver".equals(arguments.word(2)))
        {
            session.libraryVersion = label(arguments, 3, arguments.text(2));
        }
        else
        {
            throw new CommandException("ERR Unrecognized option '" + arguments.text(2) + "'");
        }

        return Reply.OK;
    }

    /** Includes the fields that are always 0 here, because client libraries expect them. */
    private static String describe(final Connection connection)
    {
        final Session session = connection.session;
        final long nowNs = System.nanoTime();
        return "id=" + connection.id + " addr=" + Server.text(connection.address) + " name=" + session.name + " age=" +
            TimeUnit.NANOSECONDS.toSeconds(nowNs - connection.acceptedNs) + " idle=" +
            TimeUnit.NANOSECONDS.toSeconds(nowNs - session.lastCommandNs) + " flags=" + (session.isInTransaction() ? 'x' : 'N') +
            " db=0 sub=0 psub=0 multi=-1 qbuf=0 qbuf-free=0 argv-mem=0 obl=0 oll=0 omem=0 tot-mem=" + connection.memoryBytes() +
            " cmd=" + session.lastCommand + " user=" + (session.isAuthenticated() ? session.user().name() : "") + " resp=" +
            (session.isResp3 ? 3 : 2) + " lib-name=" + session.libraryName + " lib-ver=" + session.libraryVersion + '\n';
    }
}
