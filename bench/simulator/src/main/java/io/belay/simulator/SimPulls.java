package io.belay.simulator;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;

import io.belay.files.peer.FileServer;
import io.belay.files.peer.Peer;
import io.belay.files.pull.Announcement;
import io.belay.files.pull.DirectoryFileStore;
import io.belay.files.pull.DownloadConfig;
import io.belay.files.pull.FileDownloader;
import io.belay.files.pull.Manifest;
import io.belay.files.store.RateLimiter;
import io.belay.journal.Sha256;
import io.belay.support.internal.log.Loggers;
import io.belay.transport.OutboundStream;
import io.belay.transport.ServerConnection;

/**
 * Simulates file distribution: three machines run the production puller, file server and local file store, and files are added,
 * replaced and removed at any of them. Invariants: a directory contains only published versions, and once all faults are healed
 * it contains exactly the newest ones.
 */
final class SimPulls implements AutoCloseable
{
    private static final List<String> NAMES = List.of("a", "b", "c", "rates/eur", "rates/usd", "x/y/z");
    private static final int MACHINE_COUNT = 3;
    private static final int LENGTH_MAX = 5_000;
    private static final long HEAL_NS = TimeUnit.MINUTES.toNanos(15);
    /** This mix has no nodes and therefore no partitions; lanes are paused instead. */
    private static final int NO_NODE = 0;

    private final SimWorld world;
    private final SimRandom random;
    private final SimTempDirectory directories = new SimTempDirectory();
    private final Path source = directories.next().resolve("added");
    private final List<Machine> machines = new ArrayList<>();
    private final List<Announcement> log = new ArrayList<>();
    private final Manifest announced = new Manifest();
    private final Map<String, Set<ByteBuffer>> versions = new HashMap<>();

    SimPulls(final SimWorld world)
    {
        this.world = world;
        random = world.random();
        for (int id = 1; id <= MACHINE_COUNT; id++)
        {
            machines.add(new Machine(id));
        }

        machines.forEach(Machine::start);
    }

    void work()
    {
        world.advance(random.nextLong(random.oneIn(10) ? 4_000_000_000L : 50_000_000L));
        random.any(machines).step();
    }

    void announce()
    {
        final Machine at = random.any(machines);
        final String name = random.any(NAMES);
        world.advance(1_000_000); // The timestamps of frames always increase.
        final Announcement made = random.oneIn(5) ? Announcement.removal(name, at.name()) : stage(at, name);
        final Announcement next =
            new Announcement(name, made.length(), made.sha256(), made.origin(), made.isRemoved(), world.wallMs());
        world.trace(() -> at + (next.isRemoved() ? " removes " : " adds " + next.length() + " bytes as ") + name);
        log.add(next);
        announced.apply(next);
    }

    private Announcement stage(final Machine at, final String name)
    {
        final byte[] bytes = new byte[random.oneIn(8) ? 0 : random.nextInt(LENGTH_MAX)];
        new Random(random.nextLong()).nextBytes(bytes);
        versions.computeIfAbsent(name, (key) -> new HashSet<>()).add(ByteBuffer.wrap(bytes));
        try
        {
            return at.shelf.stage(Files.write(source, bytes), name, at.name());
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    void killOrStart()
    {
        final Machine machine = random.any(machines);
        if (null == machine.fileDownloader)
        {
            machine.start();
        }
        else
        {
            world.inject(Fault.PROCESS_DEATH, () -> machine + " dies");
            machine.end();
        }
    }

    private List<SimReceiver.Lane> lanes()
    {
        return machines.stream().flatMap((machine) -> machine.receivers.values().stream())
            .flatMap((receiver) -> receiver.lanes().stream()).toList();
    }

    /** Disturbs a lane, of requests or of responses. */
    void disturb()
    {
        new SimNetworkFaults(world).disturbFiles(
            random.any(lanes().stream().filter((lane) -> lane.isPaused || !lane.messages.isEmpty()).toList()));
    }

    void heal()
    {
        lanes().forEach((lane) -> lane.isPaused = false);
        machines.stream().filter((machine) -> null == machine.fileDownloader).forEach(Machine::start);
        final long endNs = world.nowNs() + HEAL_NS;
        while (world.nowNs() < endNs && !machines.stream().allMatch(Machine::isComplete))
        {
            world.advance(SimNode.HEARTBEAT_NS);
            machines.forEach(Machine::step);
        }

        machines.forEach(Machine::checkComplete);
    }

    @Override
    public void close()
    {
        machines.forEach(Machine::end);
        directories.close();
    }

    /** One machine: a files process, and its directory, which survives the process. */
    private final class Machine
    {
        private final int id;
        private final Path directory = directories.next();
        private final DirectoryFileStore shelf = new DirectoryFileStore(directory, RateLimiter.NONE);
        private final Map<SimChannel, SimReceiver> receivers = new LinkedHashMap<>();
        private FileDownloader fileDownloader;
        private FileServer server;
        private int readCount;

        Machine(final int id)
        {
            this.id = id;
        }

        void start()
        {
            world.trace(() -> this + " starts");
            final List<Peer> peers = machines.stream().filter((other) -> other != this).map((other) ->
                new Peer(other.name(),
                    new ServerConnection(send(other.endpoint(0)), listen(endpoint(other.id)), endpoint(other.id)))).toList();
            server = new FileServer(listen(endpoint(0)), this::send, shelf::open, RateLimiter.NONE, Loggers.to(this::onTrouble));
            fileDownloader = new FileDownloader(new Manifest(), shelf, name(),
                new FileDownloader.Sources(DownloadConfig.DEFAULT, () -> peers, null),
                random::nextLong, Loggers.to(this::onTrouble));
            log.forEach(fileDownloader::onAnnouncement);
            readCount = log.size();
            fileDownloader.startScan();
        }

        /** Returns the name of a simulated channel: for responses from machine {@code fromId}, or for requests if that is 0. */
        private String endpoint(final int fromId)
        {
            return "127.0.0." + id + ":" + (9_000 + fromId);
        }

        private OutboundStream send(final String endpoint)
        {
            return world.network().filesTo(endpoint).open(NO_NODE, (message) -> { });
        }

        private SimReceiver listen(final String endpoint)
        {
            return receivers.computeIfAbsent(
                world.network().filesTo(endpoint), (channel) -> channel.listen(NO_NODE, null, SimReceiver.ALL_SOURCES));
        }

        private void onTrouble(final String text)
        {
            world.trace(() -> this + ": " + text);
        }

        void step()
        {
            if (null != fileDownloader)
            {
                if (readCount < log.size())
                {
                    fileDownloader.onAnnouncement(log.get(readCount++));
                }

                server.serve(world.nowNs());
                if (fileDownloader.doWork(world.nowNs()) > 0)
                {
                    NAMES.forEach(this::checkShown);
                }
            }
        }

        private ByteBuffer shown(final String name)
        {
            try
            {
                final Path path = directory.resolve(name);

                return path.toFile().exists() ? ByteBuffer.wrap(Files.readAllBytes(path)) : null;
            }
            catch (final IOException ex)
            {
                throw new UncheckedIOException(ex);
            }
        }

        private void checkShown(final String name)
        {
            final ByteBuffer shown = shown(name);
            Property.SHOWN.check(null == shown || versions.getOrDefault(name, Set.of()).contains(shown),
                () -> this + " has " + shown.capacity() + " bytes as '" + name + "' that were never published");
        }

        boolean isComplete()
        {
            return readCount == log.size() && fileDownloader.isComplete();
        }

        void checkComplete()
        {
            for (final String name : NAMES)
            {
                final ByteBuffer shown = shown(name);
                final Announcement file = announced.get(name);
                Property.PULLED.checkEqual(null == file ? null : file.sha256(), null == shown ? null : Sha256.digest(shown),
                    () -> "'" + name + "' at " + this);
            }

            Property.PULLED.check(isComplete(), () -> this + " has all files but does not report completion");
        }

        void end()
        {
            if (null != fileDownloader)
            {
                fileDownloader.close();
                server.shutdown();
                receivers.forEach(SimChannel::removeReceiver);
                receivers.clear();
                fileDownloader = null;
            }
        }

        /** Returns the name that identifies the machine in messages. Changing it changes the hash of a run. */
        String name()
        {
            return "m" + id;
        }

        @Override
        public String toString()
        {
            return name();
        }
    }
}
