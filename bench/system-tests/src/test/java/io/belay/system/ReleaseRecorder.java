package io.belay.system;

import static io.belay.fixture.Cluster.ALPHA;
import static io.belay.fixture.Cluster.BETA;
import static io.belay.system.Release.BTC;
import static io.belay.system.Release.ETH;
import static io.belay.system.Release.SOLO;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;
import javax.tools.ToolProvider;

import io.belay.client.BelayClient;
import io.belay.client.Outcome;
import io.belay.driver.SecretFile;
import io.belay.fixture.Cluster;
import io.belay.node.RunningNode;
import io.belay.transport.Await;
import org.agrona.IoUtil;
import org.agrona.concurrent.UnsafeBuffer;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassWriter;
import org.tukaani.xz.LZMA2Options;
import org.tukaani.xz.XZOutputStream;

/**
 * Records what a version stores, how programs use it, and its classes, so that later ones can be held to it. It upgrades the
 * nodes that the release before has left. To be run once with the classes of the commit that stands for a version, in folders,
 * from the folder of this module. The release's folder has the programs' sources already; the arguments are the same classes in
 * jars.
 */
public final class ReleaseRecorder
{
    private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(30);
    private static final Release BEFORE = Release.SECOND;
    private static final Release RECORDED = Release.THIRD;

    private final Path work;
    private final List<String> appends = new ArrayList<>();
    private final List<String> snapshots = new ArrayList<>();

    private ReleaseRecorder(final Path work)
    {
        this.work = work;
    }

    /**
     * @param args the jars.
     * @throws Exception when anything fails: then the record is worth nothing.
     */
    public static void main(final String[] args) throws Exception
    {
        final ReleaseRecorder recorder = new ReleaseRecorder(Files.createTempDirectory("belay-record"));
        recorder.recordPrograms(List.of(args));
        recorder.recordNodes();
        recorder.recordServices();
        Files.write(RECORDED.file("surface.txt"), PublicSurface.lines(PublicSurface.types()));
        IoUtil.delete(recorder.work.toFile(), false);
    }

    private void recordPrograms(final List<String> jars) throws Exception
    {
        final Path classes = Files.createDirectories(work.resolve("classes"));
        final List<String> compile = new ArrayList<>(List.of("-proc:none", "--release", "17", "-d", classes.toString(),
            "-cp", String.join(":", jars) + ":" + ReleasePrograms.libraries()));
        try (Stream<Path> files = Files.list(RECORDED.file("program")))
        {
            files.map(Path::toString).filter((file) -> file.endsWith(".java")).forEach(compile::add);
        }

        if (0 != ToolProvider.getSystemJavaCompiler().run(null, null, null, compile.toArray(String[]::new)))
        {
            throw new IllegalStateException("the programs do not compile");
        }

        for (final String jar : jars)
        {
            unzip(Path.of(jar), classes);
        }

        pack("classes.jar.xz", classes);
        final Path jar = RECORDED.classes(work);
        for (final var program : ReleasePrograms.run(
            RECORDED, jar + ":" + ReleasePrograms.libraries(), work.resolve("programs")).entrySet())
        {
            Files.writeString(RECORDED.file("program").resolve(program.getKey() + ".txt"), program.getValue());
        }
    }

    private static void unzip(final Path jar, final Path folder) throws IOException
    {
        try (var files = new ZipFile(jar.toFile()))
        {
            for (final ZipEntry entry : files.stream().filter((file) -> !file.isDirectory()).toList())
            {
                final Path file = folder.resolve(entry.getName());
                Files.createDirectories(file.getParent());
                Files.write(file, files.getInputStream(entry).readAllBytes());
            }
        }
    }

    private void recordNodes() throws IOException, URISyntaxException
    {
        final Path nodes = Files.createDirectories(work.resolve("nodes"));
        BEFORE.unpackNodes(nodes);
        appends.addAll(BEFORE.lines("appends.txt"));
        try (Cluster cluster = RECORDED.cluster(nodes))
        {
            final RunningNode alpha = RECORDED.start(cluster, ALPHA);
            final RunningNode beta = RECORDED.start(cluster, BETA);
            alpha.awaitOwner(BTC, 2);
            alpha.awaitOwner(ETH, 2);
            alpha.awaitLive(SOLO);
            append(cluster, ALPHA, BTC, 3);
            append(cluster, ALPHA, ETH, 3);
            append(cluster, ALPHA, SOLO, 3);
            appendLarge(cluster);
            Files.write(RECORDED.file("readers.txt"), List.of(
                Release.COPY + " " + read(cluster, "--journal", nodes.resolve(Release.COPY).toString()),
                Release.PLACES + " " + read(cluster, "--resume", nodes.resolve(Release.PLACES).toString())));
            final String config = cluster.file(ALPHA).toString();
            Await.until("both have told the group", () -> 4 == CommandRun.of("cluster", "files", "--config", config)
                .out().lines().filter((line) -> line.contains("alpha, beta")).count(),
                () -> CommandRun.of("cluster", "files", "--config", config));

            beta.close();
            alpha.awaitOwner(BTC, 1);
            alpha.awaitOwner(ETH, 1);
            append(cluster, ALPHA, BTC, 2);
            append(cluster, ALPHA, ETH, 2);
            alpha.close();
        }

        Files.write(RECORDED.file("appends.txt"), appends);
        Files.write(RECORDED.file("snapshots.txt"), snapshots);
        Files.write(RECORDED.file("frames-alpha.txt"), Release.frames(nodes.resolve(ALPHA)));
        Files.write(RECORDED.file("frames-beta.txt"), Release.frames(nodes.resolve(BETA)));
        pack("nodes.zip.xz", nodes);
    }

    private void recordServices() throws IOException
    {
        ReleaseServices.record(RECORDED, work.resolve("services"));
        pack(ReleaseServices.ARCHIVE, work.resolve("services"));

        final String secret = SecretFile.newSecret();
        final Path file = Files.writeString(Files.createTempFile(work, "secret", ""), secret);
        final CommandRun check = CommandRun.of("link", "check", file.toString());
        require(0 == check.code(), check);
        Files.write(RECORDED.file("link.txt"), List.of(secret, check.out().strip().replaceFirst(".* ", "")));
    }

    /** So that the journals have files of this version, too. */
    private void appendLarge(final Cluster cluster)
    {
        final byte[] bytes = new byte[Release.LARGE_BYTES];
        Arrays.fill(bytes, (byte)'y');
        try (BelayClient client = BelayClient.connect(cluster.context(ALPHA)))
        {
            for (int i = 0; i < 6; i++)
            {
                final Outcome outcome = client.market(BTC).appendAndAwait(new UnsafeBuffer(bytes), 0, bytes.length);
                require(outcome.isDurable(), outcome);
                if (3 == i)
                {
                    snapshot(client, BTC, outcome.txid(), ALPHA, BETA);
                    snapshot(client, ETH, appends.stream().filter((line) -> line.startsWith(ETH)).count(), ALPHA, BETA);
                }
            }
        }
    }

    private void snapshot(final BelayClient client, final String market, final long txid, final String... nodes)
    {
        final byte[] state = Release.state(market, txid);
        final var outcome = client.snapshot(market, txid, new UnsafeBuffer(state), 0, state.length, TIMEOUT_NS);
        require(outcome.isStored(), outcome);
        Stream.of(nodes).forEach((node) -> snapshots.add(node + " " + market + " " + txid));
    }

    /** Remembers what each was numbered, for those who send it again. */
    private void append(final Cluster cluster, final String node, final String market, final int count)
    {
        try (BelayClient client = BelayClient.connect(cluster.context(node).clientId(Release.CLIENT_ID)))
        {
            for (int i = 0; i < count; i++)
            {
                final String order = "order-" + appends.size();
                final byte[] bytes = order.getBytes(StandardCharsets.UTF_8);
                final Outcome outcome = client.market(market).appendAndAwait(new UnsafeBuffer(bytes), 0, bytes.length);
                require(outcome.isDurable(), outcome);
                appends.add(String.join(" ", market, "" + outcome.clientSequence(), "" + outcome.txid(), order));
            }
        }
    }

    /** Some of what there is; the txid of the last one. */
    private static String read(final Cluster cluster, final String option, final String path)
    {
        final CommandRun read = CommandRun.of("read", "--aeron-dir", cluster.aeronDirectory(), "--node", BETA, "--market", BTC,
            "--all", "--payload", "none", "--limit", "10", option, path);
        require(0 == read.code(), read);

        return read.out().replaceAll("(?s).* txid=(\\d+).*", "$1");
    }

    private static void require(final boolean isSo, final Object what)
    {
        if (!isSo)
        {
            throw new IllegalStateException(what.toString());
        }
    }

    /** Compressed as a whole, since most of it looks alike. */
    private static void pack(final String name, final Path root) throws IOException
    {
        final LZMA2Options xz = new LZMA2Options();
        try (ZipOutputStream zip = new ZipOutputStream(new XZOutputStream(Files.newOutputStream(RECORDED.file(name)), xz));
            Stream<Path> found = Files.walk(root))
        {
            zip.setLevel(Deflater.NO_COMPRESSION);
            found.filter((path) -> !path.equals(root)).sorted().forEach((path) -> add(zip, root, path));
        }
    }

    private static void add(final ZipOutputStream zip, final Path root, final Path path)
    {
        final boolean isFolder = Files.isDirectory(path);
        try
        {
            zip.putNextEntry(new ZipEntry(root.relativize(path) + (isFolder ? "/" : "")));
            if (path.toString().endsWith(".class"))
            {
                zip.write(withoutLines(Files.readAllBytes(path)));
            }
            else if (!isFolder)
            {
                Files.copy(path, zip);
            }
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    /** What debuggers ask for is a quarter. */
    private static byte[] withoutLines(final byte[] type)
    {
        final ClassWriter writer = new ClassWriter(0);
        new ClassReader(type).accept(writer, ClassReader.SKIP_DEBUG);

        return writer.toByteArray();
    }
}
