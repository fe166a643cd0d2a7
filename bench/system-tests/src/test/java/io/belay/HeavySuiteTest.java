package io.belay;

import io.belay.fixture.ClassArchive;
import org.junit.platform.suite.api.BeforeSuite;
import org.junit.platform.suite.api.SelectClasses;
import org.junit.platform.suite.api.SelectPackages;
import org.junit.platform.suite.api.Suite;

/**
 * Runs the heaviest tests in one fork, one after the other. Each starts up to a dozen JVMs or media drivers, and two of them at
 * once get too little CPU time for their elections. The other forks run the lighter tests meanwhile.
 * <p>
 * The POM excludes the same classes from those forks, and this class sorts first, so that the longest job starts first.
 */
@Suite(failIfNoTests = false)
@SelectPackages({
    "io.belay.crash", "io.belay.bench.change", "io.belay.bench.command", "io.belay.bench.compare", "io.belay.bench.demo",
    "io.belay.bench.engine", "io.belay.bench.files", "io.belay.bench.kv", "io.belay.bench.redis", "io.belay.bench.watch"})
@SelectClasses(names = {
    "io.belay.system.DevClusterTest", "io.belay.system.InitAndUpTest", "io.belay.system.PacketCaptureTest",
    "io.belay.system.ReleasedNodesTest"})
class HeavySuiteTest
{
    private HeavySuiteTest()
    {
    }

    @BeforeSuite
    static void createClassArchive()
    {
        ClassArchive.create();
    }
}
