package io.belay.redis.server;

import io.belay.redis.command.Arguments;
import io.belay.redis.command.Job;
import io.belay.redis.command.Syntax;
import io.belay.redis.keys.KeyCommand;
import io.belay.redis.resp.Reply;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;

/** A command of the gateway, and how it is executed. */
sealed interface Command
{
    Syntax syntax();

    /** How much of a connection's window a command takes while it is in flight. Those with large replies take more. */
    default int weight()
    {
        return Connection.WINDOW;
    }

    /** What a command does between {@code MULTI} and {@code EXEC}. */
    enum InTransaction
    {
        QUEUED, EXECUTED, REFUSED
    }

    /** A command that the network thread answers itself. */
    record Local(Syntax syntax, InTransaction inTransaction, BiFunction<Session, Arguments, Reply> handler)
        implements Command
        {
    }

    /** A command on keys. */
    record OnKeys(KeyCommand definition, int weight) implements Command
    {
        @Override
        public Syntax syntax()
        {
            return definition.syntax();
        }
    }

    /** A command on streams. */
    record OnStreams(Syntax syntax, BiConsumer<Arguments, Job> starter) implements Command
    {
        @Override
        public int weight()
        {
            return syntax.isWrite() ? 1 : Connection.WINDOW;
        }
    }

    /** {@code WATCH}. */
    record Watch(Syntax syntax) implements Command
    {
    }

    /** {@code EXEC}. */
    record Exec(Syntax syntax) implements Command
    {
    }
}
