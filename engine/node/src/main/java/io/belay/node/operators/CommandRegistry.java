package io.belay.node.operators;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

import io.belay.replication.log.Caller;
import io.belay.replication.log.CommandAuthoriser;
import io.belay.replication.log.OperatorCommand;
import io.belay.sbe.client.CommandRequestDecoder;
import io.belay.sbe.client.MessageHeaderDecoder;
import io.belay.wire.Defect;
import io.belay.wire.Entry;
import io.belay.wire.MessageGuard;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Stores the authorisation decisions for commands that were registered on the {@link OperatorSocket}, until the owner agent
 * receives the commands. A decision applies once, and only to a request that is equal in every field. Authorising the session
 * would not be enough, because other users of the shared memory can read an operator's session id.
 */
public final class CommandRegistry implements CommandAuthoriser
{
    /** Clients that die after registering leave their decisions behind, so only the newest are kept. */
    static final int DECISIONS_MAX = 1024;

    private final OperatorGroup group;
    private final PeerCredentials credentials;
    private final BiConsumer<OperatorCommand, Decision> log;
    private final Consumer<String> warnings;
    private final Map<Object, Decision> decisions = new ConcurrentHashMap<>();
    private final Deque<Object> keys = new ArrayDeque<>();
    private volatile BiConsumer<String, Decision> toolLog = (command, decision) -> {};
    private volatile String whyUnidentified = "upgrade the 'belay' command or client library; if it is current, check that it " +
        "may write to the node's socket in aeron.dir, and try again";

    /**
     * Creates an empty registry.
     *
     * @param log      records a command before it can run. It is called on the socket's thread, and may block for a bounded time.
     * @param warnings receives warnings, on any thread.
     */
    public CommandRegistry(
        final OperatorGroup group,
        final Path nodeDirectory,
        final BiConsumer<OperatorCommand, Decision> log,
        final Consumer<String> warnings)
    {
        this.group = group;
        this.log = log;
        this.warnings = warnings;
        credentials = new PeerCredentials(nodeDirectory);
    }

    /** Sets the log of the commands that the {@code belay} tool carries out itself. It is called like the other log. */
    public void logToolCommands(final BiConsumer<String, Decision> commandLog)
    {
        toolLog = commandLog;
    }

    @Override
    public Decision authorise(final OperatorCommand command)
    {
        final Decision decision = decisions.remove(command.key());

        return null != decision ? decision : new Decision(Caller.UNKNOWN, group.refusalOfUnidentified(whyUnidentified));
    }

    /** Authorises and logs a command. Ignores all but a valid {@code CommandRequest} and a request of {@link ToolCommands}. */
    void register(final SocketChannel connection, final ByteBuffer request) throws IOException
    {
        final String toolCommand = ToolCommands.commandOf(request);
        if (null != toolCommand)
        {
            final Decision decision = decide(connection);
            toolLog.accept(toolCommand, decision);
            connection.write(StandardCharsets.UTF_8.encode(Objects.toString(decision.refusal(), ToolCommands.PERMITTED)));

            return;
        }

        final UnsafeBuffer buffer = new UnsafeBuffer(request);
        if (Defect.NONE != MessageGuard.check(buffer, 0, request.limit()) ||
            CommandRequestDecoder.TEMPLATE_ID != Entry.templateId(buffer, 0))
        {
            return;
        }

        final OperatorCommand command =
            OperatorCommand.of(new CommandRequestDecoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderDecoder()));
        final Decision decision = decide(connection);
        log.accept(command, decision);
        if (DECISIONS_MAX == keys.size())
        {
            decisions.remove(keys.remove());
        }

        keys.add(command.key());
        decisions.putIfAbsent(command.key(), decision);
    }

    /** Loads native code, for which the first command would otherwise wait. Call it before the socket is opened. */
    public void prepare()
    {
        credentials.prepare();
    }

    Decision decide(final SocketChannel connection) throws IOException
    {
        final PeerCredentials.Peer peer = credentials.of(connection);
        if (null != peer.problem())
        {
            warnings.accept("operator commands are logged without their process id: " + peer.problem());
        }

        return new Decision(peer.caller(), group.refusalOf(peer));
    }

    void publishGroup(final Path socket)
    {
        try
        {
            ToolCommands.publish(socket, group);
        }
        catch (final IOException ex)
        {
            warnings.accept("commands such as 'belay snapshot' may not follow " + OperatorGroup.KEY + ": " + ex +
                "; check the free space and the permissions of aeron.dir, and restart the node");
        }
    }

    void checkGroup()
    {
        final String problem = group.problem();
        if (null != problem)
        {
            warnings.accept("all operator commands are refused: " + problem);
        }
    }

    void onNoSocket(final String reason)
    {
        whyUnidentified = reason;
        warnings.accept("the callers of operator commands cannot be identified: " + reason);
    }
}
