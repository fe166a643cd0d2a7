package io.belay.system;

import static io.belay.fixture.Cluster.ALPHA;
import static io.belay.fixture.Cluster.BETA;
import static io.belay.fixture.Commands.belay;
import static io.belay.fixture.Commands.expect;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import javax.tools.ToolProvider;

import io.belay.driver.SecretFile;
import org.agrona.IoUtil;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassWriter;

/**
 * Writes the record of the newest {@link Release}. Run it in the directory of this module, with the product classes of the
 * released commit; see "Release" in contributing.md. A property such as {@code -Dparts=nodes,shards} repeats only those parts.
 */
public final class ReleaseRecorder
{
    private static final Release RELEASE = Release.newest();

    private interface Part
    {
        void record(Path directory) throws Exception;
    }

    private ReleaseRecorder()
    {
    }

    /**
     * @param args the jars of the product and of all libraries.
     * @throws Exception if a part fails, which leaves the record incomplete.
     */
    public static void main(final String[] args) throws Exception
    {
        record("classes", (directory) -> recordClasses(List.of(args), directory));
        record("surface", (directory) -> Files.write(RELEASE.file("surface.txt"), PublicSurface.lines(PublicSurface.types())));
        record("secrets", ReleaseRecorder::recordSecrets);
        record("programs", ReleaseRecorder::recordPrograms);
        recordArchive("nodes", (directory) -> new ReleaseNodes().record(RELEASE, directory));
        recordArchive("services", (directory) -> ReleaseServices.record(RELEASE, directory));
        recordArchive("ledger", (directory) -> ReleaseLedger.record(RELEASE, directory));
        recordArchive("shards", (directory) -> ReleaseShards.record(RELEASE, directory));
    }

    private static void record(final String name, final Part part) throws Exception
    {
        if (List.of(System.getProperty("parts", name).split(",", -1)).contains(name))
        {
            final Path work = Files.createTempDirectory("belay-record");
            part.record(Files.createDirectory(work.resolve(name)));
            IoUtil.delete(work.toFile(), false);
            System.out.println("recorded " + name);
        }
    }

    private static void recordArchive(final String name, final Part part) throws Exception
    {
        record(name, (directory) ->
        {
            part.record(directory);
            for (final String node : List.of(ALPHA, BETA))
            {
                Files.deleteIfExists(directory.resolve(node + ".properties")); // Has the ports and paths of this run.
            }

            ReleaseArchive.pack(directory, RELEASE.file(name + ".zip.xz"));
        });
    }

    private static void recordClasses(final List<String> jars, final Path classes) throws IOException
    {
        final Set<String> packages = new TreeSet<>();
        for (final String jar : jars)
        {
            final String artifact = Path.of(jar).getFileName().toString().replaceFirst("(-[\\d.]+)?\\.jar$", "");
            unzip(jar, classes).forEach((name) -> packages.add(artifact + " " + name));
        }

        final List<String> compile = new ArrayList<>(List.of("-proc:none", "--release", "17", "-d", classes.toString(),
            "-cp", classes + File.pathSeparator + Release.thirdPartyLibraries()));
        try (Stream<Path> files = Files.list(RELEASE.file("program")))
        {
            files.map(Path::toString).filter((file) -> file.endsWith(".java")).forEach(compile::add);
        }

        assertEquals(0, ToolProvider.getSystemJavaCompiler().run(null, null, null, compile.toArray(String[]::new)));
        ReleaseArchive.pack(classes, RELEASE.file("classes.jar.xz"));
        Files.write(RELEASE.file("packages.txt"), packages);
    }

    /** Extracts a jar without its manifest, which would name other jars, and returns its packages. */
    private static Set<String> unzip(final String jar, final Path directory) throws IOException
    {
        final Set<String> packages = new TreeSet<>();
        try (ZipFile zip = new ZipFile(jar))
        {
            for (final ZipEntry entry : zip.stream().filter((each) -> !each.getName().matches(".*/(MANIFEST.MF)?")).toList())
            {
                final String name = entry.getName();
                byte[] bytes = zip.getInputStream(entry).readAllBytes();
                if (name.endsWith(".class"))
                {
                    packages.add(name.substring(0, name.lastIndexOf('/')).replace('/', '.'));
                    bytes = withoutDebugInformation(bytes);
                }

                Files.createDirectories(directory.resolve(name).getParent());
                Files.write(directory.resolve(name), bytes, StandardOpenOption.CREATE,
                    name.startsWith("META-INF/services/") ? StandardOpenOption.APPEND : StandardOpenOption.TRUNCATE_EXISTING);
            }
        }

        return packages;
    }

    /** Saves a quarter of the size. */
    private static byte[] withoutDebugInformation(final byte[] type)
    {
        final ClassWriter writer = new ClassWriter(0);
        new ClassReader(type).accept(writer, ClassReader.SKIP_DEBUG);

        return writer.toByteArray();
    }

    private static void recordPrograms(final Path directory) throws IOException
    {
        final Map<String, String> outputs = new TreeMap<>(ReleasePrograms.runClients(RELEASE, RELEASE.classPath(), directory));
        outputs.put("TestKitUser", ReleasePrograms.run(RELEASE.classPath(), "TestKitUser", directory.resolve("kit").toString()));
        for (final Map.Entry<String, String> output : outputs.entrySet())
        {
            Files.writeString(RELEASE.file("program/" + output.getKey() + ".txt"), output.getValue());
        }
    }

    private static void recordSecrets(final Path directory) throws IOException
    {
        final String secret = SecretFile.newSecret();
        Files.write(RELEASE.file("link.txt"), List.of(secret, idOf(secret, directory)));

        final List<String> lines = new ArrayList<>();
        final List<String> ids = new ArrayList<>();
        for (final String role : List.of("node", "append", "read"))
        {
            final String line = expect(0, "", belay("link", "new", "--role", role, "--name", "test-" + role)).out().strip();
            lines.add(line);
            ids.add(idOf(line, directory) + " " + role + " test-" + role);
        }

        Files.write(RELEASE.file("roles.txt"), lines);
        Files.write(RELEASE.file("role-ids.txt"), ids);
    }

    private static String idOf(final String line, final Path directory) throws IOException
    {
        return expect(0, "", belay("link", "check", Release.privateFile(directory, List.of(line)))).out()
            .replaceFirst("(?s).* (\\p{XDigit}{6,})\\b.*", "$1");
    }
}
