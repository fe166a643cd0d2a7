package io.belay.node.operators;

import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import com.kenai.jffi.ArrayFlags;
import com.kenai.jffi.Function;
import com.kenai.jffi.HeapInvocationBuffer;
import com.kenai.jffi.Invoker;
import com.kenai.jffi.Library;
import com.kenai.jffi.Type;
import io.belay.replication.log.Caller;
import io.belay.support.process.NativeLibraries;
import jdk.net.ExtendedSocketOptions;
import jdk.net.UnixDomainPrincipal;

/**
 * Asks the kernel which process has connected to a Unix socket. Java reports only the user and the primary group, so the process
 * id and the supplementary groups are read by native calls. Not thread-safe.
 */
final class PeerCredentials
{
    // The values on x86-64 and arm64.
    private static final int SOL_SOCKET = 1;
    private static final int SO_PEERCRED = 17;
    private static final int SO_PEERGROUPS = 59;
    private static final int UCRED_INTS = 3;
    private static final int UCRED_PID = 0;
    private static final int UCRED_UID = 1;
    private static final int GROUPS_USUAL = 64;

    private final Path nodeDirectory;
    private Function getsockopt;

    /**
     * A connected process.
     *
     * @param caller   the user and process id.
     * @param groupIds the groups that the process had when it connected.
     * @param problem  why only the user and the primary group are known, or null if all credentials are known.
     */
    record Peer(Caller caller, Set<Integer> groupIds, String problem)
    {
    }

    /**
     * Creates the reader without loading native code.
     *
     * @param nodeDirectory the directory into which native code is unpacked if the temporary directory is mounted {@code noexec}.
     */
    PeerCredentials(final Path nodeDirectory)
    {
        this.nodeDirectory = nodeDirectory;
    }

    Peer of(final SocketChannel channel) throws IOException
    {
        final UnixDomainPrincipal principal = channel.getOption(ExtendedSocketOptions.SO_PEERCRED);
        final String user = principal.user().getName();
        final int groupId = OperatorGroup.idOf(principal.group());
        try
        {
            load();
            final int descriptor = (int)Class.forName("sun.nio.ch.SelChImpl").getMethod("getFDVal").invoke(channel);
            final int[] ucred = option(descriptor, SO_PEERCRED, UCRED_INTS).toArray();
            final long pid = 0 == ucred[UCRED_PID] ? Caller.NO_ID : ucred[UCRED_PID]; // The peer is in another PID namespace.

            return new Peer(new Caller(user, Integer.toUnsignedLong(ucred[UCRED_UID]), pid),
                IntStream.concat(IntStream.of(groupId), option(descriptor, SO_PEERGROUPS, GROUPS_USUAL)).boxed()
                    .collect(Collectors.toSet()),
                null);
        }
        catch (final IOException | ReflectiveOperationException | LinkageError ex)
        {
            return new Peer(new Caller(user, Caller.NO_ID, Caller.NO_ID), Set.of(groupId), ex.toString());
        }
    }

    void prepare()
    {
        try
        {
            load();
        }
        catch (final IOException | LinkageError ignore)
        {
            // The first command tries again, and reports the problem.
        }
    }

    /** Binds {@code getsockopt}. The first command waits for this, so it uses jffi directly: jnr-ffi would take 200 ms longer. */
    private void load() throws IOException
    {
        if (null == getsockopt)
        {
            NativeLibraries.load("jffi", List.of(NativeLibraries.temporaryDirectory(), nodeDirectory), Invoker::getInstance);
            final long address = Library.getDefault().getSymbolAddress("getsockopt");
            if (0 == address)
            {
                throw new IOException("getsockopt is not found in the C library");
            }

            getsockopt = new Function(address, Type.SINT, Type.SINT, Type.SINT, Type.SINT, Type.POINTER, Type.POINTER);
        }
    }

    private IntStream option(final int descriptor, final int option, final int capacity) throws IOException
    {
        final int[] value = new int[capacity];
        final int[] lengthBytes = { capacity * Integer.BYTES };
        final HeapInvocationBuffer arguments = new HeapInvocationBuffer(getsockopt);
        arguments.putInt(descriptor);
        arguments.putInt(SOL_SOCKET);
        arguments.putInt(option);
        arguments.putArray(value, 0, capacity, ArrayFlags.OUT);
        arguments.putArray(lengthBytes, 0, 1, ArrayFlags.IN | ArrayFlags.OUT);
        final int result = Invoker.getInstance().invokeInt(getsockopt, arguments);
        final int count = lengthBytes[0] / Integer.BYTES;
        if (count > capacity)
        {
            return option(descriptor, option, count); // The kernel has reported the length that it needs.
        }

        if (0 != result)
        {
            throw new IOException("the kernel does not support socket option " + option + "; Linux 4.13 or later is needed");
        }

        return IntStream.of(value).limit(count);
    }
}
