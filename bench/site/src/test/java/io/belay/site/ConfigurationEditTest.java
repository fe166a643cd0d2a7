package io.belay.site;

import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;

class ConfigurationEditTest
{
    @Test
    void shouldHideTheSettingsOfCreatedMarketsFromTheRelease()
    {
        assertEquals("belay.markets=A\nbelay.wal.mtu=1408\n", Upgrade.forRelease("""
            belay.markets=A
            belay.markets.dynamic=OPT-*
            belay.market.OPT-*.snapshots=NONE
            belay.market.OPT-*.cold.keep=1d
            """, ""));
    }

    @Test
    void shouldRenameANodeButNotItsCoordinator()
    {
        final String text = """
            belay.node.NAME.id=ID
            belay.node.NAME.coordinator=alpha
            belay.node.beta.id=2
            belay.market.owner=NAME
            belay.market.FEED.followers=beta,NAME,gamma
            belay.coordination.members=alpha@192.0.2.1:20132
            """;

        assertEquals(text.replace("NAME", "alpha4").replace("ID", "4"),
            Replacement.edit(text.replace("NAME", "alpha").replace("ID", "1"), "alpha", "alpha4", 4));
    }
}
