package io.belay.architecture;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.lang.ArchRule;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import javax.tools.ToolProvider;

/** Compiles small projects with planted violations, to show that the rules of {@link ArchitectureTest} can fail. */
@Tag("slow")
class ArchitectureViolationsTest
{
    private final Map<String, String> bodiesByClass = new TreeMap<>();

    @TempDir
    private Path root;

    @ParameterizedTest(name = "{1} may use {0}, and {2} may not")
    @CsvSource({
        "net.openhft.chronicle.bytes,  journal,            node",
        "io.aeron,                     transport,          bench",
        "io.aeron.driver,              driver,             coordination",
        "org.lmdbjava,                 kv.lmdb,            kv.state",
        "picocli,                      cli,                node",
        "software.amazon.awssdk,       files.s3,           files.cold",
        "io.belay.fanout,              kv,                 replication",
        "io.belay.fanout,              files,              client",
        "io.belay.client,              kv,                 files",
        "io.belay.node,                cli,                replication",
        "io.belay.journal,             fanout,             client",
        "io.belay.journal,             files,              transfer",
        "io.belay.transfer,            files,              fanout",
        "io.belay.replication,         node,               kv",
        "io.belay.replication,         coordination,       files",
        "io.belay.files.s3,            files.s3,           files.store",
        "io.belay.journal.disk,        journal.chronicle,  node",
        "io.belay.journal.cycle,       journal.tools.read, fanout",
        "io.belay.journal.chronicle,   journal,            journal.tools",
        "io.belay.replication.term,    replication.feed,   node",
        "io.belay.replication.replica, replication,        node"})
    void shouldRejectOnlyTheForbiddenDependency(final String used, final String allowed, final String forbidden)
        throws IOException
    {
        depend("io.belay." + allowed + ".Allowed", used + ".Used");
        depend("io.belay." + forbidden + ".Forbidden", used + ".Used");

        assertOnlyForbiddenClassViolates(Architecture.dependencyRules());
    }

    @Test
    void shouldRejectTheSbeGeneratorEverywhere() throws IOException
    {
        depend("io.belay.journal.Forbidden", "uk.co.real_logic.sbe.ir.Ir");

        assertOnlyForbiddenClassViolates(Architecture.dependencyRules());
    }

    @Test
    void shouldIgnoreCommentsAndStrings() throws IOException
    {
        bodiesByClass.put("io.belay.bench.Text", "/** Unlike {@link io.aeron.Aeron}. */ String name = \"net.openhft.Queue\";");

        assertEquals(List.of(), violations(Architecture.dependencyRules()));
    }

    @ParameterizedTest
    @CsvSource({"io.belay.clock", "io.belay.unlisted", "com.example"})
    void shouldRejectPackageInTheDirectoryOfAnotherComponent(final String packageName) throws IOException
    {
        depend("io.belay.journal.Allowed", packageName + ".Forbidden");

        assertOnlyForbiddenClassViolates(Stream.of(Architecture.directoryRule(root)));
    }

    @Test
    void shouldRejectCycleOfTwoPackages() throws IOException
    {
        depend("io.belay.fanout.Reader", "io.belay.fanout.remote.Forbidden", "io.belay.fanout.Reader");

        assertOnlyForbiddenClassViolates(Stream.of(PackageCycles.noNewCycle()));
    }

    @Test
    void shouldRejectCycleOfThreePackagesThroughAKnownException() throws IOException
    {
        depend("io.belay.journal.Entry", "io.belay.journal.cycle.File", "io.belay.journal.disk.Block");
        assertEquals(List.of(), violations(cycleRules()));

        depend("io.belay.journal.disk.Forbidden", "io.belay.journal.Entry");
        assertOnlyForbiddenClassViolates(cycleRules());
    }

    @Test
    void shouldAllowKnownCycleOnlyForTheListedTypes() throws IOException
    {
        depend("io.belay.journal.ChronicleJournal", "io.belay.journal.chronicle.Writer", "io.belay.journal.Entry");
        assertEquals(List.of(), violations(cycleRules()));

        depend("io.belay.journal.Forbidden", "io.belay.journal.ChronicleJournal");
        assertOnlyForbiddenClassViolates(cycleRules());
    }

    @Test
    void shouldRejectNewCycleThroughAListedType() throws IOException
    {
        depend("io.belay.journal.ChronicleJournal", "io.belay.journal.added.Forbidden", "io.belay.journal.Entry");

        assertOnlyForbiddenClassViolates(cycleRules());
    }

    @Test
    void shouldReportExceptionsThatAreNoLongerNeeded() throws IOException
    {
        depend("io.belay.journal.ChronicleJournal", "io.belay.journal.chronicle.Writer", "io.belay.journal.Entry");
        depend("io.belay.journal.JournalFiles", "io.belay.journal.cycle.File");

        final List<String> obsolete = PackageCycles.obsoleteExceptions(compile());

        assertTrue(obsolete.contains("io.belay.journal -> io.belay.journal.cycle"), obsolete::toString);
        assertTrue(obsolete.contains("io.belay.journal.CycleFile"), obsolete::toString);
        assertFalse(obsolete.contains("io.belay.journal -> io.belay.journal.chronicle"), obsolete::toString);
        assertFalse(obsolete.contains("io.belay.journal.ChronicleJournal"), obsolete::toString);
    }

    @Test
    void shouldFindEachKindOfNameLookup() throws IOException
    {
        final String field = "java.util.concurrent.Callable<Object> task = ";
        bodiesByClass.put("p.One", field + "() -> java.net.InetAddress.getByName(\"host\");");
        bodiesByClass.put("p.All", field + "() -> java.net.InetAddress.getAllByName(\"host\");");
        bodiesByClass.put("p.Local", field + "java.net.InetAddress::getLocalHost;");
        bodiesByClass.put("p.Socket", "class Nested { Object address = new java.net.InetSocketAddress(\"host\", 0); }");
        bodiesByClass.put("p.None", "Object address = new java.net.InetSocketAddress(0);");

        assertEquals(Set.of("p.One", "p.All", "p.Local", "p.Socket"), NameLookups.callers(compile()));
    }

    @Test
    void shouldFailIfAModuleHasNotBeenBuilt() throws IOException
    {
        Files.createDirectories(root.resolve("engine/kv/store/src/main/java"));

        assertThrows(AssertionError.class, () -> MainClasses.under(root));
    }

    private static Stream<ArchRule> cycleRules()
    {
        return Stream.of(PackageCycles.noNewCycle(), PackageCycles.noCycleBetweenLogicalPackages());
    }

    /** Declares the classes, and gives each a field whose type is the next one. */
    private void depend(final String... chain)
    {
        for (int i = 1; i < chain.length; i++)
        {
            bodiesByClass.put(chain[i - 1], chain[i] + " field;");
            bodiesByClass.putIfAbsent(chain[i], "");
        }
    }

    private void assertOnlyForbiddenClassViolates(final Stream<ArchRule> rules) throws IOException
    {
        final List<String> violations = violations(rules);

        assertEquals(1, violations.size(), violations::toString);
        assertTrue(violations.get(0).contains("Forbidden"), violations::toString);
    }

    private List<String> violations(final Stream<ArchRule> rules) throws IOException
    {
        final JavaClasses classes = compile();

        return rules.flatMap((rule) -> rule.allowEmptyShould(true).evaluate(classes).getFailureReport().getDetails().stream())
            .toList();
    }

    /** Compiles all declared classes as the module {@code journal}. */
    private JavaClasses compile() throws IOException
    {
        final String output = root.resolve("journal/target/classes").toString();
        final List<String> arguments = new ArrayList<>(List.of("-proc:none", "-cp", output, "-d", output));
        for (final Map.Entry<String, String> entry : bodiesByClass.entrySet())
        {
            final String name = entry.getKey();
            final int dot = name.lastIndexOf('.');
            final Path source = root.resolve("journal/src/main/java/" + name.replace('.', '/') + ".java");
            Files.createDirectories(source.getParent());
            Files.writeString(source,
                "package " + name.substring(0, dot) + "; public class " + name.substring(dot + 1) + "{" + entry.getValue() + "}");
            arguments.add(source.toString());
        }
        assertEquals(0, ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments.toArray(String[]::new)));

        return MainClasses.under(root);
    }
}
