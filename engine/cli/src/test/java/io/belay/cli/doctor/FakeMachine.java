package io.belay.cli.doctor;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.Collectors;

import io.belay.coordination.cluster.GroupMembers;
import io.belay.coordination.server.CoordinatorAdminClient;
import io.belay.driver.DriverRefusedException;
import io.belay.driver.LinkConfig;
import io.belay.node.NodeConfig;
import io.belay.transport.internal.PathProbe;

/** Fakes the kernel's files and the network. No file exists until a test adds it, and only the host "here" resolves. */
public final class FakeMachine implements Network
{
    final Map<String, Boolean> queryNodes = new HashMap<>();
    CoordinatorAdminClient.CoordinatorQueryResult queryResult;
    /** Returns the result of a path test with datagrams of a given size. */
    IntFunction<PathProbe.Result> paths = (bytes) -> PathProbe.Result.UNKNOWN;
    private final Path root;

    public FakeMachine(final Path root)
    {
        this.root = root;
    }

    public FakeMachine with(final String name, final String text)
    {
        try
        {
            final Path file = root.resolve(name.substring(1));
            Files.createDirectories(file.getParent());
            Files.writeString(file, text + "\n");

            return this;
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    /** Puts all paths on one file system of this type. */
    public FakeMachine on(final String type, final String options)
    {
        return with("/proc/self/mountinfo", "32 2 254:0 / / rw,relatime shared:1 - " + type + " /dev/vda " + options);
    }

    /** Puts an executable file on the PATH, and returns it. */
    public Path install(final String program) throws IOException
    {
        final String name = Path.of(System.getenv("PATH").split(":", 2)[0], program).toAbsolutePath().toString();
        with(name, "");

        return Files.setPosixFilePermissions(root.resolve(name.substring(1)), PosixFilePermissions.fromString("rwx------"));
    }

    public Path root()
    {
        return root;
    }

    @Override
    public InetAddress resolve(final String host) throws UnknownHostException
    {
        if (!"here".equals(host))
        {
            throw new UnknownHostException(host);
        }

        return InetAddress.getLoopbackAddress();
    }

    @Override
    public Map<String, Boolean> queryNodes(final NodeConfig config)
    {
        return queryNodes;
    }

    @Override
    public CoordinatorAdminClient.CoordinatorQueryResult queryCoordinators(final GroupMembers members, final LinkConfig link)
    {
        if (null == queryResult)
        {
            throw new DriverRefusedException("not enough space");
        }

        return queryResult;
    }

    @Override
    public Map<PathTarget, PathProbe.Result> probePaths(final List<PathTarget> targets, final LinkConfig link)
    {
        return targets.stream().collect(Collectors.toMap((target) -> target, (target) -> paths.apply(target.datagramBytes())));
    }
}
