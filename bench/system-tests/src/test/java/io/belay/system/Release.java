package io.belay.system;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.belay.fixture.Child;
import io.belay.fixture.ChildMain;
import io.belay.fixture.Cluster;
import io.belay.fixture.JournalContent;
import io.belay.fixture.JournalContent.Item;
import io.belay.journal.CycleFile;
import io.belay.journal.JournalFiles;
import io.belay.journal.Sha256;
import io.belay.node.CoordinatorConfig;
import io.belay.node.RunningNode;
import io.belay.wire.Entry;

/**
 * The record of a released version, in the directory of the test resources that is named after its commit.
 * {@link ReleaseRecorder} writes it. All secrets and passwords in it were made for these tests.
 * <pre>
 *   nodes.zip.xz    the directories of two nodes, with snapshots and several epochs, after retention has deleted files
 *   frames-*.txt    the live frames of each node: market, position, txid, length, digest of the entry
 *   snapshots.txt   the newest snapshots: node, market, txid
 *   appends.txt     the appends of the client {@link #CLIENT_ID}: market, client sequence, txid, payload
 *   classes.jar.xz  the released classes and the compiled programs
 *   surface.txt     {@link PublicSurface}
 *   commands.txt    {@link CommandContract} of each step of {@link CommandScenario}
 *   program/        the source and the output of each program
 * From the second release:
 *   readers.txt     {@link #DROP_COPY} and {@link #POSITIONS}, with the last txid of BTC that each reader has printed
 * From the third:
 *   services.zip.xz {@link ReleaseServices}; frames-cold.txt lists the frames in its cold tier
 *   store.txt       the history of its key-value store: a timestamp, and the content at that time
 *   link.txt        a link secret and its id
 * From the fourth:
 *   shards.zip.xz   {@link ReleaseShards}; shards.txt lists its keys
 *   ledger.zip.xz   {@link ReleaseLedger}; ledger.txt lists its replies
 *   roles.txt       a secret file with the roles node, append and read; role-ids.txt has their ids
 *   redis-users.txt a password file of the Redis gateway
 *   packages.txt    the Java packages of each jar
 * </pre>
 */
enum Release
{
    /** 0.1.0. Only the classes that a client needs are recorded. */
    FIRST("05fb119", Cluster.BETA),
    /** 0.2.0. The nodes of the first release, upgraded. They run two of three coordinators, which let alpha run at W=1. */
    SECOND("77afd287", Cluster.ALPHA),
    /** Also 0.2.0. The nodes of the second release, upgraded; alpha owns the markets at W=1. */
    THIRD("4599dc31", Cluster.ALPHA),
    /** 0.3.0. The nodes of the third release, upgraded, with stored batches; alpha owns the markets at W=1. */
    FOURTH("f33dd25b", Cluster.ALPHA);

    static final String BTC = "BTC-USD";
    static final String ETH = "ETH-USD";
    static final String SOLO = "SOLO";
    static final String IDLE = "IDLE";
    static final long CLIENT_ID = 4711;
    /** A few frames of this length fill a journal file. */
    static final int LARGE_BYTES = 1_000_000;
    /** The directory of a reader's own journal. */
    static final String DROP_COPY = "copy";
    /** The file of a reader's positions. */
    static final String POSITIONS = "places";
    /** The coordinator that runs in neither node. */
    private static final String STANDALONE_COORDINATOR = "c3";
    private static final Path LMDB = Path.of("target", "released-lmdb").toAbsolutePath();

    private final String commit;
    private final String owner;

    Release(final String commit, final String owner)
    {
        this.commit = commit;
        this.owner = owner;
    }

    static Release newest()
    {
        return values()[values().length - 1];
    }

    boolean isAtLeast(final Release other)
    {
        return compareTo(other) >= 0;
    }

    Path file(final String name)
    {
        return Path.of("src", "test", "resources", "released", commit).resolve(name).toAbsolutePath();
    }

    List<String> lines(final String name) throws IOException
    {
        return Files.readAllLines(file(name));
    }

    /** Returns the last owner of the replicated markets. */
    String owner()
    {
        return owner;
    }

    /** Configures the recorded nodes, and starts their media driver and the standalone coordinator. */
    Cluster cluster(final Path directory)
    {
        final Cluster cluster = Cluster.withDriver(directory)
            .with("belay.markets", String.join(",", BTC, ETH, SOLO, IDLE))
            .with("belay.market." + ETH + ".owner", Cluster.BETA)
            .with("belay.market." + ETH + ".standby", Cluster.ALPHA)
            .with("belay.market." + SOLO + ".w", "1")
            .with("belay.market." + SOLO + ".standby", "")
            .with("belay.journal.retention.bytes", "8m");
        if (FIRST == this)
        {
            return cluster;
        }

        cluster.withCoordinators(3)
            .with("belay.market." + SOLO + ".standby.lost", "STOP")
            .with("belay.market.standby.lost", "ARBITER")
            .with("belay.market.degrade.after", "300ms")
            .with("belay.journal.retention.bytes", isAtLeast(FOURTH) ? "64m" : "32m");
        cluster.coordinators().start(STANDALONE_COORDINATOR);

        return cluster;
    }

    /** Starts a node with its embedded coordinator. */
    RunningNode start(final Cluster cluster, final String node)
    {
        if (FIRST != this)
        {
            cluster.with(CoordinatorConfig.MEMBER, Cluster.ALPHA.equals(node) ? "c1" : "c2");
        }

        return cluster.start(node);
    }

    /** Returns the content of the snapshot at a txid. */
    static byte[] state(final String market, final long txid)
    {
        return (market + " after " + txid).getBytes(StandardCharsets.UTF_8);
    }

    /** Returns a line for each frame of a node's journal, market by market. */
    static List<String> frames(final Path nodeDirectory)
    {
        final JournalContent content = JournalContent.of(nodeDirectory);

        return Stream.of(BTC, ETH, SOLO, IDLE)
            .flatMap((market) -> content.frames(market).stream().map((frame) -> market + " " + line(frame)))
            .toList();
    }

    private static String line(final Item frame)
    {
        return frame.position() + " " + frame.txid() + " " + (frame.message().remaining() - Entry.FRAME_BYTES_OFFSET) + " " +
            Sha256.digest(frame.message().duplicate()).hex();
    }

    /** Returns whether the newest file of a node's journal has the format for stored batches. */
    static boolean hasBatchFile(final Path nodeDirectory)
    {
        return assertDoesNotThrow(() ->
        {
            final List<Path> paths = JournalFiles.open(nodeDirectory.resolve("journal")).paths();
            try (CycleFile file = CycleFile.open(paths.get(paths.size() - 1)))
            {
                return CycleFile.BATCH_FORMAT_VERSION == file.formatVersion();
            }
        });
    }

    /** Writes a new file that only its owner can read, as Belay requires for secrets and passwords. */
    static Path privateFile(final Path directory, final List<String> lines) throws IOException
    {
        return Files.write(Files.createTempFile(directory, "secret", ""), lines);
    }

    /** Returns the jar with the released classes and the compiled programs. */
    Path jar()
    {
        return ReleaseArchive.jar(file("classes.jar.xz"));
    }

    /**
     * Returns the class path for the release's commands and programs. LMDB has the version that the releases include, which must
     * open the files of the current one after a downgrade. The other third-party libraries have their current versions.
     */
    String classPath()
    {
        final Stream<String> launchers = Stream.of(ReleaseProgramsMain.class, ChildMain.class, CommandRun.class)
            .map((type) -> Path.of(URI.create(type.getProtectionDomain().getCodeSource().getLocation().toString())).toString());

        final Stream<String> jars =
            Stream.of(jar(), LMDB.resolve("lmdbjava.jar"), LMDB.resolve("native.jar")).map(Path::toString);

        return Stream.concat(Stream.concat(jars, Stream.of(thirdPartyLibraries())), launchers).distinct()
            .collect(Collectors.joining(File.pathSeparator));
    }

    static String thirdPartyLibraries()
    {
        return Arrays.stream(Child.classPath().split(File.pathSeparator, -1))
            .filter((path) -> path.endsWith(".jar") && !Path.of(path).getFileName().toString().startsWith("belay"))
            .collect(Collectors.joining(File.pathSeparator));
    }

    /** Copies the files of the nodes, coordinators and readers into a directory. */
    void unpackNodes(final Path directory) throws IOException
    {
        unpack("nodes.zip.xz", directory);
    }

    void unpack(final String archive, final Path directory) throws IOException
    {
        ReleaseArchive.unpack(file(archive), directory);
    }
}
