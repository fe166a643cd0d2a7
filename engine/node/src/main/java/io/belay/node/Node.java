package io.belay.node;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.LongPredicate;

import io.aeron.ErrorCode;
import io.aeron.exceptions.RegistrationException;
import io.belay.driver.DriverRefusedException;
import io.belay.fanout.ReaderDirectory;
import io.belay.files.cold.RebuildDirectory;
import io.belay.journal.ChronicleJournal;
import io.belay.journal.JournalException;
import io.belay.journal.KeptNames;
import io.belay.journal.WriteMode;
import io.belay.node.runtime.ConfiguredNode;
import io.belay.node.runtime.DriverWait;
import io.belay.node.runtime.LinkDriver;
import io.belay.node.runtime.Namesakes;
import io.belay.node.runtime.NodeDriver;
import io.belay.node.runtime.NodeFailures;
import io.belay.node.runtime.NodeGauges;
import io.belay.node.runtime.NodeHistory;
import io.belay.node.runtime.NodeLink;
import io.belay.node.runtime.NodeWiring;
import io.belay.node.status.ForceTimes;
import io.belay.node.status.MarketRoles;
import io.belay.node.status.NodeErrors;
import io.belay.node.status.NodeMarkFile;
import io.belay.node.status.NodePulse;
import io.belay.replication.MarketDefinition;
import io.belay.transport.AeronStreams;
import org.agrona.CloseHelper;
import org.agrona.SystemUtil;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.SystemEpochClock;
import org.agrona.concurrent.SystemNanoClock;

/**
 * A running node: its directory, journal, driver and agents, opened in this order and closed in the reverse one.
 */
public final class Node implements AutoCloseable
{
    /**
     * Those of this process, by the directories of their nodes. After a force that failed nothing is promised until the
     * process has ended and another one has opened the journal.
     */
    private static final Set<Path> FAILED_JOURNALS = ConcurrentHashMap.newKeySet();

    /** Of the two seconds that a supervisor gives a process for its end. */
    private static final long LEAVE_NS = 1_000_000_000;

    private final NodeConfig config;
    private final PrintStream err;
    private final Consumer<NodeFailure> onFailure;
    private final NodeHistory history;
    private final NodeCoordinator coordinator;
    private final boolean isCoordinatorOwn;
    private final EpochClock epochClock = SystemEpochClock.INSTANCE;
    private final Deque<AutoCloseable> closeables = new ArrayDeque<>();
    private List<MarketRoles> roles = List.of();
    private String aeronDirectory;
    private NodeFailures failures;
    private NodeWiring wiring;
    private boolean isInHistory;
    private boolean hasLeft;
    private boolean hasPrivateDriver;
    private long journalId;

    private Node(
        final NodeConfig config,
        final PrintStream err,
        final Consumer<NodeFailure> onFailure,
        final NodeCoordinator coordinator,
        final boolean isCoordinatorOwn)
    {
        this.config = config;
        this.err = err;
        history = new NodeHistory(config, err);
        this.onFailure = (failure) ->
        {
            history.onFailure(failure.withoutRestart());
            onFailure.accept(failure);
        };
        this.coordinator = coordinator;
        this.isCoordinatorOwn = isCoordinatorOwn;
    }

    /**
     * Starts a node.
     *
     * @param config    of the node.
     * @param err       where what goes wrong is said.
     * @param onFailure told once, on a thread of its own, that the node can no longer do its work and must be closed.
     *                  It takes and answers no append any more.
     * @return the node, taking appends as soon as its markets are live.
     * @throws NodeRefusedException   when the directory, an endpoint, the driver or the coordinator inside cannot be used, or
     *                                the journal has failed in this process.
     * @throws JournalException       when the journal cannot be opened.
     * @throws DriverRefusedException when an embedded driver cannot start.
     */
    public static Node launch(
        final NodeConfig config, final PrintStream err, final Consumer<NodeFailure> onFailure)
    {
        return launch(config, err, onFailure, (waitedNs) -> waitedNs <= config.driverTimeoutNs());
    }

    /**
     * Starts a node that waits for its media driver for as long as the caller wishes, with its journal open. So a node that
     * has lost its driver, and was closed, can begin again.
     *
     * @param config    of the node.
     * @param err       where what goes wrong is said.
     * @param onFailure told once that the node must be closed, as above.
     * @param isToGoOn  asked every few milliseconds while there is no driver, with the nanoseconds waited so far. Whoever
     *                  would go on for ever has said so already: the node itself does not.
     * @return the node, taking appends as soon as its markets are live.
     */
    public static Node launch(
        final NodeConfig config,
        final PrintStream err,
        final Consumer<NodeFailure> onFailure,
        final LongPredicate isToGoOn)
    {
        return launch(new Node(config, err, onFailure, new NodeCoordinator(config, err), true), isToGoOn);
    }

    /**
     * Starts a node beside its coordinator, which goes on when this node is closed: so whoever begins again after the loss of a
     * media driver takes no member from the group.
     *
     * @param config      of the node.
     * @param err         where what goes wrong is said.
     * @param onFailure   told once that the node must be closed, as above.
     * @param isToGoOn    as above.
     * @param coordinator of the same configuration, started with the first node; the caller closes it.
     * @return the node, taking appends as soon as its markets are live.
     */
    public static Node launch(
        final NodeConfig config,
        final PrintStream err,
        final Consumer<NodeFailure> onFailure,
        final LongPredicate isToGoOn,
        final NodeCoordinator coordinator)
    {
        return launch(new Node(config, err, onFailure, coordinator, false), isToGoOn);
    }

    private static Node launch(final Node node, final LongPredicate isToGoOn)
    {
        try
        {
            node.start(isToGoOn);

            return node;
        }
        catch (final RuntimeException ex)
        {
            final boolean isOfTheLoss = null != node.failures && node.failures.isOfTheLoss(ex);
            node.history.onFailure(String.valueOf(ex.getMessage()));
            final boolean isRefused = !node.isInHistory;
            node.close();
            if (isRefused)
            {
                NodeHistory.refuse(node.config.directory(), ex.getMessage());
            }

            throw isOfTheLoss ? new NodeRefusedException(NodeFailure.Kind.DRIVER_LOST, "the media driver in " +
                node.aeronDirectory + " stopped answering while the node was starting; start it, then start the " +
                "node again", ex) : node.explained(ex);
        }
    }

    /** Buffers lie in shared memory, which may be full. */
    private RuntimeException explained(final RuntimeException ex)
    {
        return ex instanceof RegistrationException refusal && ErrorCode.STORAGE_SPACE == refusal.errorCode() ?
            new NodeRefusedException(NodeFailure.Kind.NOT_USABLE, "the media driver in " + aeronDirectory + " has no room " +
                "for this node's buffers: make room there, or set a smaller belay.wal.term.length", ex) : ex;
    }

    /**
     * @return id of the node's journal.
     */
    public long journalId()
    {
        return journalId;
    }

    /**
     * @return directory of the media driver that the node uses.
     */
    public String aeronDirectory()
    {
        return aeronDirectory;
    }

    /**
     * @return whether links to other nodes use a private media driver; see {@code belay.driver.private}.
     */
    public boolean hasPrivateDriver()
    {
        return hasPrivateDriver;
    }

    private void start(final LongPredicate isToGoOn)
    {
        if (FAILED_JOURNALS.contains(place()))
        {
            throw new NodeRefusedException(
                NodeFailure.Kind.JOURNAL_FAILED, NodeFailures.journalFailed(config.directory()), null);
        }

        final RebuildDirectory rebuild = new RebuildDirectory(config.directory());
        if (rebuild.isUnfinished()) // An empty journal beside it would begin every market again at txid 1.
        {
            throw new NodeRefusedException(NodeFailure.Kind.NOT_USABLE, rebuild + " holds an unfinished rebuild: run 'belay " +
                "rebuild' again to finish it, or delete " + rebuild.work() + " to start empty", null);
        }

        config.scheduling().requireUsable();
        makeDirectory();
        final ForceTimes forces = new ForceTimes();
        final ChronicleJournal journal = ChronicleJournal.open(config.journal(), epochClock, forces);
        closeables.push(() -> close(journal));
        closeables.push(this::endHistory); // While the journal keeps the next node out.
        journalId = journal.journalId();
        keepNames();
        roles = MarketRoles.of(config.markets(), journal.markets());

        final NodeDriver driver = opened(NodeDriver.of(config, err));
        aeronDirectory = driver.directory();
        // The lock of the journal is held here, so the node that ran in this directory before is dead.
        final long predecessor = NodeMarkFile.instanceIn(config.directory());
        final long lastActivityMs = NodeHistory.lastActivityMs(config.directory());
        final long instance = new SecureRandom().nextLong();
        final NodeMarkFile mark = opened(NodeMarkFile.create(
            config.directory(), config.self().id(), config.self().name(), instance, aeronDirectory, epochClock.time()));
        closeables.push(mark::leave);
        final NodeErrors errors = new NodeErrors(mark.errors(), epochClock, err);
        warn(journal);
        closeables.push(() -> coordinator.reportTo(null));
        coordinator.start(errors);

        failures = new NodeFailures(config, aeronDirectory, errors, onFailure);
        final boolean isSaid = config.driverEmbedded() || isToGoOn.test(Long.MAX_VALUE);
        final DriverWait wait = isSaid ? null : opened(DriverWait.begin(aeronDirectory, err));
        final AeronStreams streams = opened(driver.connect(failures::onAeronError, failures, isToGoOn));
        failures.watch(streams);
        final NodeCounters counters =
            new NodeCounters(streams.aeron(), config.self().id(), config.self().name(), instance);
        final NodeGauges gauges = opened(new NodeGauges(counters)); // The first that the driver has to answer.
        CloseHelper.close(wait);
        new Namesakes(streams.aeron(), config.self(), instance, err, () -> mark.touch(epochClock.time()))
            .settle(predecessor, gauges.registrationId());
        final LinkDriver links = opened(LinkDriver.open(config, driver, streams, failures, err));
        hasPrivateDriver = links.isPrivate();
        final NodeLink link = new NodeLink(config, aeronDirectory, links.counters(streams), errors);
        link.warn(err);

        final NodePulse pulse = new NodePulse(SystemNanoClock.INSTANCE, epochClock, mark);
        failures.watch(pulse);
        final NodeWiring agents =
            opened(new NodeWiring(config, roles, instance, streams, links, journal, forces, errors, failures));
        history.onStart(lastActivityMs);
        isInHistory = true;
        agents.run(gauges, pulse, link, mark, history);
        wiring = agents;
        config.scheduling().compiler().applySetting(err::println);
    }

    private void endHistory()
    {
        if (isInHistory)
        {
            history.onStop();
        }
    }

    /** The same by whichever link it was named, once the directory is there. */
    private Path place()
    {
        try
        {
            return config.directory().toRealPath();
        }
        catch (final IOException ex)
        {
            return config.directory().toAbsolutePath().normalize();
        }
    }

    /** Nobody has heard of a failure at the last sync, nor of one after the loss of the driver: only the first is told. */
    private void close(final ChronicleJournal journal)
    {
        try
        {
            journal.close();
            if (null == journal.failure())
            {
                return;
            }
        }
        catch (final RuntimeException ex)
        {
            err.println("belay: " + ex.getMessage());
        }

        FAILED_JOURNALS.add(place());
    }

    private <T extends AutoCloseable> T opened(final T part)
    {
        closeables.push(part);

        return part;
    }

    private void makeDirectory()
    {
        if (ReaderDirectory.isReaders(config.directory()))
        {
            throw new NodeRefusedException(NodeFailure.Kind.NOT_USABLE, "belay.dir=" + config.directory() + " is the copy of a " +
                "reader ('belay read --journal'), which would lose it: name another directory", null);
        }

        try
        {
            Files.createDirectories(config.directory());
        }
        catch (final IOException ex)
        {
            final String why = Files.exists(config.directory()) ? "it is not a directory" : "it cannot be made: " + ex;
            throw new NodeRefusedException(NodeFailure.Kind.NOT_USABLE,
                "belay.dir=" + config.directory() + " cannot be used: " + why, ex);
        }
    }

    /** For those who read the journal: it holds ids only. */
    private void keepNames()
    {
        try
        {
            KeptNames.keep(config.directory(), config.markets().stream().map(MarketDefinition::name).toList());
        }
        catch (final IOException ex)
        {
            err.println("belay: WARNING the names of new markets cannot be kept in " + config.directory() +
                ", and 'belay dump' will show ids in their place: " + ex.getMessage());
        }
    }

    /** What an operator must not overlook. */
    private void warn(final ChronicleJournal journal)
    {
        if (WriteMode.DIRECT == config.writeMode() && 0 == journal.directBytes())
        {
            err.println("belay: WARNING the file system of " + config.directory() + " cannot be written past its page cache " +
                "in blocks of 64 KiB or less: the journal is written through that, as safely, with longer tails");
        }

        for (final MarketRoles role : roles)
        {
            if (1 == role.effective().w())
            {
                err.println("belay: WARNING " + ConfiguredNode.oneDiskInWords(role.effective()));
            }

            if (role.differs())
            {
                err.println("belay: WARNING market " + role.effective().name() + ": the configuration says " +
                    inWords(role.configured()) + "; the journal says " + inWords(role.effective()) +
                    ", and the journal wins");
            }
        }
    }

    private String inWords(final MarketDefinition market)
    {
        return "owner " + nodeName(market.ownerNodeId()) +
            (0 == market.standbyNodeId() ? "" : ", standby " + nodeName(market.standbyNodeId())) + ", W=" + market.w();
    }

    private String nodeName(final int nodeId)
    {
        return config.nodes().values().stream()
            .filter((node) -> node.id() == nodeId)
            .map(NodeConfig.NodeAddress::name)
            .findFirst()
            .orElse("with id " + nodeId);
    }

    /**
     * Has the other nodes go on without this one, as far as their markets may be alone: so a planned stop is a pause of
     * milliseconds. Returns after a second at the latest. Closing the node does that first; whoever closes its coordinator by
     * itself calls this before.
     */
    public void leave()
    {
        leave(LEAVE_NS);
    }

    void leave(final long timeoutNs)
    {
        if (null != wiring && !hasLeft)
        {
            hasLeft = true;
            wiring.leave(timeoutNs);
        }
    }

    @Override
    public void close()
    {
        leave();
        end();
    }

    /** Without a word to others, as a process that is killed; but nothing of it is left in this one. */
    void end()
    {
        if (isCoordinatorOwn)
        {
            coordinator.close(); // First: when it leads, the others elect another leader while this node still works.
        }

        while (!closeables.isEmpty())
        {
            CloseHelper.quietClose(closeables.pop());
        }

        wiring = null; // Whoever keeps a closed node keeps no memory of it.
    }

    @Override
    public String toString()
    {
        return "node " + config.self().name() + " pid " + SystemUtil.getPid() + " " + config.directory();
    }
}
