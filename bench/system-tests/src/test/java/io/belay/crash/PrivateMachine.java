package io.belay.crash;

import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

import io.belay.support.child.ChildProcess;

/**
 * A machine of its own inside this one: with its own network, which is loopback until it is connected with others, shared memory
 * of a certain size, and names that can go away. All of it is gone when this is closed.
 */
final class PrivateMachine implements AutoCloseable
{
    private static final long READY_MS = 30_000;
    private static final String NETWORK = "10.99.0.";
    /** Asked by whoever finds a name in no file. Its socket is bound, and nobody reads it. */
    private static final String SILENT_NAME_SERVICE = "nameserver 127.0.0.1\noptions timeout:5 attempts:2\n";

    private final ChildProcess holder;
    private final Path hosts;
    private final List<String> names;
    private final List<String> cables = new ArrayList<>();

    private PrivateMachine(final ChildProcess holder, final Path hosts, final List<String> names)
    {
        this.holder = holder;
        this.hosts = hosts;
        this.names = names;
    }

    /** Why there can be none here, or null. */
    static String whyNot()
    {
        if (!"root".equals(System.getProperty("user.name")))
        {
            return "needs root";
        }

        return List.of("unshare", "nsenter", "mount", "ip", "perl").stream()
            .filter((name) -> !SystemProgram.exists(name)).findFirst().map((name) -> "no " + name).orElse(null);
    }

    /** @param names of hosts, each behind its address. */
    static PrivateMachine start(final Path folder, final int sharedMegabytes, final List<String> names)
        throws IOException, InterruptedException
    {
        final Path hosts = folder.resolve("hosts");
        final Path resolver = Files.writeString(folder.resolve("resolv.conf"), SILENT_NAME_SERVICE);
        final Path script = folder.resolve("machine.sh");
        try (InputStream in = PrivateMachine.class.getResourceAsStream("machine.sh"))
        {
            Files.copy(in, script);
        }

        final PrivateMachine machine = new PrivateMachine(
            ChildProcess.start("machine", List.of("unshare", "--mount", "--net", "--propagation", "private", "sh",
                script.toString(), sharedMegabytes + "m", hosts.toString(), resolver.toString()),
                "READY", folder.resolve("machine.log"), (line) -> { }),
            hosts, names);
        machine.knowNames(true);
        if (!machine.holder.awaitReady(READY_MS))
        {
            throw new IOException("no machine can be made here: " + machine.holder.lastOutput());
        }

        return machine;
    }

    /** Of the machines m1, m2 and so on, once they are connected. */
    static List<String> addresses(final int count)
    {
        return IntStream.rangeClosed(1, count).mapToObj((i) -> NETWORK + i + " m" + i).toList();
    }

    /** A cable between each two of them. */
    static void connect(final List<PrivateMachine> machines) throws IOException
    {
        for (int i = 1; i <= machines.size(); i++)
        {
            for (int j = i + 1; j <= machines.size(); j++)
            {
                final PrivateMachine one = machines.get(i - 1);
                final PrivateMachine other = machines.get(j - 1);
                SystemProgram.run("ip", "link", "add", "to" + j, "netns", one.pid(), "type", "veth",
                    "peer", "name", "to" + i, "netns", other.pid());
                one.plug(i, j);
                other.plug(j, i);
            }
        }
    }

    private void plug(final int self, final int other) throws IOException
    {
        final String cable = "to" + other;
        run("ip", "addr", "add", NETWORK + self, "peer", NETWORK + other, "dev", cable);
        run("ip", "link", "set", cable, "mtu", "9000", "up");
        cables.add(cable);
    }

    /** It hears nobody and is heard by nobody, or is again. */
    void unplug(final boolean isOut) throws IOException
    {
        for (final String cable : cables)
        {
            run("ip", "link", "set", cable, isOut ? "down" : "up");
        }
    }

    String pid()
    {
        return Long.toString(holder.pid());
    }

    private void run(final String... command) throws IOException
    {
        final List<String> words = new ArrayList<>(enter());
        words.addAll(List.of(command));
        SystemProgram.run(words.toArray(new String[0]));
    }

    /** What a command begins with that is to run there. */
    List<String> enter()
    {
        return List.of("nsenter", "--target", pid(), "--mount", "--net", "--wd=/");
    }

    /** Its shared memory, as it is seen from here. */
    Path sharedMemory()
    {
        return Path.of("/proc", pid(), "root/dev/shm");
    }

    /** Whether names are found; else each question is asked of a service that does not answer. */
    void knowNames(final boolean areKnown) throws IOException
    {
        final String lines = "127.0.0.1 localhost\n" + (areKnown ? String.join("\n", names) + "\n" : "");
        if (Files.exists(hosts))
        {
            try (RandomAccessFile file = new RandomAccessFile(hosts.toFile(), "rw")) // The same file, for it is mounted.
            {
                file.setLength(0);
                file.write(lines.getBytes(StandardCharsets.UTF_8));
            }
        }
        else
        {
            Files.writeString(hosts, lines);
        }
    }

    /** What comes to other ports is lost, but for answers to those who have asked from there. */
    void openOnly(final List<String> ports) throws IOException
    {
        run("nft", "add table inet site; add chain inet site in { type filter hook input priority 0 ; policy drop ; }; " +
            "add rule inet site in meta l4proto != udp accept; add rule inet site in ct state established,related accept; " +
            "add rule inet site in udp dport { " + String.join(", ", ports) + " } accept");
    }

    void openAll() throws IOException
    {
        run("nft", "flush ruleset");
    }

    @Override
    public void close()
    {
        holder.close();
    }
}
