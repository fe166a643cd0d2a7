package io.belay.architecture;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.tngtech.archunit.core.domain.JavaClasses;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeSet;

/** Checks the main classes of every module. Importing them takes seconds, so all ArchUnit rules are checked in this class. */
@Tag("slow")
class ArchitectureTest
{
    private static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();

    private static JavaClasses classes;

    @BeforeAll
    static void importClasses() throws IOException
    {
        classes = MainClasses.under(ROOT);
    }

    @AfterAll
    static void releaseClasses()
    {
        classes = null;
    }

    @Test
    void shouldHaveOnlyAllowedDependencies()
    {
        assertAll(Architecture.dependencyRules().map((rule) -> () -> rule.check(classes)));
    }

    @Test
    void shouldKeepEachComponentInItsDirectory()
    {
        Architecture.directoryRule(ROOT).check(classes);
    }

    @Test
    void shouldHaveNoNewPackageCycle()
    {
        PackageCycles.noNewCycle().check(classes);
    }

    @Test
    void shouldHaveNoCycleBetweenLogicalPackages()
    {
        PackageCycles.noCycleBetweenLogicalPackages().check(classes);
    }

    @Test
    void shouldHaveNoObsoleteCycleException()
    {
        assertEquals(List.of(), PackageCycles.obsoleteExceptions(classes), "remove these exceptions from PackageCycles");
    }

    @Test
    void shouldResolveHostNamesOnlyOnThreadsThatMayBlock()
    {
        assertEquals(new TreeSet<>(NameLookups.ALLOWED), NameLookups.callers(classes));
    }
}
