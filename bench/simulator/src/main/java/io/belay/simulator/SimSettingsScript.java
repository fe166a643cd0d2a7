package io.belay.simulator;

import io.belay.client.ReloadReport;
import io.belay.node.NodeConfig;
import io.belay.node.ReloadableConfig;
import io.belay.node.Settings;
import io.belay.node.internal.requests.MarketAdmin;
import io.belay.node.runtime.ControlFixture;
import io.belay.replication.MarketDefinition;
import io.belay.replication.internal.machine.LocalMachine;
import io.belay.replication.internal.machine.SharedMachines;
import io.belay.simulator.SimMarketList.Verb;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;

/** The steps of the scenarios in which the nodes have configuration files. Of a reload, only new markets reach the agents. */
final class SimSettingsScript
{
    private static final long SETTLE_NS = 4 * SimNode.REPLICA_TIMEOUT_NS;
    /** No address is ever opened. */
    private static final String PAIR = """
        belay.dir=${config.dir}
        belay.node.n1.id=1
        belay.node.n1.endpoint=127.0.0.1:1
        belay.node.n2.id=2
        belay.node.n2.endpoint=127.0.0.1:2
        belay.market.owner=n1
        belay.market.standby=n2
        belay.market.BTC-EUR.owner=n2
        belay.market.BTC-EUR.standby=n1
        belay.markets=BTC-USD,BTC-EUR,ETH-USD
        """;
    private static final String SPARE = "belay.node.old.id=3\nbelay.node.old.endpoint=127.0.0.1:3\n";
    private static final String SERVICES = "belay.kv.orders.markets=BTC-USD\nbelay.files.market=ETH-USD\n";

    private final SimWorld world;
    private final SimMarketScript script;
    private final SimMarketList list;
    private final SimNode alpha;

    SimSettingsScript(final SimWorld world)
    {
        this.world = world;
        script = new SimMarketScript(world);
        list = world.marketList();
        alpha = world.node(SimWorld.ALPHA);
    }

    /** The markets are already closed when the services get them, so nothing else prevents their deletion. */
    void deleteTheMarketsOfServices() throws IOException
    {
        final List<MarketDefinition> markets =
            List.of(world.markets().get(0), world.markets().get(1), list.creatable.get(0), list.creatable.get(1));
        markets.subList(2, 4).forEach((market) -> list.complete(alpha, Verb.CREATE, market));
        markets.forEach((market) -> list.complete(alpha, Verb.CLOSE, market));
        final SharedMachines machines = new SharedMachines();
        machines.local(
            List.of(new LocalMachine(markets.get(2).marketId(), markets.get(3).marketId(), LocalMachine.Readiness.PRIMARY)));
        final MarketAdmin used = new NodeSettings(alpha, PAIR + SERVICES).admin(machines);
        final List<String> users =
            List.of("a key-value store", "file distribution", "a state machine", "the output of a state machine");
        for (final MarketDefinition market : markets)
        {
            Property.NEEDED.check(!delete(used, market, false) && !delete(used, market, true),
                () -> market.name() + " is deleted, but " + users.get(markets.indexOf(market)) + " needs it");
        }

        final MarketAdmin retired = new NodeSettings(alpha, PAIR).admin(new SharedMachines());
        markets.forEach((market) ->
            Property.AGREED.check(delete(retired, market, false), () -> market.name() + " is unused, but cannot be deleted"));
    }

    private boolean delete(final MarketAdmin admin, final MarketDefinition market, final boolean isForced)
    {
        list.checks.onDeleteRequested(market.marketId(), isForced);
        world.passUntil(100, admin.delete(List.of(market.name()), isForced, SETTLE_NS)::isDone);

        return alpha.disk.isDeleted(market.marketId());
    }

    /** Each file adds a market, but only the last one is valid. */
    void reloadInvalidFiles() throws IOException
    {
        final MarketDefinition added = list.creatable.get(0);
        final String valid = PAIR.replace("ETH-USD", "ETH-USD," + added.name());
        final String reusing = valid + SPARE.replace(".old.", ".new.");
        final NodeSettings owner = new NodeSettings(alpha, PAIR);
        final NodeSettings standby = new NodeSettings(world.node(SimWorld.BETA), PAIR);
        standby.requireNoEffect("an invalid value", valid + "belay.journal.retention.age=soon\n");
        standby.requireNoEffect("a last line that is cut off", valid + "belay.journal.retention.bytes=5000000000");
        standby.requireDone(PAIR + SPARE);
        standby.requireDone(PAIR);
        standby.requireNoEffect("the id of a removed node", reusing);
        standby.restart(PAIR);
        standby.requireNoEffect("the id of a node that was removed before a restart", reusing);
        standby.requireDone(valid);
        owner.requireDone(valid);
        script.requireAppend(alpha, added);
    }

    /** A node's configuration file, and the production classes that read it. */
    private final class NodeSettings
    {
        private final SimNode node;
        private final Path file = world.newDirectory().resolve("belay.properties");
        /** Every node that a configuration in effect has had, in any process. */
        private final Map<Integer, String> namesById = new HashMap<>();
        private ControlFixture control;
        private NodeConfig inEffect;

        NodeSettings(final SimNode node, final String text) throws IOException
        {
            this.node = node;
            load(text);
        }

        private void write(final String text) throws IOException
        {
            Files.writeString(file, "belay.node=n" + node.nodeId + "\n" + text);
        }

        private void load(final String text) throws IOException
        {
            write(text);
            final ReloadableConfig config = new ReloadableConfig(() -> Settings.load(List.of(file), Map.of(), new Properties()));
            control = new ControlFixture(config, node::onError);
            inEffect = config.config();
        }

        MarketAdmin admin(final SharedMachines machines)
        {
            return control.marketAdmin(node.marketHost().commands, machines);
        }

        void restart(final String text) throws IOException
        {
            world.kill(node);
            load(text);
            node.start();
            world.passChecked(SETTLE_NS);
        }

        private ReloadReport reload(final String text) throws IOException
        {
            write(text);
            final ReloadReport report = control.reload(this::apply);
            world.inject(Fault.OPERATOR, () -> "an operator reloads " + node + ": " + report.ending());
            world.passChecked(SimNode.REPLICA_TIMEOUT_NS);

            return report;
        }

        private void apply(final NodeConfig next)
        {
            inEffect = next;
            next.markets().forEach((market) -> list.configure(market.name()));
            node.marketHost().startConfigured();
        }

        void requireDone(final String text) throws IOException
        {
            final ReloadReport report = reload(text);
            Property.RELOADED.check(report.isDone(), () -> node + " rejects a valid file: " + report.text());
            checkNodeIds();
        }

        void requireNoEffect(final String defect, final String text) throws IOException
        {
            final NodeConfig before = inEffect;
            if (reload(text).isDone())
            {
                checkNodeIds();
            }

            Property.RELOADED.check(before.equals(inEffect), () -> node + " has applied a file with " + defect + ", and runs " +
                node.replicas.keySet().stream().map(world::marketName).toList());
        }

        private void checkNodeIds()
        {
            inEffect.nodes().values().forEach((each) -> Property.RELOADED.checkEqual(
                namesById.computeIfAbsent(each.id(), (id) -> each.name()), each.name(),
                () -> node + " takes the epochs of node id " + each.id() + " for those of"));
        }
    }
}
