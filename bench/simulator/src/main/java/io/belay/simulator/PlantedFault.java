package io.belay.simulator;

import java.util.List;

/**
 * A bug that is inserted into a copy of the production source (a mutant), to prove that the simulator detects it.
 *
 * @param name   name of the fault on the command line.
 * @param breaks the rule or property that the fault violates.
 * @param where  the mix or scenario that detects the fault.
 * @param seed   the first seed to try.
 * @param edits  the changes to the source.
 */
record PlantedFault(String name, String breaks, Enum<?> where, long seed, List<Edit> edits)
{
    /**
     * One change to a source file.
     *
     * @param source      file name, preceded by its directory if the name is not unique in the repository.
     * @param text        text to replace, which must occur exactly once.
     * @param replacement the new text.
     */
    record Edit(String source, String text, String replacement)
    {
        String applyTo(final String original)
        {
            final int at = original.indexOf(text);
            if (at < 0 || original.indexOf(text, at + 1) >= 0)
            {
                throw new IllegalStateException(source + " contains " + (at < 0 ? "no" : "more than one") + " occurrence of '" +
                    text +
                    "': the code has changed; update the planted fault");
            }

            return original.substring(0, at) + replacement + original.substring(at + text.length());
        }
    }
}
