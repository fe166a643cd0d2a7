package io.belay.bench.build;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class ImportRulesTest
{
    @TempDir
    private Path house;

    @Test
    void shouldRefuseChronicleOutsideTheJournal() throws IOException
    {
        write("journal", "journal", "Fine", "import net.openhft.chronicle.queue.ChronicleQueue;");
        write("engine/node", "node", "Sly", "private final net.openhft.chronicle.bytes.Bytes<?> bytes = null;");

        assertBreach("engine/node", "net.openhft.chronicle.bytes");
    }

    @Test
    void shouldRefuseAeronOutsideItsRooms() throws IOException
    {
        write("media-driver", "driver", "Fine", "import io.aeron.driver.MediaDriver;");
        write("media-driver/transport", "transport", "Fine", "import static io.aeron.Publication.CLOSED;");
        write("bench", "bench", "Sly", "import io.aeron.Aeron;");

        assertBreach("bench", "io.aeron");
    }

    @Test
    void shouldRefusePicocliInALibrary() throws IOException
    {
        write("engine/cli", "cli", "Fine", "import picocli.CommandLine;");
        write("engine/node", "node", "Sly", "import picocli.CommandLine;");

        assertBreach("engine/node", "picocli");
    }

    @Test
    void shouldRefuseTheGeneratorEverywhere() throws IOException
    {
        write("journal", "journal", "Sly", "import uk.co.real_logic.sbe.ir.Ir;");

        assertBreach("journal", "uk.co.real_logic.sbe.ir");
    }

    @Test
    void shouldRefuseOneFeatureUsingAnother() throws IOException
    {
        write("engine/replication", "replication", "Sly", "import io.belay.fanout.Reader;");

        assertBreach("engine/replication", "may not use fanout");
    }

    @Test
    void shouldRefuseALowerRoomUsingAHigherOne() throws IOException
    {
        write("engine/node", "node", "Fine", "import io.belay.replication.Owner; import io.belay.wire.Entry;");
        write("engine/replication", "replication", "Sly", "import static io.belay.node.Node.NAME;");

        assertBreach("engine/replication", "may not use node");
    }

    @Test
    void shouldRefuseTheJournalInTheClient() throws IOException
    {
        write("engine/client", "client", "Sly", "import io.belay.journal.Journal;");

        assertBreach("engine/client", "may not use journal");
    }

    @Test
    void shouldLetTheStoreBeAClientAndAReader() throws IOException
    {
        write("engine/kv", "kv", "Fine", "import io.belay.client.Market; import io.belay.fanout.Reader;");
        write("engine/kv", "kv", "Sly", "import io.belay.replication.Owner;");

        assertBreach("engine/kv", "may not use replication");
    }

    @Test
    void shouldLetFilesUseTheTransferThatKnowsNoJournal() throws IOException
    {
        write("engine/files", "files", "Fine", "import io.belay.transfer.FileSender;");
        write("journal/transfer", "transfer", "Sly", "import io.belay.journal.Journal;");

        assertBreach("journal/transfer", "may not use journal");
    }

    /** Which entries live has one rule, and fanout has it. */
    @Test
    void shouldLetFilesReadCommittedEntries() throws IOException
    {
        write("engine/files", "files", "Fine", "import io.belay.fanout.CommittedFrames;");
        write("engine/files", "files", "Sly", "import io.belay.replication.Owner;");

        assertBreach("engine/files", "may not use replication");
    }

    @Test
    void shouldRefusePackagesInACircle() throws IOException
    {
        write("journal", "journal.disk", "Block", "");
        write("journal", "journal.cycle", "Fine", "import io.belay.journal.disk.Block;");
        assertEquals(List.of(), ImportRules.violations(house));

        write("journal", "journal.disk", "Sly", "private final io.belay.journal.Word word = null;");
        write("journal", "journal", "Word", "import io.belay.journal.cycle.Fine;");
        assertEquals(3, ImportRules.violations(house).stream().filter((line) -> line.endsWith("a circle")).count());
    }

    @Test
    void shouldRefuseACircleInARoomThatHadOnePackage() throws IOException
    {
        write("engine/fanout", "fanout", "Reader", "import io.belay.fanout.remote.Sly;");
        write("engine/fanout", "fanout.remote", "Sly", "import io.belay.fanout.Reader;");

        assertEquals(2, ImportRules.violations(house).stream().filter((line) -> line.endsWith("a circle")).count());
    }

    /** A released type that does the work of an inner room stands above its old package, which may not speak of that type. */
    @Test
    void shouldCountAReleasedTypeWhereItsWorkIsDone() throws IOException
    {
        write("journal", "journal", "Word", "");
        write("journal", "journal.chronicle", "Part", "import io.belay.journal.Word;");
        write("journal", "journal", "ChronicleJournal", "import io.belay.journal.chronicle.Part;");
        assertEquals(List.of(), ImportRules.violations(house));

        write("journal", "journal", "Sly", "ChronicleJournal journal;");
        assertEquals(2, ImportRules.violations(house).stream().filter((line) -> line.endsWith("a circle")).count());
    }

    @Test
    void shouldRefuseStrangersInAnInnerRoom() throws IOException
    {
        write("journal", "journal.chronicle", "Fine", "import io.belay.journal.disk.Block;");
        write("engine/node", "node", "Sly", "import io.belay.journal.disk.Block;");

        assertBreach("engine/node", "an inner room of io.belay.journal");
    }

    @Test
    void shouldLetTheToolsReadFilesAndNoMore() throws IOException
    {
        write("journal", "journal.tools.read", "Fine", "import io.belay.journal.cycle.Envelope;");
        write("journal", "journal.tools", "Sly", "import io.belay.journal.chronicle.Retention;");

        assertBreach("journal", "io.belay.journal.chronicle, which is an inner room");
    }

    @Test
    void shouldRefuseAPackageInAnotherRoomsFolder() throws IOException
    {
        write("engine/clock", "journal", "Lost", "");

        assertBreach("engine/clock", "no place in that folder");
    }

    @Test
    void shouldIgnoreWhatIsOnlySaid() throws IOException
    {
        write("bench", "bench", "Talk", "/** Faster than {@link io.aeron.Aeron}. */ String s = \"net.openhft\"; // io.aeron");

        assertEquals(List.of(), ImportRules.violations(house));
    }

    @Test
    void shouldFindNoBreachInThisHouse() throws IOException
    {
        assertTrue(ImportRules.mainSources(Repository.root()).size() > 20, "the sources were not found");
        assertEquals(List.of(), ImportRules.violations(Repository.root()));
    }

    private void assertBreach(final String folder, final String words) throws IOException
    {
        final List<String> violations = ImportRules.violations(house);

        assertEquals(1, violations.size(), violations::toString);
        assertTrue(violations.get(0).startsWith(folder), violations::toString);
        assertTrue(violations.get(0).contains(words), violations::toString);
    }

    private void write(final String folder, final String room, final String type, final String line) throws IOException
    {
        final Path source = house.resolve(folder).resolve("src/main/java/io/belay").resolve(room).resolve(type + ".java");
        Files.createDirectories(source.getParent());
        final boolean isImport = line.startsWith("import");
        Files.writeString(source, "package io.belay." + room + ";\n" + (isImport ? line : "") +
            "\nclass " + type + "\n{\n" + (isImport ? "" : line) + "\n}\n");
    }
}
