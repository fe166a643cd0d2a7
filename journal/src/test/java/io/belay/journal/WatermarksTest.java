package io.belay.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class WatermarksTest
{
    /** After a restart, the heartbeats of an idle market only repeat the txid that recovery has found. */
    @Test
    void shouldTellMirrorOnceOfTxidThatWasSetBeforeIt()
    {
        final List<Long> mirrored = new ArrayList<>();
        final Watermarks watermarks = new Watermarks();
        watermarks.commitFrame(7);
        watermarks.mirror(new Watermarks.Mirror()
        {
            @Override
            public void onNearCommit()
            {
                // Only an owner reports this.
            }

            @Override
            public void onCommitted(final long position)
            {
                // Only an owner reports this.
            }

            @Override
            public void onFrameCommitted(final long txid)
            {
                mirrored.add(txid);
            }
        });

        watermarks.commitFrame(7);
        watermarks.commitFrame(7);
        watermarks.commitFrame(8);

        assertEquals(List.of(7L, 8L), mirrored);
    }
}
