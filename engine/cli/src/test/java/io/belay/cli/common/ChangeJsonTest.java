package io.belay.cli.common;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.belay.client.Change;
import org.junit.jupiter.api.Test;

class ChangeJsonTest
{
    @Test
    void shouldWriteChangeResult()
    {
        final Change change = new Change(Change.Ending.DONE, 3 << 16 | 2, 2, "beta", "alpha", 1_500, "a \"note\"");

        assertEquals("""
            {"change":"hand ADA over to beta","ending":"DONE","owner":"beta","standby":"alpha","w":2,"epoch":"3.2",\
            "durationNs":1500,"text":"a \\"note\\""}""", ChangeOptions.json("hand ADA over to beta", change));
    }

    @Test
    void shouldWriteDryRunAsPlanned()
    {
        final DryRunResult dryRunResult = DryRunResult.done("promote beta", "beta", "", "by force").withLoss("txid 7")
            .withUnknown("alpha");

        assertEquals("""
            {"change":"promote beta","ending":"PLANNED","expected":"DONE","owner":"beta","standby":"","w":1,"text":"by force",\
            "mayLose":true,"loss":"txid 7","unknown":"alpha"}""", dryRunResult.json());
    }
}
