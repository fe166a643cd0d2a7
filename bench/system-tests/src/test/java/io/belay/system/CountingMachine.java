package io.belay.system;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.time.Duration;

import io.belay.fixture.Cluster;
import io.belay.runner.Command;
import io.belay.runner.Replica;
import io.belay.runner.Role;
import io.belay.runner.StateMachine;
import io.belay.runner.Step;
import io.belay.transport.Await;

/** A state machine for the tests of monitoring. It counts commands, and throws at the command "fail". */
class CountingMachine implements StateMachine
{
    static final String MARKET = "ORDERS";

    long count;

    /** Returns settings with which the standby does not take over, as it otherwise might on a loaded machine. */
    static Replica.Context at(final Cluster cluster, final String node)
    {
        return new Replica.Context().aeronDirectoryName(cluster.aeronDirectory()).node(node).market(MARKET)
            .takeoverAfter(Duration.ZERO).connectTimeout(Duration.ofSeconds(60));
    }

    /** Starts a replica beside the market's owner, and waits until it is the primary. */
    static Replica startPrimary(final Replica.Context context)
    {
        final Replica replica = Replica.start(context, new CountingMachine());
        Await.until("the replica is the primary", () -> Role.PRIMARY == replica.status().role(), replica::status);

        return replica;
    }

    @Override
    public void onStart(final DataInputStream snapshot, final int version) throws IOException
    {
        count = null == snapshot ? 0 : snapshot.readLong();
    }

    @Override
    public void onCommand(final Command command, final Step step)
    {
        if ("fail".equals(command.text()))
        {
            throw new IllegalStateException("<planted>");
        }

        count++;
        step.reply(Long.toString(count));
    }

    @Override
    public void onSnapshot(final DataOutputStream snapshot) throws IOException
    {
        snapshot.writeLong(count);
    }

    @Override
    public long stateHash()
    {
        return count;
    }
}
