package io.belay.bench.demo;

import io.belay.node.cli.ExitCodes;

/**
 * How a demo ended.
 *
 * @param exitCode the exit status of the command.
 * @param text     the text of the last line of output.
 */
record Verdict(int exitCode, String text)
{
    /** Returns the verdict of a demo that has run its checks. The claim says what they prove if all have passed. */
    static Verdict ofChecks(final int exitCode, final String claim)
    {
        return new Verdict(
            exitCode, ExitCodes.OK == exitCode ? "all checks passed: " + claim : "at least one check has failed; see the report");
    }

    /** Returns the verdict after an error, whose message has been printed. */
    static Verdict ofError(final int exitCode)
    {
        return new Verdict(exitCode, "the demo failed with an error (exit status " + exitCode + ")");
    }

    static Verdict ofInterrupt()
    {
        return new Verdict(ExitCodes.INTERRUPTED, "the demo did not finish, because it was interrupted");
    }

    boolean isPassed()
    {
        return ExitCodes.OK == exitCode;
    }
}
