package io.belay.crash;

import io.belay.bench.process.JavaCommand;
import io.belay.node.config.ClusterConfig;
import io.belay.support.child.ChildProcess;
import org.agrona.CloseHelper;
import org.agrona.IoUtil;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

import static org.junit.jupiter.api.Assertions.fail;

/**
 * What the manual sets up on three machines: a node with a coordinator inside on two of them, each beside a driver, and a third
 * coordinator. A trading process runs on the third one, and reaches the nodes by the network alone.
 */
final class ThreeMachines implements AutoCloseable
{
    static final String MARKET = "BTC-USD";

    private static final String AERON = "/dev/shm/belay";
    private static final int MEGABYTES = 400;
    private static final int APPENDS = 1 << 20;
    private static final long WAIT_NS = TimeUnit.SECONDS.toNanos(120);
    private static final long LOOK_MS = 20;

    final Acks acks = new Acks();
    private final Path folder;
    private final ClassArchive classes;
    private final FaultLibrary library;
    private final List<PrivateMachine> machines = new ArrayList<>();
    private final Map<String, Service> services = new LinkedHashMap<>();
    private ChildProcess trader;

    /** The outcomes of the trading process, in their order. */
    static final class Acks implements Consumer<String>
    {
        private final List<long[]> durable = new ArrayList<>();
        private final List<String> others = new ArrayList<>();
        private long longestNs;

        @Override
        public synchronized void accept(final String line)
        {
            final String[] words = line.split(" ", -1);
            if (5 == words.length && "DURABLE".equals(words[1]))
            {
                final long[] ack =
                    {Long.parseLong(words[0]), Long.parseLong(words[2]), Long.parseLong(words[3]), Long.parseLong(words[4])};
                longestNs = durable.isEmpty() ? 0 : Math.max(longestNs, ack[3] - durable.get(durable.size() - 1)[3]);
                durable.add(ack);
            }
            else
            {
                others.add(line);
            }
        }

        synchronized int count()
        {
            return durable.size();
        }

        /** On how many disks the last one is. */
        synchronized long w()
        {
            return durable.isEmpty() ? 0 : durable.get(durable.size() - 1)[2];
        }

        /** The longest time between two of them since this was asked last. */
        synchronized long longestMs()
        {
            final long ms = TimeUnit.NANOSECONDS.toMillis(longestNs);
            longestNs = 0;

            return ms;
        }

        /** Number and txid of each. */
        synchronized List<long[]> all()
        {
            return List.copyOf(durable);
        }

        @Override
        public synchronized String toString()
        {
            return durable.size() + " acknowledged, last with W=" + w() + "; else " +
                others.subList(Math.max(0, others.size() - 10), others.size());
        }
    }

    private ThreeMachines(final Path folder) throws IOException
    {
        this.folder = folder.toAbsolutePath();
        classes = new ClassArchive(folder, JavaCommand.ofThisProcess(), CrashEnvironment.JVM_FLAGS);
        library = FaultLibrary.compile(folder);
    }

    static ThreeMachines start(final Path folder) throws IOException, InterruptedException
    {
        final ThreeMachines site = new ThreeMachines(Files.createDirectories(folder));
        ClusterConfig.pair("m1:20121", "m2:20121").withMarkets(List.of(MARKET)).write(folder.resolve("belay.properties"), List.of(
            "belay.node.alpha.clients=m1:20125", "belay.node.beta.clients=m2:20125",
            "belay.coordination.members=c1@m1:9100,c2@m2:9100,c3@m3:9100",
            "belay.market.standby.lost=ARBITER", "belay.market.degrade.after=500ms", "aeron.dir=" + AERON));
        for (int i = 1; i <= 3; i++)
        {
            site.machines.add(PrivateMachine.start(
                Files.createDirectories(folder.resolve("m" + i)), MEGABYTES, PrivateMachine.addresses(3)));
        }

        PrivateMachine.connect(site.machines);
        site.add("driver1", 1, "READY driver", "driver", "--profile", "frugal", "--dir", AERON);
        site.add("driver2", 2, "READY driver", "driver", "--profile", "frugal", "--dir", AERON);
        site.addNode("alpha", 1);
        site.addNode("beta", 2);
        site.add("c3", 3, "READY coordinator", "coordinator", site.file(), "-Dbelay.coordination.member=c3",
            "-Dbelay.coordination.directory=" + site.directory("c3"));
        for (final Service service : site.services.values())
        {
            service.start();
        }

        site.startTrader();

        return site;
    }

    private String file()
    {
        return folder.resolve("belay.properties").toString();
    }

    /** Where a node or a coordinator keeps its files. */
    Path directory(final String name)
    {
        return folder.resolve(name).resolve("files");
    }

    private void addNode(final String name, final int machine) throws IOException
    {
        add(name, machine, "READY node=", "node", file(), "-Dbelay.node=" + name, "-Dbelay.dir=" + directory(name),
            "-Dbelay.coordination.member=c" + machine);
    }

    private void add(final String name, final int machine, final String ready, final String... belay) throws IOException
    {
        services.put(name, new Service(name, ready, machines.get(machine - 1), library, folder.resolve(name),
            (lives) -> classes.java().asChild(List.of(belay)), null));
    }

    private void startTrader() throws IOException, InterruptedException
    {
        final List<String> command = new ArrayList<>(machines.get(2).enter());
        command.addAll(classes.java().running(
            RemoteTraderProgram.class, List.of(MARKET, "" + APPENDS, "alpha=m1:20125", "beta=m2:20125")));
        trader = ChildProcess.start("trader", command, "READY", folder.resolve("trader.log"), acks);
        if (!trader.awaitReady(TimeUnit.NANOSECONDS.toMillis(WAIT_NS)))
        {
            fail("no trading: " + this);
        }
    }

    Service service(final String name)
    {
        return services.get(name);
    }

    /** The machine neither hears nor is heard by the others, or is again. */
    void cut(final int machine, final boolean isCut) throws IOException
    {
        machines.get(machine - 1).unplug(isCut);
    }

    /** Until all that is appended is on so many disks. */
    void awaitW(final int w) throws IOException, InterruptedException
    {
        final int count = acks.count();
        await("appends on " + w + " disks", () -> acks.count() > count + 50 && w == acks.w());
    }

    void await(final String what, final BooleanSupplier condition) throws IOException, InterruptedException
    {
        final long startNs = System.nanoTime();
        while (!condition.getAsBoolean())
        {
            if (System.nanoTime() - startNs > WAIT_NS || !trader.isAlive())
            {
                fail("there is no " + what + ": " + this);
            }

            for (final Service service : services.values())
            {
                service.keepUp();
            }

            Thread.sleep(LOOK_MS);
        }
    }

    /** No more appends; each of them has its outcome by then. */
    void endTrading() throws InterruptedException
    {
        trader.writeLine("end");
        if (!trader.awaitExit(TimeUnit.NANOSECONDS.toMillis(WAIT_NS)))
        {
            fail("trading does not end: " + this);
        }
    }

    @Override
    public String toString()
    {
        final StringBuilder text = new StringBuilder(acks.toString());
        services.values().forEach((service) -> text.append(System.lineSeparator()).append(service));

        return text.toString();
    }

    @Override
    public void close()
    {
        CloseHelper.close(trader);
        CloseHelper.closeAll(services.values());
        CloseHelper.closeAll(machines);
        IoUtil.delete(folder.toFile(), true);
    }
}
