package io.belay.system;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

import io.belay.coordination.cluster.GroupMembers;
import io.belay.coordination.server.Coordinator;
import io.belay.fixture.Child;
import io.belay.fixture.Cluster;
import io.belay.fixture.Coordinators;
import io.belay.node.CoordinatorConfig;
import io.belay.transport.Await;
import io.belay.transport.UdpPorts;
import org.agrona.CloseHelper;
import org.agrona.IoUtil;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs {@code belay coordinator} processes, and queries them with {@code belay cluster}. */
@Timeout(value = 300, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Execution(ExecutionMode.CONCURRENT) // The tests mostly wait for coordinators to time out.
@Tag("slow")
class CoordinatorTest
{
    private static final String WAITING = "belay: this coordinator is waiting for a quorum";

    private final Deque<AutoCloseable> closeables = new ArrayDeque<>();
    @TempDir
    private Path directory;

    @AfterEach
    void stop()
    {
        CloseHelper.closeAll(closeables);
    }

    private Child coordinator(final String members, final String name)
    {
        final Child child = Child.belay("coordinator", "-Dbelay.coordination.members=" + members,
            "-Dbelay.coordination.member=" + name, "-Dbelay.coordination.directory=" + directory.resolve(name));
        // A killed coordinator leaves its shared memory behind.
        closeables.push(() -> IoUtil.delete(Coordinator.aeronDirectory(name, directory.resolve(name)).toFile(), true));
        closeables.push(child);

        return child;
    }

    private static void assertRefusal(final int code, final String text, final String... args)
    {
        final CommandRun run = CommandRun.of(args);
        assertEquals(code, run.code(), run::toString);
        assertTrue(run.err().contains(text), run::err);
    }

    @Test
    void shouldRejectNonMember() throws Exception
    {
        assertRefusal(2, "--config", "cluster", "status");
        assertRefusal(2, "'belay.coordination.members=c1' (-D) 'c1' is not name@host:port",
            "cluster", "status", "--members", "c1");
        assertRefusal(2, "'belay.coordination.members' is not set", "coordinator");
        final String members = "c1@127.0.0.1:9100";
        assertRefusal(2, "'c1' is a coordinator", "cluster", "remove", "c1", "--members", members);
        assertRefusal(2, "no node 'gone' is configured here: specify its id", "cluster", "remove", "gone", "--members", members);
        assertRefusal(2, "no node '65535'", "cluster", "remove", "65535", "--members", members);
        final Path file = Files.writeString(directory.resolve("group.properties"), """
            belay.node = alpha
            belay.coordination.members = c1@127.0.0.1:9100
            """);
        assertRefusal(2, "'belay.coordination.member' is not set", "coordinator", file.toString());
        assertRefusal(2, "'belay.coordination.member=c2' (-D) is not one of the configured coordinators: c1",
            "coordinator", file.toString(), "-Dbelay.coordination.member=c2");
        assertRefusal(2, "unknown key 'belay.coordination.dirctory' (-D); did you mean 'belay.coordination.directory'?",
            "coordinator", file.toString(), "-Dbelay.coordination.member=c1", "-Dbelay.coordination.directory=x",
            "-Dbelay.coordination.dirctory=x");
        assertRefusal(2, "it has no default. Is 'belay.coordination.membres' (-D) a misspelling of it?",
            "coordinator", "-Dbelay.coordination.member=c1", "-Dbelay.coordination.membres=c1@127.0.0.1:9100");
        assertRefusal(2, "names 4 members; a coordinator cluster needs 1, 3 or 5",
            "coordinator", "-Dbelay.coordination.members=a@h:1,b@i:1,c@j:1,d@k:1");
    }

    @Test
    void shouldShowUnreachableMembersAndQuorum() throws Exception
    {
        final Coordinators coordinators = Cluster.withoutDriver(directory).withCoordinators(3).coordinators();
        final GroupMembers members = coordinators.members();
        final Deque<Coordinator> running = new ArrayDeque<>();
        for (final GroupMembers.Member member : members.all())
        {
            running.add(coordinators.start(member.name()));
        }

        closeables.addAll(running);
        final Path file = Files.writeString(directory.resolve("group.properties"), "belay.coordination.members=" +
            members.all().stream().map(GroupMembers.Member::toString).collect(Collectors.joining(",")));
        Await.until("all coordinators are up", () -> 0 == cluster("status", file).code(), () -> cluster("status", file));
        assertFalse(cluster("status", file).out().contains("STANDBY"), "no market is known yet");
        final CommandRun all = cluster("members", file);
        assertEquals(1, all.out().lines().filter((line) -> line.endsWith("LEADS")).count(), all::out);
        assertEquals(2, all.out().lines().filter((line) -> line.endsWith("THERE")).count(), all::out);
        assertEquals(0, cluster("snapshot", file).code());
        final String[] follower =
            all.out().lines().filter((line) -> line.endsWith("THERE")).findFirst().orElseThrow().split(" +", -1);
        assertRefusal(2, " is the leader, but is not in the given member list; list all coordinators",
            "cluster", "files", "--members", follower[0] + "@" + follower[1]);

        running.remove().close();
        Await.until("the other members continue", () -> 1 == cluster("members", file).code(), () -> cluster("members", file));
        assertTrue(cluster("status", file).out().contains(
            "the coordinators have a quorum. AWAY: " + members.all().get(0).name() + ". One more failure loses the quorum"));
        assertRefusal(2, "belay.coordination.member", "cluster", "members", "--self", "--config", file.toString());
        assertEquals(1, probe(file, "c1").code(), "a coordinator that is away is not ready");
        Await.until("the others are ready", () -> 0 == probe(file, "c2").code(), () -> probe(file, "c2"));

        running.remove().close();
        Await.until("the quorum is lost", () -> 4 == cluster("members", file).code(), () -> cluster("members", file));
        final CommandRun one = cluster("members", file);
        assertEquals(1, one.out().lines().filter((line) -> line.endsWith("THERE")).count(), one::out);
        assertTrue(one.out().contains("\nno leader: "), one::out);
    }

    private CommandRun probe(final Path file, final String member)
    {
        final Path own = directory.resolve(member + ".properties");
        try
        {
            Files.writeString(own, Files.readString(file) + "\nbelay.coordination.member=" + member);
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }

        return CommandRun.of("cluster", "members", "--self", "--config", own.toString());
    }

    private static CommandRun cluster(final String command, final Path file)
    {
        return CommandRun.of("cluster", command, "--config", file.toString());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldLogWaitingForPeersAndJoining(final boolean isLeaderKilled) throws IOException
    {
        final String members = Cluster.withoutDriver(directory).withCoordinators(3).get(CoordinatorConfig.MEMBERS);
        final Child first = coordinator(members, "c1").awaitLine(WAITING);
        final Child second = coordinator(members, "c2");
        first.awaitLine("belay: this coordinator has joined a quorum");
        final Path file = Files.writeString(directory.resolve("group.properties"), CoordinatorConfig.MEMBERS + "=" + members);
        Await.until("both are ready", () -> 0 == probe(file, "c1").code() && 0 == probe(file, "c2").code(),
            () -> cluster("members", file));
        final boolean isFirstLeader =
            cluster("members", file).out().lines().anyMatch((line) -> line.startsWith("c1 ") && line.endsWith("LEADS"));
        final Child survivor = isFirstLeader == isLeaderKilled ? second : first;
        final int waitCount = (int)survivor.output().lines().filter((line) -> line.startsWith(WAITING)).count();

        (survivor == first ? second : first).kill();
        survivor.awaitLines(WAITING, waitCount + 1);
        assertFalse(survivor.output().contains("WARN"), survivor::output);
    }

    @Test
    void shouldRestartImmediatelyAfterKillAndStopOnSignal()
    {
        final String members = "c1@127.0.0.1:" + UdpPorts.free(5);
        coordinator(members, "c1").awaitLine("READY coordinator member=" + members).kill();
        final Child again = coordinator(members, "c1").awaitLine("READY");
        final Child second = coordinator(members, "c1");
        assertEquals(6, second.awaitExit(), second::output);
        assertTrue(second.output().contains("is in use by a running coordinator"), second::output);
        assertEquals(143, again.terminate(), again::output);
    }
}
