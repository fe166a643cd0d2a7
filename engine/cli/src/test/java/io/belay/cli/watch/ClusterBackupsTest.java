package io.belay.cli.watch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

import io.belay.node.MarketBackup;
import io.belay.node.MarketBackup.State;
import io.belay.node.MarketField;
import io.belay.node.NodeBackups;
import io.belay.node.NodeCounters.NodeField;
import io.belay.node.NodeStatus;
import io.belay.node.runtime.NodeReport;
import io.belay.replication.log.OwnerState;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How the reports of a market's nodes are combined. */
class ClusterBackupsTest
{
    private static final NodeStatus.Market OWNED = row(1, OwnerState.LIVE.code());
    private static final NodeStatus.Market FOLLOWED = row(2, 2);

    private static NodeStatus.Market row(final long role, final long state)
    {
        return new NodeStatus.Market(
            "M", 1, Map.of(MarketField.ROLE, role, MarketField.STATE, state, MarketField.W, 2L), Map.of());
    }

    private static MarketBackup backup(final State state, final long txid)
    {
        return new MarketBackup(state, txid, 0, 0, State.OK == state ? "" : "why");
    }

    private static NodeView node(final String name, final NodeStatus.Market row, final MarketBackup backup)
    {
        return new NodeView(name, "h:1", new NodeReport(0, 0, Map.of(NodeField.STARTED, 1L), List.of(row),
            null == backup ? NodeBackups.NONE : new NodeBackups(true, Map.of("M", backup))));
    }

    private static ClusterView view(final NodeView... nodes)
    {
        return ClusterView.of(Instant.EPOCH, List.of(nodes), List.of(), List.of("M"), (any) -> true);
    }

    @ParameterizedTest
    @CsvSource({
        "OK, BROKEN, BROKEN", "OK, CONFLICT, CONFLICT", "UNKNOWN, BROKEN, BROKEN", "BROKEN, CONFLICT, CONFLICT",
        "UNKNOWN, UNKNOWN, UNKNOWN", "OLD, UNKNOWN, OLD", "FAILING, OLD, FAILING", "OK, UNKNOWN, OK", "OK, OLD, OK",
        "OK, FAILING, OK"})
    void shouldPreferHealthierBackupProcessUnlessContentsAreBad(final State one, final State other, final State combined)
    {
        for (final List<State> states : List.of(List.of(one, other), List.of(other, one)))
        {
            final ClusterView view =
                view(node("alpha", OWNED, backup(states.get(0), 1)), node("beta", FOLLOWED, backup(states.get(1), 1)));

            assertEquals(combined, view.backups().get("M").state());
            assertEquals(State.OK == combined ? ClusterHealth.WELL : ClusterHealth.AT_RISK, view.health());
            assertEquals(State.OK == combined ? List.of() :
                List.of("M: backup " + combined + ": at " + (combined == states.get(0) ? "alpha" : "beta") + ": why"),
                view.reasons());
        }
    }

    @Test
    void shouldNotLetAReplacedOwnerHideAnOldBackup()
    {
        final ClusterView view = view(node("alpha", row(1, OwnerState.REPAIRING.code()), backup(State.OK, 1)),
            node("beta", OWNED, backup(State.OLD, 1)));

        assertEquals(State.OLD, view.backups().get("M").state());
    }

    @Test
    void shouldShowTheNewerRecoveryPoint()
    {
        assertEquals(9, view(node("alpha", OWNED, backup(State.OK, 5)), node("beta", FOLLOWED, backup(State.OK, 9)))
            .backups().get("M").txid());
    }

    @Test
    void shouldShowNothingWithoutAColdTier()
    {
        final ClusterView view = view(node("alpha", OWNED, null), node("beta", FOLLOWED, null));

        assertEquals(ClusterHealth.WELL, view.health());
        assertFalse(view.json().contains("backup"), view::json);
    }

    @Test
    void shouldListTheWorstOfManyReasonsEachOnOneSafeLine()
    {
        final Map<String, MarketBackup> backups = new TreeMap<>();
        for (int i = 0; i < 999; i++)
        {
            backups.put("M" + i, new MarketBackup(State.FAILING, 1, 0, 0, "object " + i));
        }

        backups.put("Z", new MarketBackup(State.BROKEN, MarketBackup.NO_TXID, 0, 0, "a\nb\u001b[2J"));
        final List<String> sentences = BackupProblem.messages(backups);

        assertEquals(11, sentences.size());
        assertEquals("Z: backup BROKEN: a b\\u001b[2J", sentences.get(0));
        assertTrue(sentences.get(10).contains("not OK: 990;"), sentences::toString);
    }
}
