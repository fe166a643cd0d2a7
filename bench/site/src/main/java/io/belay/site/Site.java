package io.belay.site;

import io.belay.bench.command.SiteCommand;
import io.belay.bench.network.Network;
import io.belay.crash.FaultControl;
import io.belay.crash.FaultLibrary;
import io.belay.driver.LinkConfig;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Three machines, and a fourth host, the office, which has the remote clients, the S3 server and the monitoring. */
final class Site
{
    static final String ENGINE = "engine";
    static final List<String> MACHINES = List.of("alpha", "beta", "gamma");
    static final String OFFICE = "office";

    private static final double LOSS_PERCENT = 0.1;

    private final Network network;
    private final List<Machine> machines = new ArrayList<>();
    private final Shell office;
    private final S3Server s3;
    private final boolean getsFollower;
    private volatile boolean hasFollower;
    private volatile int nodeCount;
    private int engineVersion = 1;

    Site(final Network network, final SiteCommand.Plan plan, final Installation installation, final Timeline timeline)
        throws IOException
    {
        nodeCount = plan.nodes();
        getsFollower = plan.hasFollowers();
        this.network = network;
        final FaultLibrary library = FaultLibrary.compile(installation.root());
        for (final String name : MACHINES)
        {
            final FaultControl clock = FaultControl.create(installation.root().resolve(name + ".clock"));
            machines.add(new Machine(new Shell(network.host(name), installation, timeline, library.environment(clock, false)),
                machines.size() + 1, clock, timeline));
        }

        office = new Shell(network.host(OFFICE), installation, timeline, List.of());
        s3 = new S3Server(office);
        healNetwork();
    }

    /** Starts a replica of the matching engine, which then also starts with its machine. */
    void startEngine(final Machine machine) throws IOException
    {
        machine.install(ENGINE, () -> machine.shell().installation().java("belay-site.jar", EngineMain.class.getName(),
            machine.host().address(), machine.disk().toString(), Integer.toString(engineVersion)));
        machine.startProgram(ENGINE);
    }

    List<Machine> machines()
    {
        return machines;
    }

    /** Returns the machines that run a node. Any other runs only a coordinator. */
    List<Machine> nodes()
    {
        return machines.subList(0, nodeCount);
    }

    /** Returns the configured owners and standbys of the {@linkplain SiteSetup#MARKETS workloads' markets}. */
    List<Machine> pair()
    {
        return machines.subList(0, 2);
    }

    Machine third()
    {
        return machines.get(2);
    }

    /** Returns the machines that store the workloads' markets, and run the matching engine. */
    List<Machine> members()
    {
        return hasFollower ? machines : pair();
    }

    boolean hasFollower()
    {
        return hasFollower;
    }

    /** Records that the third machine, whose services are running, has become a member, and starts the matching engine on it. */
    void addFollower() throws IOException
    {
        startEngine(third());
        nodeCount = machines.size();
        hasFollower = true;
    }

    /** Returns the addresses for a client of some machines. It keeps them for the whole run, so they include a later follower. */
    List<String> addressesForClient(final List<Machine> servers, final int port)
    {
        return addresses(getsFollower ? machines : servers, port);
    }

    Shell office()
    {
        return office;
    }

    S3Server s3()
    {
        return s3;
    }

    static List<String> addresses(final List<Machine> machines, final int port)
    {
        return machines.stream().map((machine) -> machine.host().address() + ":" + port).toList();
    }

    /** Returns the secret of a client with the role {@code append} or {@code read}. */
    LinkConfig link(final String role)
    {
        return LinkConfig.of(office.configFile(role + ".secret"));
    }

    /** Makes the engine's replicas run the next version from their next start, and returns that version. */
    int installNextEngineVersion()
    {
        return ++engineVersion;
    }

    /** Ends all partitions. The packet loss remains. */
    void healNetwork()
    {
        network.heal();
        network.hosts().forEach((host) -> host.dropPacketsAtRandom(LOSS_PERCENT));
    }

    void startServices() throws IOException, InterruptedException
    {
        for (final Machine machine : machines)
        {
            machine.launchServices();
        }

        for (final Machine machine : machines)
        {
            machine.awaitServices();
        }
    }

    /** Writes to the log what an operator would look at. */
    void logStatus() throws IOException, InterruptedException
    {
        office.tryBelay("cluster", "status");
        for (final Machine machine : nodes())
        {
            machine.shell().tryBelay("status", machine.dataDirectory().toString());
            machine.shell().tryBelay("events", machine.dataDirectory().toString());
        }
    }
}
