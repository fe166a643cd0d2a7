package io.belay.system;

import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

import io.belay.fixture.Cluster;
import io.belay.fixture.JournalContent;
import io.belay.fixture.JournalContent.Item;
import io.belay.journal.Sha256;
import io.belay.node.CoordinatorConfig;
import io.belay.node.RunningNode;
import io.belay.wire.Entry;
import org.tukaani.xz.XZInputStream;

/**
 * What a released version left behind, in a folder of the tests' resources that has the name of its commit.
 * {@link ReleaseRecorder} makes it.
 * <pre>
 *   nodes.zip.xz    the directories of two nodes: snapshots, epochs, several files, the first of them retired
 *   frames-*.txt    the live frames in each: market, position, txid, length, digest of the whole entry
 *   snapshots.txt   the newest snapshots: node, market, txid
 *   readers.txt     since the second: {@link #COPY} and {@link #PLACES}, with the last txid of BTC that each had printed
 *   appends.txt     what a client with {@link #CLIENT_ID} appended: market, its sequence, txid, bytes
 *   classes.jar.xz  that version as its users have it, and the compiled programs
 *   surface.txt     {@link PublicSurface}
 *   commands.txt    {@link CommandContract} of each step of {@link CommandScenario}
 *   program/        sources of the programs, and what each printed
 *   services.zip.xz since the third: {@link ReleaseServices}; frames-cold.txt lists the frames in its cold tier
 *   store.txt       the history of its key-value store: a timestamp, and the content at that time
 *   link.txt        a link secret made for these tests, and its id
 * </pre>
 */
enum Release
{
    /** Of the classes there are those of a trading process. */
    FIRST("05fb119", Cluster.BETA),
    /**
     * The nodes of the first one, upgraded. They run two of three coordinators; alpha goes on alone, as these have decided.
     * Beside them are {@link #COPY} and {@link #PLACES} of readers.
     */
    SECOND("77afd287", Cluster.ALPHA),
    /** The nodes of the second release, upgraded; alpha owns the markets at W=1. Adds {@link ReleaseServices}. */
    THIRD("4599dc31", Cluster.ALPHA);

    static final String BTC = "BTC-USD";
    static final String ETH = "ETH-USD";
    static final String SOLO = "SOLO";
    static final String IDLE = "IDLE";
    static final long CLIENT_ID = 4711;
    /** Frames so large that a few of them fill a file. */
    static final int LARGE_BYTES = 1_000_000;
    /** A reader's journal. */
    static final String COPY = "copy";
    /** A reader's file of how far it had come. */
    static final String PLACES = "places";
    private static final int BLOCK_BYTES = 1 << 16;
    /** The coordinator that runs in neither node. */
    private static final String LONE_COORDINATOR = "c3";

    private final String commit;
    private final String owner;

    Release(final String commit, final String owner)
    {
        this.commit = commit;
        this.owner = owner;
    }

    Path file(final String name)
    {
        return Path.of("src", "test", "resources", "released", commit).resolve(name).toAbsolutePath();
    }

    List<String> lines(final String name) throws IOException
    {
        return Files.readAllLines(file(name));
    }

    /** The node that owned the markets with two disks. */
    String owner()
    {
        return owner;
    }

    /** The nodes as they are configured, not started yet. */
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
            .with("belay.journal.retention.bytes", "32m");
        cluster.coordinators().start(LONE_COORDINATOR);

        return cluster;
    }

    /** With the coordinator that it runs. */
    RunningNode start(final Cluster cluster, final String node)
    {
        if (FIRST != this)
        {
            cluster.with(CoordinatorConfig.MEMBER, Cluster.ALPHA.equals(node) ? "c1" : "c2");
        }

        return cluster.start(node);
    }

    /** What an application knew after a txid. */
    static byte[] state(final String market, final long txid)
    {
        return (market + " after " + txid).getBytes(StandardCharsets.UTF_8);
    }

    /** A line for each frame of a node's journal, market by market. */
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

    /** The classes of that version as a jar in a folder. */
    Path classes(final Path folder) throws IOException
    {
        final Path jar = folder.resolve(commit + ".jar");
        try (InputStream classes = open("classes.jar.xz"))
        {
            Files.copy(classes, jar);
        }

        return jar;
    }

    /** Puts the nodes' directories, and what else it left on disks, into a folder. */
    void unpackNodes(final Path folder) throws IOException
    {
        unpack("nodes.zip.xz", folder);
    }

    void unpack(final String archive, final Path folder) throws IOException
    {
        try (ZipInputStream entries = new ZipInputStream(open(archive)))
        {
            for (ZipEntry entry = entries.getNextEntry(); null != entry; entry = entries.getNextEntry())
            {
                final Path path = folder.resolve(entry.getName());
                if (entry.isDirectory())
                {
                    Files.createDirectories(path);
                }
                else
                {
                    Files.createDirectories(path.getParent());
                    copy(entries, path);
                }
            }
        }
    }

    /** Files that were made long at once are mostly holes. */
    private static void copy(final InputStream bytes, final Path path) throws IOException
    {
        final byte[] nothing = new byte[BLOCK_BYTES];
        try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw"))
        {
            for (byte[] block = bytes.readNBytes(BLOCK_BYTES); block.length > 0; block = bytes.readNBytes(BLOCK_BYTES))
            {
                final long end = file.getFilePointer() + block.length;
                if (!Arrays.equals(block, 0, block.length, nothing, 0, block.length))
                {
                    file.write(block);
                }

                file.setLength(end);
                file.seek(end);
            }
        }
    }

    private InputStream open(final String name) throws IOException
    {
        return new XZInputStream(Files.newInputStream(file(name)));
    }
}
