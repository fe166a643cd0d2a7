package io.belay.bench.network;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import com.sun.jna.Native;
import com.sun.jna.NativeLibrary;
import io.belay.bench.load.LoadException;
import io.belay.bench.result.BenchJson;

/**
 * The hosts of a {@link ReplicaNetwork}, in a form that can be passed to a child process. Host 0 runs the client and the leader.
 *
 * @param namespacePids for each host, a process in its network namespace; empty if all hosts are this machine's loopback.
 * @param datagramBytes the longest UDP datagram between the hosts, which is Aeron's MTU.
 */
public record Hosts(List<Long> namespacePids, int datagramBytes)
{
    /** Loopback with Aeron's longest datagrams. */
    public static final Hosts LOOPBACK = new Hosts(List.of(), 65_504);

    private static final String OPTION = "hosts";
    private static final int CLONE_NEWNET = 0x4000_0000;
    private static final int O_RDONLY = 0;

    /** Returns the hosts in a child's options, or {@link #LOOPBACK}. */
    public static Hosts of(final Map<String, String> options)
    {
        return options.containsKey(OPTION) ? BenchJson.ofLine(options.get(OPTION), Hosts.class) : LOOPBACK;
    }

    public Map<String, String> asOptions()
    {
        return Map.of(OPTION, BenchJson.line(this));
    }

    public boolean isLoopback()
    {
        return namespacePids.isEmpty();
    }

    public String address(final int host)
    {
        return isLoopback() ? "127.0.0.1" : namespaceAddress(host);
    }

    /** These addresses are reserved for documentation. */
    static String namespaceAddress(final int host)
    {
        return "192.0.2." + (host + 1);
    }

    /** Returns a command line that runs a program on a host. */
    public List<String> command(final int host, final List<String> program)
    {
        return isLoopback() ? program :
            Stream.concat(Stream.of("nsenter", "--net=" + namespaceFile(host)), program.stream()).toList();
    }

    /** Moves the calling thread to a host. The threads that it starts and the sockets that they open stay on that host. */
    public void enter(final int host)
    {
        if (isLoopback())
        {
            return;
        }

        final NativeLibrary libc = NativeLibrary.getInstance("c");
        final int descriptor = libc.getFunction("open").invokeInt(new Object[]{namespaceFile(host), O_RDONLY});
        final boolean hasEntered =
            descriptor >= 0 && 0 == libc.getFunction("setns").invokeInt(new Object[]{descriptor, CLONE_NEWNET});
        final int errno = Native.getLastError();
        libc.getFunction("close").invokeInt(new Object[]{descriptor});
        if (!hasEntered)
        {
            throw new LoadException("cannot enter " + namespaceFile(host) + ": errno " + errno + "; use --link loopback");
        }
    }

    /** Returns what a host in a namespace has received so far. */
    public Received received(final int host) throws IOException
    {
        final Path file = Path.of("/proc/" + namespacePids.get(host) + "/net/dev");
        final String[] fields = Files.readAllLines(file).stream().map(String::strip).filter((line) -> line.startsWith("eth0:"))
            .findFirst().orElseThrow(() -> new IOException(file + " does not list eth0")).split("[: ]+", -1);

        return new Received(Long.parseLong(fields[1]), Long.parseLong(fields[2]));
    }

    private String namespaceFile(final int host)
    {
        return "/proc/" + namespacePids.get(host) + "/ns/net";
    }

    /** The counters of an interface. The bytes include the Ethernet headers. */
    public record Received(long bytes, long packets)
    {
        public Received since(final Received earlier)
        {
            return new Received(bytes - earlier.bytes, packets - earlier.packets);
        }
    }
}
