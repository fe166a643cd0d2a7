package io.belay.wire;

import java.util.Arrays;
import java.util.List;

import io.belay.wire.ir.Ir;
import io.belay.wire.ir.IrToken;

/**
 * The layouts of all templates of all schemas in this build.
 */
final class MessageLayouts
{
    /** Returned instead of a version for an unknown schema. */
    static final int NO_SCHEMA = -1;

    private static final int SCHEMA_ID_COUNT = 16;
    private static final int FIRST_TEMPLATE_ID = 0xA000;
    private static final int TEMPLATE_ID_COUNT = 0x100;
    private static final int[] NEWEST_VERSIONS = new int[SCHEMA_ID_COUNT];
    private static final MessageLayout[] LAYOUTS = new MessageLayout[TEMPLATE_ID_COUNT];

    static
    {
        Arrays.fill(NEWEST_VERSIONS, NO_SCHEMA);
        for (final String schema :
            List.of("wal", "journal", "client", "reader", "group", "files", "kv", "lease", "runner", "repair"))
        {
            define(Ir.ofThisBuild(schema));
        }
    }

    private MessageLayouts()
    {
    }

    static int newestVersion(final int schemaId)
    {
        return schemaId < 0 || schemaId >= SCHEMA_ID_COUNT ? NO_SCHEMA : NEWEST_VERSIONS[schemaId];
    }

    /** Returns the layout of a template, or null if the schema has no such template. */
    static MessageLayout of(final int schemaId, final int templateId)
    {
        final int index = templateId - FIRST_TEMPLATE_ID;
        final MessageLayout form = index < 0 || index >= TEMPLATE_ID_COUNT ? null : LAYOUTS[index];

        return null == form || schemaId != form.schemaId() ? null : form;
    }

    private static void define(final Ir ir)
    {
        NEWEST_VERSIONS[ir.schemaId()] = ir.schemaVersion();
        for (final List<IrToken> layout : ir.messages())
        {
            final IrToken message = layout.get(0);
            final int index = message.id() - FIRST_TEMPLATE_ID;
            if (index < 0 || index >= TEMPLATE_ID_COUNT || null != LAYOUTS[index])
            {
                throw new IllegalStateException(message.name() + " has the id " + message.id() + ", which is out of range or " +
                    "already in use");
            }

            LAYOUTS[index] = new MessageLayoutBuilder(layout).build(ir.schemaId());
        }
    }
}
