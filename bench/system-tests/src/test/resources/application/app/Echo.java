package app;

import java.io.DataInputStream;
import java.io.DataOutputStream;

import io.belay.runner.Command;
import io.belay.runner.StateMachine;
import io.belay.runner.Step;

/** A state machine that replies with the text of each command. */
final class Echo implements StateMachine
{
    @Override
    public void onStart(final DataInputStream snapshot, final int version)
    {
    }

    @Override
    public void onCommand(final Command command, final Step step)
    {
        step.reply(command.text());
    }

    @Override
    public void onSnapshot(final DataOutputStream snapshot)
    {
    }
}
