package io.belay.cli.doctor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;

import io.belay.coordination.CoordinationState;
import io.belay.coordination.cluster.GroupMembers;
import io.belay.coordination.server.CoordinatorAdminClient;
import io.belay.driver.Check;
import io.belay.driver.SecretFile;
import io.belay.journal.ChronicleJournal;
import io.belay.journal.JournalConfig;
import io.belay.node.Settings;
import io.belay.node.internal.ServiceProbe;
import io.belay.support.lock.LivenessLocks;
import io.belay.transport.UdpPorts;
import io.belay.transport.internal.PathProbe;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DoctorTest
{
    private final Properties properties = new Properties();
    private final List<String> progress = new ArrayList<>();
    private final int port = UdpPorts.free();
    @TempDir
    private Path directory;
    private FakeMachine machine;
    private long probeNs;

    @BeforeEach
    void configure()
    {
        machine = new FakeMachine(directory.resolve("root")).on("ext4", "rw");
        properties.putAll(Map.of(
            "belay.dir", directory.resolve("disk/alpha").toString(), "aeron.dir", directory.resolve("driver").toString(),
            "belay.node.alpha.id", "1", "belay.node.alpha.endpoint", "here:" + port,
            "belay.node.beta.id", "2", "belay.node.beta.endpoint", "there:" + port,
            "belay.markets", "M", "belay.market.owner", "alpha", "belay.market.standby", "beta"));
    }

    private List<Check> examine()
    {
        return Doctor.runChecks(Settings.of(properties), machine.root(), machine, probeNs, progress::add);
    }

    private Check assertRow(final String title, final String expected)
    {
        final List<Check> checks = examine();
        final Check check = checks.stream().filter((each) -> each.title().equals(title)).findFirst()
            .orElseThrow(() -> new AssertionError(checks.stream().map(Check::title).toList()));
        assertEquals(expected, check.actual() + ": " + check.result(), check::toString);

        return check;
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {
        "tmpfs|rw|tmpfs: failure", "ext4|rw,nobarrier|ext4, nobarrier: failure", "nfs4|rw|nfs4: warning",
        "btrfs|rw|btrfs: warning", "zfs|rw|zfs: warning", "bcachefs|rw|bcachefs: warning",
        "overlay|rw|overlay: warning", "ext4|rw,discard|ext4, discard: warning", "xfs|rw,nodiscard|xfs: ok"})
    void shouldCheckJournalFileSystem(final String type, final String options, final String expected)
    {
        machine.on(type, options);

        assertRow("file system alpha", expected);
    }

    @Test
    void shouldWarnWhenFallocateIsMissingOrNotExecutable() throws IOException
    {
        assertRow("fallocate alpha", "missing: warning");

        final Path program = machine.install("fallocate");
        assertRow("fallocate alpha", "installed: ok");

        Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rw-------"));
        assertRow("fallocate alpha", "missing: warning");
    }

    @Test
    void shouldWarnWhenBackupIsOnTheJournalsFileSystem() throws IOException
    {
        final Path shared = Files.createDirectory(directory.resolve("shared")).toRealPath();
        properties.put("belay.files.cold", Files.createDirectory(shared.resolve("belay")).toString());
        assertRow("backup alpha", "journal's disk: warning");

        machine.with("/proc/self/mountinfo",
            "32 2 254:0 / / rw - ext4 /dev/vda rw\n33 32 0:51 / " + shared + " rw - nfs4 filer:/backup rw");
        assertRow("backup alpha", "other file system: ok");

        final Path link = Files.createSymbolicLink(shared.resolve("link"), Files.createDirectory(directory.resolve("local")));
        properties.put("belay.files.cold", link.toString());
        assertRow("backup alpha", "journal's disk: warning");

        machine.with("/proc/self/mountinfo", "");
        assertEquals(Check.Result.UNKNOWN, backupChecks().get(0).result());

        properties.put("belay.files.cold", "s3://bucket/prefix");
        assertEquals(List.of(), backupChecks());
    }

    @Test
    void shouldNotAcceptABackupLocationThatCannotWork() throws IOException
    {
        for (final String location : List.of("gs://bucket/prefix", "S3://bucket/prefix", "file:///mnt/backup"))
        {
            properties.put("belay.files.cold", location);
            assertRow("backup alpha", "invalid: failure");
        }

        properties.put("belay.files.cold", directory.resolve("unmounted/belay").toString());
        assertRow("backup alpha", "missing: warning");

        properties.put("belay.files.cold", Files.createFile(directory.resolve("file")).toString());
        assertRow("backup alpha", "a file: warning");

        properties.put("belay.files.cold", "relative");
        assertEquals(Check.Result.UNKNOWN, backupChecks().get(0).result());
    }

    @Test
    void shouldCheckTheBackupWithoutANode()
    {
        properties.keySet().removeIf((key) -> !"belay.dir".equals(key));
        properties.put("belay.files.cold", "gs://bucket/prefix");

        assertRow("backup", "invalid: failure");
    }

    @Test
    void shouldWarnWhenBackupIsInMemoryOrOnTheRootFileSystem() throws IOException
    {
        final Path backup = Files.createDirectory(directory.resolve("backup")).toRealPath();
        final Path data = Files.createDirectory(directory.resolve("data")).toRealPath();
        final String mounts = "32 2 254:0 / / rw - ext4 /dev/vda rw\n33 32 254:16 / " + data + " rw - xfs /dev/vdb rw";
        properties.put("belay.dir", data.toString());
        properties.put("belay.files.cold", backup.toString());

        machine.with("/proc/self/mountinfo", mounts);
        assertRow("backup alpha", "root file system: warning");

        machine.with("/proc/self/mountinfo", mounts + "\n34 32 0:51 / " + backup + " rw - tmpfs tmpfs rw");
        assertRow("backup alpha", "tmpfs: warning");
    }

    private List<Check> backupChecks()
    {
        return examine().stream().filter((check) -> check.title().startsWith("backup")).toList();
    }

    @Test
    void shouldFailWhenDirectoryPathIsFile() throws IOException
    {
        Files.createFile(directory.resolve("disk"));

        assertRow("directory alpha", "a file: failure");
    }

    @Test
    void shouldFailWhenAPortIsTakenAndNoNodeRuns() throws IOException
    {
        assertRow("endpoint port alpha", port + " free: ok");
        try (DatagramSocket socket = new DatagramSocket(port, InetAddress.getLoopbackAddress()))
        {
            assertRow("endpoint port alpha", socket.getLocalPort() + " in use: failure");

            machine.queryNodes.put("alpha", true);
            assertRow("endpoint port alpha", port + " used by node: ok");

            machine.queryNodes.clear();
            final ChronicleJournal journal = ChronicleJournal.open(
                JournalConfig.of(directory.resolve("disk/alpha/journal")).withCycleBytes(4 << 20), () -> 0);
            try (journal)
            {
                assertRow("endpoint port alpha", port + " used by node: ok");
            }
        }
    }

    @Test
    void shouldCheckAllEmbeddedCoordinatorPortsAndReportBusyServicePortAsUnknown() throws IOException
    {
        final int first = UdpPorts.free(GroupMembers.PORT_COUNT);
        final int last = first + GroupMembers.PORT_COUNT - 1;
        properties.putAll(Map.of("belay.coordination.members", "c@here:" + first, "belay.coordination.member", "c"));
        try (DatagramSocket socket = new DatagramSocket(last, InetAddress.getLoopbackAddress()))
        {
            assertRow("member port alpha", socket.getLocalPort() + " in use: failure");

            properties.keySet().removeIf((key) -> key.toString().startsWith("belay.coordination"));
            properties.put("belay.node.alpha.files", "here:" + last);
            assertRow("files port alpha", last + " in use: unknown");

            final Path lockFile = Files.createDirectory(directory.resolve("driver")).resolve(ServiceProbe.filesLock("alpha"));
            final LivenessLocks.LockedFile lock = new LivenessLocks().tryLock(lockFile);
            try (lock)
            {
                assertRow("files port alpha", last + " used by files: ok");
            }
        }
    }

    @Test
    void shouldWarnIfTheRunningNodeHasItsJournalInAnotherDirectory() throws IOException
    {
        machine.queryNodes.put("alpha", true);
        assertRow("journal alpha", "elsewhere: warning");

        Files.createDirectories(directory.resolve("disk/alpha/journal"));
        assertFalse(examine().stream().anyMatch((check) -> "journal".equals(check.name())));
    }

    @Test
    void shouldCheckTheNodesOfThisMachineAndTheLinksToTheOthers()
    {
        assertTrue(assertRow("host names", "1 unresolved: failure").reason().endsWith("cannot resolve there"));
        assertRow("link beta", "-: unknown");

        machine.queryNodes.put("beta", false);
        assertRow("link beta", "no answer: warning");

        machine.queryNodes.put("beta", true);
        assertRow("link beta", "answers: ok");
        assertEquals(List.of("link", "path MTU"),
            examine().stream().filter((row) -> "beta".equals(row.subject())).map(Check::name).toList());

        properties.put("belay.node.alpha.endpoint", "elsewhere:" + port);
        assertRow("node", "-: unknown");
    }

    @Test
    void shouldCheckThatDriverWouldAcceptSecretFile() throws IOException
    {
        assertRow("secret file", "none: warning");

        properties.put("belay.link", "network");
        assertRow("secret file", "none: ok");

        properties.put("belay.link", "sealed");
        assertRow("secret file", "rejected: failure");

        final Path file = Files.writeString(directory.resolve("secret"), SecretFile.newSecret());
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
        properties.put("belay.link.secret.file", file.toString());
        assertEquals(List.of(List.of("chmod", "o=", file.toString())), assertRow("secret file", "rejected: failure").commands());

        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r-----"));
        assertTrue(examine().stream().anyMatch((row) -> row.actual().startsWith("encrypts with ") && !row.isProblem()));
    }

    @Test
    void shouldFailWithoutALeaderOnlyWhileANodeRuns()
    {
        final String members = "c1@one:9100,c2@two:9100,c3@three:9100";
        final GroupMembers.Member leader = GroupMembers.parse(members).named("c1");
        properties.put("belay.coordination.members", members);
        assertRow("coordinators", "-: unknown");

        machine.queryResult = new CoordinatorAdminClient.CoordinatorQueryResult(Set.of("c1"), null, null, null, null);
        assertRow("coordinators", "1 of 3, no leader: warning");

        machine.queryNodes.put("alpha", true);
        assertRow("coordinators", "1 of 3, no leader: failure");

        machine.queryResult = new CoordinatorAdminClient.CoordinatorQueryResult(Set.of("c1", "c2"), leader,
            new CoordinationState(3), leader, null);
        assertEquals("unreachable or behind: c3@three:9100", assertRow("coordinators", "2 of 3: warning").reason());

        machine.queryResult = new CoordinatorAdminClient.CoordinatorQueryResult(Set.of("c1", "c2", "c3"), leader,
            new CoordinationState(3), leader, null);
        assertRow("coordinators", "3 of 3: ok");
    }

    @Test
    void shouldProbeDiskOnceInNearestDirectoryAndCleanUp()
    {
        properties.put("belay.node.beta.endpoint", "here:" + UdpPorts.free());
        assertFalse(examine().stream().anyMatch((row) -> row.name().startsWith("sync")));
        assertEquals(List.of(), progress);

        probeNs = 1;
        assertEquals(2, examine().stream().filter((row) -> "sync p99".equals(row.name())).count());
        assertEquals(1, progress.size());
        assertTrue(progress.get(0).contains("competes with a node"), progress::toString);
        assertEquals(List.of("root"), List.of(directory.toFile().list()));
    }

    @Test
    void shouldCheckOnlyDiskOrMachineWithoutNodeConfiguration()
    {
        properties.keySet().removeIf((key) -> !key.toString().endsWith(".dir"));
        assertRow("file system", "ext4: ok");

        properties.remove("belay.dir");
        assertRow("node", "-: unknown");
        assertRow("driver threads", "SHARED: ok");
    }

    @Test
    void shouldQuoteValuesInGeneratedScript() throws IOException, InterruptedException
    {
        final String odd = "it's $(touch one) `touch two`;\ntouch three\n*";
        final Check mended = Check.of("odd", "", "").withSubject(odd).failure(odd, odd).withFixCommand("printf", "%s", odd);
        final Path script = Files.writeString(directory.resolve("fix.sh"), FixScript.of(List.of(
            Check.of("passed", "", "").withFixCommand("touch", "four"),
            Check.of("first", "", "").warning("", "").withFixCommand("false"),
            mended, mended, Check.of("by hand", "", "").warning(odd, odd))));
        final Path work = Files.createDirectory(directory.resolve("work"));
        final Path out = directory.resolve("out");

        final Process sh = new ProcessBuilder("sh", script.toString()).directory(work.toFile()).redirectErrorStream(true)
            .redirectOutput(out.toFile()).start();

        assertEquals(1, sh.waitFor(), "a command has failed");
        assertEquals(odd, Files.readString(out));
        assertEquals(List.of(), List.of(work.toFile().list()));
    }

    @Test
    void shouldTestThePathToEachCoordinatorOnAnotherMachine()
    {
        properties.put("belay.coordination.members", "alpha@here:9100,beta@there:9100,c3@three:9100");
        assertRow("path MTU coordinator c3", "-: unknown");
        assertFalse(examine().stream().anyMatch((row) -> "path MTU coordinator alpha".equals(row.title())));

        machine.paths = (bytes) -> bytes > 1100 ? PathProbe.Result.DROPS_LARGE : PathProbe.Result.PASSED;
        final Check narrow = assertRow("path MTU coordinator beta", "only small ones pass: failure");
        assertEquals("the path to coordinator beta carries small datagrams, but drops those of 1184 bytes", narrow.reason());
        assertFalse(narrow.fix().contains("belay.wal.mtu"), narrow::fix);

        properties.keySet().removeIf((key) -> key.toString().matches("belay\\.(node|market).*"));
        machine.paths = (bytes) -> PathProbe.Result.PASSED;
        assertRow("path MTU coordinator beta", "1184 bytes pass: ok");
    }

    @Test
    void shouldTestThePathWithTheConfiguredSize()
    {
        properties.put("belay.wal.mtu", "8192");
        machine.with("/proc/net/snmp", "Ip: FragCreates OutTransmits\nIp: 3 100");
        assertRow("path MTU beta", "-: unknown");
        assertRow("IP fragments", "-: unknown");

        machine.paths = (bytes) -> bytes > 1300 ? PathProbe.Result.DROPS_LARGE : PathProbe.Result.PASSED;
        assertTrue(assertRow("path MTU beta", "only small ones pass: failure").fix().contains("belay.wal.mtu=1184"));

        machine.paths = (bytes) ->
        {
            machine.with("/proc/net/snmp", "Ip: FragCreates OutTransmits\nIp: 9 200");

            return PathProbe.Result.PASSED;
        };
        assertRow("IP fragments", "6 sent: warning");
        assertRow("IP fragments", "none: ok");
        assertRow("path MTU beta", "8192 bytes pass: ok");
    }

    @Test
    void shouldQuoteColonsAndAtSignsInGeneratedScript()
    {
        final Check check = Check.of("owner", "", "").warning("", "").withFixCommand("chown", "belay:", "node@alpha");

        assertTrue(FixScript.of(List.of(check)).contains("\nchown 'belay:' 'node@alpha' ||"));
    }
}
