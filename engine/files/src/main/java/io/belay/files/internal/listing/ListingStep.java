package io.belay.files.internal.listing;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.Objects;

/** Lists objects of the cold tier, and then reads some of them. It can be repeated after a failure. */
public interface ListingStep
{
    int ATTEMPTS_MAX = 20;

    void run() throws IOException;

    /**
     * Repeats a step if another node's writer has merged or pruned an object after it was listed. An object that is missing twice
     * in a row is an error.
     */
    static void relistIfDeleted(final ListingStep step) throws IOException
    {
        String missing = null;
        for (int attempt = 1; true; attempt++)
        {
            try
            {
                step.run();
                return;
            }
            catch (final NoSuchFileException ex)
            {
                if (ATTEMPTS_MAX == attempt || Objects.equals(missing, ex.getFile()))
                {
                    throw ex;
                }

                missing = ex.getFile();
            }
        }
    }
}
