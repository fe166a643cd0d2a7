package io.belay.node.operators;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.belay.replication.log.Caller;
import io.belay.support.thread.Daemons;
import io.belay.wake.SharedAccess;

import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HashSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Authorises the operator commands that the {@code belay} tool carries out itself, by means that applications use too. A node
 * with a group names it in a file beside its {@link OperatorSocket}. The tool asks each such node, which decides and logs the
 * command. If a node does not respond, the tool checks its own groups, so that a stopped node neither blocks nor permits all.
 */
final class ToolCommands
{
    static final String PERMITTED = "permitted";

    private static final String REQUEST = "belay tool command\n";
    private static final String GROUP_SUFFIX = ".operators";
    private static final int COMMAND_LENGTH_MAX = 256;
    private static final int RESPONSE_BYTES_MAX = 4096;
    private static final long TIMEOUT_S = 10;

    private ToolCommands()
    {
    }

    /** Names the group beside a node's socket. The file remains when the node stops. */
    static void publish(final Path socket, final OperatorGroup group) throws IOException
    {
        final Path file = socket.resolveSibling(socket.getFileName() + GROUP_SUFFIX);
        if (group.name().isEmpty())
        {
            Files.deleteIfExists(file);
        }
        else
        {
            final Path next = Files.writeString(file.resolveSibling(file.getFileName() + ".new"), group.name());
            SharedAccess.grant(next);
            Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
        }
    }

    /** Returns the command in a form that is safe to log, or null if the bytes are not a request of the tool. */
    static String commandOf(final ByteBuffer request)
    {
        final String text = UTF_8.decode(request.duplicate()).toString();

        return text.startsWith(REQUEST) ? shortened(text.substring(REQUEST.length())).replaceAll("\\p{C}", "?") : null;
    }

    private static String shortened(final String command)
    {
        return command.substring(0, Math.min(command.length(), COMMAND_LENGTH_MAX));
    }

    static String refusalOf(final Path driverDirectory, final OperatorGroup configured, final String command) throws IOException
    {
        for (final Path file : groupFiles(driverDirectory))
        {
            final String refusal = refusalOfNode(file, command);
            if (null != refusal)
            {
                return refusal;
            }
        }

        return refusalOfThisProcess(configured);
    }

    private static Set<Path> groupFiles(final Path driverDirectory) throws IOException
    {
        final Set<Path> found = new TreeSet<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(driverDirectory, "belay-node-*" + GROUP_SUFFIX))
        {
            files.forEach(found::add);
        }
        catch (final NoSuchFileException | NotDirectoryException | AccessDeniedException ignore)
        {
            // No driver runs here that this user could use.
        }

        return found;
    }

    /** A node that has a group permits nothing to a user who can neither ask it nor read the name of that group. */
    private static String refusalOfNode(final Path file, final String command) throws IOException
    {
        final String response = ask(file.resolveSibling(file.getFileName().toString().replace(GROUP_SUFFIX, "")), command);
        if (!response.isEmpty())
        {
            return PERMITTED.equals(response) ? null : response;
        }

        final String group;
        try
        {
            group = Files.readString(file);
        }
        catch (final NoSuchFileException ex)
        {
            return null; // The node has just started without a group.
        }
        catch (final IOException ex)
        {
            return "permission denied: a node of this machine has set " + OperatorGroup.KEY + ", and this user cannot read " +
                file + "; add the user to the group of that file and to the operators' group";
        }

        return refusalOfThisProcess(new OperatorGroup(group));
    }

    /** Returns the node's response, which is empty if there is none in time. */
    private static String ask(final Path socket, final String command)
    {
        try (SocketChannel channel = SocketChannel.open(StandardProtocolFamily.UNIX))
        {
            final FutureTask<String> exchange = new FutureTask<>(() ->
            {
                channel.connect(UnixDomainSocketAddress.of(socket));
                channel.write(UTF_8.encode(REQUEST + shortened(command)));
                channel.shutdownOutput();

                return new String(Channels.newInputStream(channel).readNBytes(RESPONSE_BYTES_MAX), UTF_8);
            });
            Daemons.create("belay-operator-check", exchange::run).start();

            return exchange.get(TIMEOUT_S, TimeUnit.SECONDS);
        }
        catch (final IOException | ExecutionException | TimeoutException ex)
        {
            return "";
        }
        catch (final InterruptedException ex)
        {
            Thread.currentThread().interrupt();

            return "interrupted before the node had checked " + OperatorGroup.KEY;
        }
    }

    private static String refusalOfThisProcess(final OperatorGroup group) throws IOException
    {
        if (group.name().isEmpty())
        {
            return null;
        }

        final Set<Integer> groupIds = new HashSet<>();
        for (final String line : Files.readAllLines(Path.of("/proc/self/status")))
        {
            final String[] words = line.split("\\s+", -1);
            for (int i = 1; i < words.length; i++)
            {
                // The second id in the line Gid is the effective one.
                if (!words[i].isEmpty() && ("Groups:".equals(words[0]) || ("Gid:".equals(words[0]) && 2 == i)))
                {
                    groupIds.add(Integer.parseUnsignedInt(words[i]));
                }
            }
        }

        return group.refusalOf(
            new PeerCredentials.Peer(new Caller(System.getProperty("user.name"), Caller.NO_ID, Caller.NO_ID), groupIds, null));
    }
}
